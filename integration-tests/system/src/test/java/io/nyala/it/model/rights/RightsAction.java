package io.nyala.it.model.rights;

import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Something that a step can do.
 *
 * @param weight the relative frequency
 * @param condition whether the operands are possible and worth a step
 */
record RightsAction(
    String name,
    int weight,
    BiPredicate<RightsModel, RightsStep> condition,
    Performance performance) {
  interface Performance {
    /** Sends and judges the statements, and updates the model. Returns false after a refusal. */
    boolean run(RightsHistory history, RightsStep step) throws Exception;
  }

  static List<RightsAction> all() {
    return Stream.of(
            SharingActions.ALL,
            MembershipActions.ALL,
            RelationActions.ALL,
            DetourActions.ALL,
            ForeignRenameActions.ALL,
            SubqueryActions.ALL)
        .flatMap(List::stream)
        .toList();
  }
}
