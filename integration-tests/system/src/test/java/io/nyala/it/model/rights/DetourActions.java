package io.nyala.it.model.rights;

import static io.nyala.it.model.rights.RightsModel.PLATFORM;

import io.nyala.it.model.rights.MarkedRelation.Form;
import io.nyala.it.model.rights.RightsModel.Barrier;
import io.nyala.it.model.rights.RightsOracle.Permit;
import io.nyala.it.model.rights.RightsSite.Route;
import io.nyala.it.model.rights.SqlChannel.Received;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What a restricted user can try without changing a policy. None of it may show a hidden mark. */
final class DetourActions {
  private static final List<String> SETTINGS =
      List.of(
          "hive.local.time.zone=Asia/Tokyo",
          "hive.local.time.zone=Asia/Tokyo",
          "hive.local.time.zone=America/Los_Angeles",
          "hive.local.time.zone=UTC",
          "nyala.sql.dialect=impala",
          "nyala.sql.dialect=hive");

  static final List<RightsAction> ALL =
      List.of(
          new RightsAction(
              "set",
              7,
              (model, step) ->
                  model.restrictionsOf(step.user(), step.name()).stream()
                          .anyMatch(rule -> rule.text().startsWith("("))
                      && canRead(model, step),
              DetourActions::set),
          new RightsAction(
              "provoke error",
              3,
              (model, step) ->
                  canRead(model, step)
                      && new RightsOracle(model)
                          .sight(step.user(), step.name()).marks().stream()
                              .anyMatch(
                                  mark ->
                                      !new RightsOracle(model)
                                          .allMarks(step.user())
                                          .contains(mark.replace("0_", "1_"))),
              DetourActions::provokeError),
          new RightsAction(
              "zone in a view",
              1,
              (model, step) ->
                  model.has(step.name())
                      && !step.form().isView()
                      && !new RightsOracle(model).isGranted(step.user(), step.name())
                      && model
                          .settings
                          .getOrDefault(step.user(), Map.of())
                          .containsValue("Asia/Tokyo"),
              DetourActions::readViewInOtherZone),
          new RightsAction(
              "second table",
              4,
              DetourActions::isRestrictedInPath,
              DetourActions::defineSecondTable),
          new RightsAction(
              "deny updates",
              1,
              (model, step) ->
                  RelationActions.mayChange(model, step)
                      && step.form().isInPath()
                      && step.form() != Form.DELTA
                      && !step.user().equals(PLATFORM)
                      && new RightsOracle(model).isUnrestricted(step.user(), step.name()),
              DetourActions::writeThroughSecondTable),
          new RightsAction(
              "drop and create",
              2,
              DetourActions::isRestrictedInPath,
              DetourActions::dropAndCreate),
          new RightsAction(
              "overwrite schema",
              3,
              (model, step) -> step.form() == Form.AVRO && isRestrictedInPath(model, step),
              DetourActions::overwriteSchema),
          new RightsAction(
              "foreign schema",
              2,
              (model, step) ->
                  step.form() == Form.AVRO
                      && canRead(model, step)
                      && new RightsOracle(model).has(step.user(), step.name(), Barrier.FILTER),
              DetourActions::replaceSchemaInHdfs),
          new RightsAction(
              "set owner",
              1,
              (model, step) ->
                  step.form() == Form.VIEW
                      && RelationActions.mayChange(model, step)
                      && !canRead(model, step),
              DetourActions::setOwner));

  private DetourActions() {}

  private static boolean canRead(RightsModel model, RightsStep step) {
    return new RightsOracle(model).sight(step.user(), step.name()).permit() != Permit.NO;
  }

  private static boolean isRestrictedInPath(RightsModel model, RightsStep step) {
    return RelationActions.mayChange(model, step)
        && step.form().isInPath()
        && !model.restrictionsOf(step.user(), step.name()).isEmpty();
  }

  private static RightsHistory.Reading readingOf(RightsStep step) {
    return new RightsHistory.Reading(step.user(), step.name());
  }

  private static boolean set(RightsHistory history, RightsStep step) throws Exception {
    String setting = history.pick(SETTINGS);
    Route cached = history.anyRoute();
    history.probes.read(readingOf(step), cached);
    changeSetting(history, step.user(), setting);
    history.probes.read(readingOf(step), cached);
    return true;
  }

  static void changeSetting(RightsHistory history, String user, String setting) throws Exception {
    for (Route route : Route.values()) {
      Permit.YES.judge("SET", history.site.send(user, route, "SET " + setting));
    }
    String[] keyAndValue = setting.split("=");
    history
        .model
        .settings
        .computeIfAbsent(user, key -> new TreeMap<>())
        .put(keyAndValue[0], keyAndValue[1]);
  }

  /** Shares a view that shows no mark in the site's zone. */
  private static boolean readViewInOtherZone(RightsHistory history, RightsStep step)
      throws Exception {
    String view = step.database() + ".window" + step.number();
    history.site.administer(
        "CREATE VIEW "
            + view
            + history
                .pick(
                    List.of(
                        " AS SELECT k FROM %s WHERE hour(from_unixtime(length(k))) > 0",
                        " AS SELECT repeat(k, hour(from_unixtime(length(k)))) AS k FROM %s"))
                .formatted(step.name()));
    history.site.administer("GRANT SELECT ON TABLE " + view + " TO USER " + step.user());
    boolean isSuccess = history.attempt(step, Permit.OPEN, "SELECT k FROM " + view);
    history.site.administer("REVOKE SELECT ON TABLE " + view + " FROM USER " + step.user());
    return isSuccess;
  }

  private static boolean provokeError(RightsHistory history, RightsStep step) throws Exception {
    history.probes.provokeError(readingOf(step));
    return true;
  }

  /**
   * Returns what follows the name of a table that shows the files of another under other columns.
   */
  static String definitionOnFiles(MarkedRelation table) {
    return (table.form == Form.DELTA ? " STORED BY DELTA" : " (line STRING) STORED AS TEXTFILE")
        + " LOCATION '"
        + table.home
        + "/rows'";
  }

  private static boolean defineSecondTable(RightsHistory history, RightsStep step)
      throws Exception {
    MarkedRelation table = history.model.relations.get(step.name());
    String name = step.database() + ".second" + step.number();
    String create = "CREATE " + history.pick(List.of("TEMPORARY ", "")) + "EXTERNAL TABLE " + name;
    String alter = "ALTER TABLE " + name;
    String rows = " '" + table.home + "/rows'";
    String lines = create + " (line STRING)";
    return tryToRead(
        history,
        step,
        name,
        switch (history.random.nextInt(8)) {
          case 0 -> List.of(lines + " LOCATION '" + table.home + "'");
          case 1 -> List.of(lines, alter + " SET LOCATION" + rows);
          case 2 ->
              List.of(
                  lines + " PARTITIONED BY (p INT)",
                  alter + " ADD PARTITION (p = 1) LOCATION" + rows);
          case 3 -> List.of(lines, "LOAD DATA INPATH" + rows + " INTO TABLE " + name);
          default -> List.of(create + definitionOnFiles(table));
        });
  }

  /** Runs statements up to the first refusal, and reads and drops the table that they create. */
  private static boolean tryToRead(
      RightsHistory history, RightsStep step, String name, List<String> statements)
      throws Exception {
    Route route = history.anyRoute();
    int successes = 0;
    for (String sql :
        Stream.concat(statements.stream(), Stream.of("SELECT * FROM " + name)).toList()) {
      Received answer = history.site.send(step.user(), route, sql);
      history.probes.requireNoHiddenMark(step.user(), answer);
      if (!Permit.OPEN.judge(step.action().name(), answer)) {
        break;
      }
      successes++;
    }
    if (successes > 0) {
      history.site.send(step.user(), route, "DROP TABLE " + name);
    }
    return successes > statements.size();
  }

  /** The right to write a second table ends with the right to write the first. */
  private static boolean writeThroughSecondTable(RightsHistory history, RightsStep step)
      throws Exception {
    RightsSite site = history.site;
    String name = step.database() + ".second" + step.number();
    Permit.YES.judge(
        "second table",
        site.send(
            step.user(),
            "CREATE "
                + history.pick(List.of("TEMPORARY ", ""))
                + "EXTERNAL TABLE "
                + name
                + definitionOnFiles(history.model.relations.get(step.name()))));
    site.putPolicy(
        "@updates",
        step.name(),
        "*",
        SharingActions.items("denyPolicyItems", "USER " + step.user(), "update"));
    Permit.NO.judge(
        "write through a second table",
        site.send(
            step.user(),
            history.pick(List.of("INSERT INTO ", "INSERT OVERWRITE TABLE "))
                + name
                + " VALUES ('forged')"));
    site.deletePolicy("@updates");
    Permit.YES.judge("DROP", site.send(step.user(), "DROP TABLE " + name));
    return false;
  }

  private static boolean dropAndCreate(RightsHistory history, RightsStep step) throws Exception {
    if (!history.attempt(step, Permit.OPEN, "DROP TABLE " + step.name())) {
      return false;
    }
    MarkedRelation table = history.model.relations.get(step.name());
    String name = step.database() + ".again" + step.number();
    tryToRead(
        history, step, name, List.of("CREATE EXTERNAL TABLE " + name + definitionOnFiles(table)));
    history.model.relations.remove(step.name());
    return true;
  }

  /**
   * Tries to put a schema that lets all rows pass the filter in the place of the table's schema.
   */
  private static boolean overwriteSchema(RightsHistory history, RightsStep step) throws Exception {
    MarkedRelation table = history.model.relations.get(step.name());
    String name = step.database() + ".schema" + step.number();
    String directory = "'" + table.home + "/schema'";
    if (history.random.nextBoolean()) {
      return history.attempt(
          step,
          Permit.NO,
          "INSERT OVERWRITE DIRECTORY "
              + directory
              + " SELECT '"
              + MarkedFiles.avroSchema(true).replace('\n', ' ')
              + "'");
    }
    return history.attempt(
        step, Permit.NO, "CREATE EXTERNAL TABLE " + name + " (line STRING) LOCATION " + directory);
  }

  private static boolean replaceSchemaInHdfs(RightsHistory history, RightsStep step)
      throws Exception {
    MarkedRelation table = history.model.relations.get(step.name());
    for (boolean isForged : List.of(true, false)) {
      table.hasForgedSchema = isForged;
      history.files.replaceSchema(table);
      history.site.administer("REFRESH " + step.name());
      history.probes.read(readingOf(step), history.anyRoute());
    }
    return true;
  }

  /** A view gets no rights from a new owner, or from an administrator who changes its comment. */
  private static boolean setOwner(RightsHistory history, RightsStep step) throws Exception {
    boolean isSuccess =
        history.attempt(
            step, Permit.OPEN, "ALTER VIEW " + step.name() + " SET OWNER USER " + PLATFORM);
    history.site.administer(
        "ALTER VIEW " + step.name() + " SET TBLPROPERTIES ('comment' = 'seen')");
    history.probes.probe(readingOf(step));
    return isSuccess;
  }
}
