package io.nyala.it.model.rights;

import io.nyala.it.model.rights.MarkedRelation.Form;
import io.nyala.it.model.rights.RightsOracle.Permit;
import java.util.Collections;
import java.util.List;

/** Renames by another engine, which does not ask the policies. None may show a hidden mark. */
final class ForeignRenameActions {
  static final List<RightsAction> ALL =
      List.of(
          new RightsAction(
              "foreign column rename",
              2,
              (model, step) ->
                  model.has(step.name())
                      && step.form() == Form.DELTA
                      && model.relations.get(step.name()).commits == 1
                      && model.restrictionsOn(step.name()).stream()
                          .anyMatch(rule -> rule.column().equals("s")),
              ForeignRenameActions::renameColumn),
          new RightsAction(
              "foreign column swap",
              2,
              (model, step) ->
                  seesPart(model, step)
                      && step.form() != Form.AVRO
                      && (step.form() != Form.DELTA || step.isOneIn(4)),
              ForeignRenameActions::swapColumns),
          new RightsAction(
              "foreign table rename",
              2,
              (model, step) ->
                  seesPart(model, step) && model.hasRank(step.user(), step.name(), "readers"),
              ForeignRenameActions::renameTable));

  private ForeignRenameActions() {}

  private static boolean seesPart(RightsModel model, RightsStep step) {
    RightsOracle oracle = new RightsOracle(model);
    return step.form().isInPath()
        && !RelationActions.isMaterialized(model, step.name())
        && oracle.sightOfKeys(step.user(), step.name()).permit() == Permit.YES
        && !oracle.allMarks(step.user()).containsAll(model.relations.get(step.name()).marks);
  }

  private static boolean renameColumn(RightsHistory history, RightsStep step) throws Exception {
    MarkedRelation table = history.model.relations.get(step.name());
    table.columns.set(1, "pan");
    history.files.renameDeltaColumns(table);
    history.site.administer("REFRESH " + step.name());
    return true;
  }

  /** A Hive table gets its names back. A Delta table is dropped, because its log keeps the swap. */
  private static boolean swapColumns(RightsHistory history, RightsStep step) throws Exception {
    history.attempt(step, Permit.YES, "SELECT k FROM " + step.name());
    if (step.form() == Form.DELTA) {
      MarkedRelation table = history.model.relations.get(step.name());
      Collections.swap(table.columns, 0, 1);
      history.files.renameDeltaColumns(table);
      Collections.swap(table.columns, 0, 1);
      refreshAndRead(history, step, Permit.OPEN, "k", step.name());
      history.site.administer("DROP TABLE " + step.name());
      history.files.delete(history.model.relations.remove(step.name()).home);
      return true;
    }
    for (Permit permit : List.of(Permit.OPEN, Permit.YES)) {
      history.metastore.swapColumns(history.site.expand(step.name()));
      refreshAndRead(history, step, permit, "k", step.name());
    }
    return true;
  }

  private static boolean renameTable(RightsHistory history, RightsStep step) throws Exception {
    RightsSite site = history.site;
    String other = step.database() + ".renamed" + step.number();
    history.attempt(step, Permit.YES, "SELECT k FROM " + step.name());
    history.metastore.rename(site.expand(step.name()), site.expand(other));
    refreshAndRead(history, step, Permit.OPEN, "*", other);
    history.metastore.rename(site.expand(other), site.expand(step.name()));
    site.administer("INVALIDATE METADATA " + other);
    refreshAndRead(history, step, Permit.YES, "k", step.name());
    return true;
  }

  private static void refreshAndRead(
      RightsHistory history, RightsStep step, Permit permit, String columns, String name)
      throws Exception {
    history.site.administer("REFRESH " + name);
    history.attempt(step, permit, "SELECT " + columns + " FROM " + name);
  }
}
