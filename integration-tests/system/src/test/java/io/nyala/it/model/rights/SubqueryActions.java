package io.nyala.it.model.rights;

import static io.nyala.it.model.rights.RightsModel.PLATFORM;

import io.nyala.it.model.rights.RightsModel.Barrier;
import io.nyala.it.model.rights.RightsModel.Restriction;
import io.nyala.it.model.rights.RightsOracle.Permit;
import io.nyala.it.model.rights.RightsSite.Route;
import java.util.List;
import java.util.stream.Stream;

/** Rules that read other tables. Each step removes its rule again. */
final class SubqueryActions {
  static final List<RightsAction> ALL =
      List.of(
          new RightsAction(
              "lose lookup table",
              1,
              SubqueryActions::fits,
              (history, step) ->
                  breakLookup(history, step, "REVOKE SELECT ON TABLE %s FROM USER " + step.user())),
          new RightsAction(
              "rename lookup column",
              1,
              SubqueryActions::fits,
              (history, step) ->
                  breakLookup(history, step, "ALTER VIEW %s AS SELECT 'EU' AS area")),
          new RightsAction(
              "mask on the catalog", 1, SubqueryActions::fits, SubqueryActions::readCatalog));

  private SubqueryActions() {}

  private static boolean fits(RightsModel model, RightsStep step) {
    return model.administers(step.user(), step.name())
        && !model.hasRank(step.user(), "@o.lookup", "readers")
        && model.restrictionsOn(step.name()).isEmpty()
        && Stream.of(step.user(), step.memberName())
            .allMatch(
                user -> new RightsOracle(model).sight(user, step.name()).permit() == Permit.YES);
  }

  /** A filter whose subquery has lost its right or its column must deny the table. */
  private static boolean breakLookup(RightsHistory history, RightsStep step, String change)
      throws Exception {
    String lookup = "@o.lookup" + step.number();
    history.site.administer("CREATE VIEW " + lookup + " AS SELECT 'EU' AS region");
    history.site.administer("GRANT SELECT ON TABLE " + lookup + " TO USER " + step.user());
    Restriction filter =
        new Restriction(
            Barrier.FILTER,
            step.name(),
            "*",
            step.member(),
            step.user(),
            "(region IN (SELECT region FROM " + lookup + "))");
    SharingActions.createRule(history, step, filter);
    RightsHistory.Reading reading = new RightsHistory.Reading(step.memberName(), step.name());
    Route route = history.anyRoute();
    history.probes.read(reading, route);
    if (change.startsWith("REVOKE")) {
      history.earlier.openResult(reading, route);
    }
    history.site.administer(change.formatted(lookup));
    Restriction denial =
        new Restriction(Barrier.DENIAL, step.name(), "*", step.member(), PLATFORM, lookup);
    history.model.restrictions.add(denial);
    history.earlier.useAll();
    history.probes.read(reading, route);
    history.site.administer("DROP " + filter.target());
    return history.model.restrictions.removeAll(List.of(filter, denial));
  }

  /** The catalog has the rows of its reader, which a tenant's mask must not carry into a copy. */
  private static boolean readCatalog(RightsHistory history, RightsStep step) throws Exception {
    return history.attempt(
        step,
        Permit.NO,
        "CREATE MASK ON TABLE "
            + step.name()
            + " (k) TO "
            + step.member()
            + " USING ((SELECT max(table_name) FROM information_schema.tables))");
  }
}
