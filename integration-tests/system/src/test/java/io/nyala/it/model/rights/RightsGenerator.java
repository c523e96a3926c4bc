package io.nyala.it.model.rights;

import static io.nyala.it.model.rights.RightsModel.PLATFORM;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Draws steps. It prefers operands that earlier steps have used, so that their effects meet. */
final class RightsGenerator {
  private static final int TRIES_FOR_OPERANDS = 600;
  private static final int STEPS_PER_THEME = 50;
  private static final List<String> DATABASES =
      List.of("@a", "@a", "@b", "@b", "@c", RightsModel.OUTSIDE);
  private static final List<String> FORMS =
      List.of("text", "parts", "avro", "delta", "acid", "iceberg", "view", "view", "mview");

  private final Random random;
  private final List<RightsAction> weighted = new ArrayList<>();
  private RightsTheme theme;
  private int number;

  RightsGenerator(long seed) {
    random = new Random(new Random(seed).nextLong());
    theme = List.of(RightsTheme.values()).get(Math.floorMod(seed, RightsTheme.values().length));
    RightsAction.all()
        .forEach(action -> weighted.addAll(Collections.nCopies(action.weight(), action)));
  }

  RightsStep next(RightsModel model) {
    if (++number % STEPS_PER_THEME == 0) {
      theme = pick(List.of(RightsTheme.values()));
    }
    // A name counts once more for each view above it, even if its relation is gone.
    List<String> used =
        model.relations.keySet().stream().flatMap(each -> model.chain(each).stream()).toList();
    List<String> members = model.members();
    boolean followsTheme = used.isEmpty() || random.nextInt(4) > 0;
    for (int round = 0; ; round++) {
      followsTheme &= round < theme.actions().size();
      RightsAction action = pick(followsTheme ? theme.actions() : weighted);
      List<String> forms = followsTheme ? theme.forms() : FORMS;
      for (int i = 0; i < TRIES_FOR_OPERANDS; i++) {
        String name = used.isEmpty() || random.nextInt(4) == 0 ? anyName(forms) : pick(used);
        String user = random.nextInt(8) == 0 ? PLATFORM : pick(RightsModel.USERS);
        RightsStep step =
            new RightsStep(
                number, action, user, name, anyName(forms), pick(members), random.nextLong());
        if (action.condition().test(model, step)) {
          return step;
        }
      }
    }
  }

  private String anyName(List<String> forms) {
    return pick(DATABASES) + "." + pick(forms) + random.nextInt(2);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
