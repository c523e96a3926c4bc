package io.nyala.it.model.rights;

import static io.nyala.it.model.rights.RightsModel.PLATFORM;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Draws steps. It prefers operands that earlier steps have used, so that their effects meet. */
final class RightsGenerator {
  private static final int TRIES_FOR_OPERANDS = 300;

  private final Random random;
  private final List<RightsAction> weighted = new ArrayList<>();
  private int number;

  RightsGenerator(long seed) {
    random = new Random(new Random(seed).nextLong());
    RightsAction.all()
        .forEach(action -> weighted.addAll(Collections.nCopies(action.weight(), action)));
  }

  RightsStep next(RightsModel model) {
    number++;
    while (true) {
      RightsAction action = pick(weighted);
      for (int i = 0; i < TRIES_FOR_OPERANDS; i++) {
        RightsStep step = draw(model, action);
        if (step.fits(model)) {
          return step;
        }
      }
    }
  }

  private RightsStep draw(RightsModel model, RightsAction action) {
    // A name counts once more for each view above it, even if its relation is gone.
    List<String> used =
        model.relations.keySet().stream().flatMap(each -> model.chain(each).stream()).toList();
    String name = used.isEmpty() || random.nextInt(4) == 0 ? anyName() : pick(used);
    List<String> users = new ArrayList<>(RightsModel.USERS);
    users.add(PLATFORM);
    users.addAll(model.administratorsOf(name));
    return new RightsStep(
        number, action, pick(users), name, anyName(), pick(model.members()), random.nextLong());
  }

  private String anyName() {
    return pick(List.of("@a", "@a", "@b", "@b", "@c", RightsModel.OUTSIDE))
        + "."
        + pick(
            List.of(
                "text", "text", "parts", "parts", "avro", "avro", "delta", "delta", "delta", "acid",
                "iceberg", "view", "view", "view", "view", "mview"))
        + random.nextInt(2);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
