package io.nyala.inprocess.oversight;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.testing.TestCluster;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationState;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks what the members of several tenants see of each other, after random statements.
 *
 * <p>Each name and value is a marker: {@code zq}, the tenant's letter, and a word. Every tenant
 * shares one table with the next tenant. The user both is a writer of the first two tenants. The
 * properties {@code nyala.test.tenants}, {@code nyala.test.statements} and {@code nyala.test.seed}
 * make the test longer.
 */
@ParameterizedClass(name = "with Ranger: {0}")
@ValueSource(booleans = {false, true})
final class TenantOversightTest {
  private static final int STATEMENTS = Integer.getInteger("nyala.test.statements", 24);
  private static final boolean IS_LONG = System.getProperty("nyala.test.statements") != null;
  private static final long SEED = Long.getLong("nyala.test.seed", 1);
  private static final List<String> LETTERS =
      Stream.of("abcdefgh".split("")).limit(Integer.getInteger("nyala.test.tenants", 2)).toList();
  private static final Pattern MARKER = Pattern.compile("zq[a-h][a-z0-9]*");

  /** In these, @ begins a marker of one tenant, # one of another tenant, and ? is a new literal. */
  private static final List<String> OWN_STATEMENTS =
      List.of(
          "select @column from @db.@table where @column <> ?",
          "select count(*) from @table where @column <> ?",
          "select * from @db.@view t where t.@column <> ?",
          "insert into @db.@log select @column from @db.@table where @column <> ?",
          "select assert_true(@column = ?) from @db.@table",
          "select @error from @db.@table where @column = ?",
          "select * from @db.@missing",
          "selec @column from @table",
          "describe @db.@table",
          "explain select @column from @db.@table where @column = ?",
          "create scheduled query @schedule every 10 minutes as select @column from @db.@table",
          "alter scheduled query @schedule disable",
          "create temporary table @temporary as select @column from @db.@table");

  private static final List<String> CROSSING_STATEMENTS =
      List.of(
          "select #key from #db.#shared where #masked <> ?",
          "select count(*) from @db.@table join #db.#shared on @column = #masked",
          "select count(*) from @db.@table join `#db` . `#table` on @column = #column",
          "select #column from #db.#table where #column <> ?",
          "select * from @db.@missing join #db.#table",
          "with unused as (select * from #db.#table) select @column from @db.@table",
          "insert into @db.@log select 'copy' from #db.#shared",
          "selec #column from #db.#table",
          "show tables in #db",
          "use #db");

  private static final List<String> LISTINGS =
      List.of(
          "show databases",
          "show catalogs",
          "show connectors",
          "show locks",
          "show compactions",
          "show transactions",
          "show resource plans",
          "show materialized views",
          "show roles",
          "show current roles",
          "show grant",
          "show functions like 'zq*'",
          "show hdfs health");

  private static final List<String> INSPECTIONS =
      List.of(
          "show tables in @db",
          "show views in @db",
          "show table extended in @db like '*'",
          "describe database extended @db",
          "show create database @db",
          "show columns in @db.@table",
          "show create table @db.@view",
          "show tblproperties @db.@table",
          "show partitions @db.@table",
          "describe formatted @db.@table",
          "show locks @db.@table",
          "show grant on table @db.@table",
          "show grant on database @db",
          "show hdfs health for @db.@table",
          "show masks on database @db",
          "show row filters on database @db",
          "show masks on table @db.@shared",
          "show access on table @db.@table for user both",
          "show locks database @db",
          "show compactions database @db",
          "show materialized views in @db",
          "select * from @db.@shared");

  private static final List<String> ROUTES =
      List.of(
          "/api/ui/queries?limit=500",
          "/api/ui/queries?limit=500&sort=cpu&text=zq",
          "/api/ui/query-counts",
          "/api/v1/queries",
          "/api/v1/status",
          "/api/v1/pools",
          "/api/v1/pools/definition",
          "/api/v1/tenants",
          "/api/ui/costs",
          "/api/ui/costs.csv",
          "/api/ui/databases",
          "/api/ui/tenants",
          "/api/ui/schedules",
          "/api/ui/landings",
          "/api/ui/compactions");

  private static TenantCluster cluster;

  /** The markers that each user has typed, and may therefore see again. */
  private final Map<String, Set<String>> typed = new HashMap<>();

  @Parameter boolean withRanger;

  @BeforeParameterizedClassInvocation
  static void start(boolean withRanger, @TempDir Path directory) throws Exception {
    cluster = new TenantCluster(directory, withRanger);
    LETTERS.forEach(letter -> cluster.apply(declaration(letter)));
    for (String letter : LETTERS) {
      for (String sql :
          List.of(
              "create table @db.@table as select '@value' @column union all select '@hidden'",
              "create table @db.@log (@column string)",
              "create view @db.@view as select @column from @db.@table",
              "create table @db.@shared as select '@public' @key, '@secret' @masked",
              "grant select on table @db.@shared to role team_" + next(letter) + "_readers")) {
        cluster.rows("boss_" + letter, mark(sql, letter));
      }
      cluster.createPolicy(
          "boss_" + letter,
          mark(
              """
          {'name': '@filter', 'policyType': 2,
           'resources': {'database': {'values': ['@db']}, 'table': {'values': ['@table']}},
           'rowFilterPolicyItems': [{'users': ['reader_%s'], 'accesses': [{'type': 'select'}],
                                     'rowFilterInfo': {'filterExpr': 'length(@column) = 8'}}]}"""
                  .formatted(letter),
              letter));
      cluster.createPolicy(
          "boss_" + letter,
          mark(
              """
          {'name': '@mask', 'policyType': 1,
           'resources': {'database': {'values': ['@db']}, 'table': {'values': ['@shared']}, 'column': {'values': ['@masked']}},
           'dataMaskPolicyItems': [{'roles': ['team_%s_readers'], 'accesses': [{'type': 'select'}],
                                    'dataMaskInfo': {'dataMaskType': 'MASK_NULL'}}]}"""
                  .formatted(next(letter)),
              letter));
    }
  }

  @AfterParameterizedClassInvocation
  static void stop() throws IOException {
    cluster.close();
  }

  private static String declaration(String letter) {
    return """
        {'name': 'team_%1$s', 'databases': ['zq%1$sdb'], 'administrators': {'users': ['boss_%1$s']},
         'writers': {'users': ['writer_%1$s'%2$s]}, 'readers': {'users': ['reader_%1$s']}}"""
        .formatted(letter, "ab".contains(letter) ? ", 'both'" : "");
  }

  private static String next(String letter) {
    return LETTERS.get((LETTERS.indexOf(letter) + 1) % LETTERS.size());
  }

  private static String mark(String text, String letter) {
    return text.replace("@", "zq" + letter);
  }

  private static Set<String> markersIn(String text) {
    return MARKER
        .matcher(text)
        .results()
        .map(MatchResult::group)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static List<String> tenantsOf(String user) {
    return user.equals("both") ? List.of("a", "b") : List.of(user.substring(user.length() - 1));
  }

  private static List<String> members() {
    return Stream.concat(
            Stream.of("both"),
            LETTERS.stream()
                .flatMap(
                    letter -> Stream.of("boss_" + letter, "writer_" + letter, "reader_" + letter)))
        .toList();
  }

  private static <T> T any(Random random, List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private String record(String user, String database, String sql) {
    typed.computeIfAbsent(user, name -> new HashSet<>()).addAll(markersIn(sql));
    return cluster.record(user, database, sql);
  }

  /** Administrators name nothing foreign, so no foreign marker is excused for them. */
  private String runRandomStatement(Random random, int number) {
    String user = random.nextInt(3) == 0 ? "both" : any(random, members());
    String letter = any(random, tenantsOf(user));
    String other = any(random, LETTERS.stream().filter(each -> !each.equals(letter)).toList());
    boolean crosses = !user.startsWith("boss") && random.nextBoolean();
    String sql =
        mark(any(random, crosses ? CROSSING_STATEMENTS : OWN_STATEMENTS), letter)
            .replace("#", "zq" + other)
            .replace("?", "'zq" + letter + "literal" + number + "'");
    return record(
        user, random.nextBoolean() ? "default" : mark("@db", any(random, tenantsOf(user))), sql);
  }

  private boolean maySee(String user, String marker) {
    String letter = marker.substring(2, 3);
    String word = marker.substring(3);
    return typed.getOrDefault(user, Set.of()).contains(marker)
        || (tenantsOf(user).contains(letter) && !word.startsWith("literal"))
        || (tenantsOf(user).contains(next(letter))
            && Set.of("db", "shared", "key", "masked", "public").contains(word));
  }

  /** Returns all answers that a user gets, by request. */
  private static Map<String, String> lookEverywhere(String user, List<String> queryIds)
      throws Exception {
    List<String> statements = new ArrayList<>(LISTINGS);
    List<String> routes = new ArrayList<>(ROUTES);
    cluster
        .server
        .storage()
        .systemTables()
        .summaries("sys")
        .forEach(table -> statements.add("select * from " + table.name()));
    statements.add("select * from information_schema.scheduled_queries");
    statements.add("select * from information_schema.scheduled_executions");
    Map<String, String> answers = new LinkedHashMap<>(Map.of("metadata", cluster.metadata(user)));
    for (String letter : LETTERS) {
      INSPECTIONS.forEach(sql -> statements.add(mark(sql, letter)));
      statements.add("show grant role team_" + letter + "_readers");
      statements.add("show principals team_" + letter + "_readers");
      Stream.of(
              "/api/ui/tables?database=@db",
              "/api/ui/table?database=@db&table=@table",
              "/api/ui/table/users?database=@db&table=@shared",
              "/api/v1/tenants/team_" + letter,
              "/api/ui/tenants/team_" + letter + "/usage")
          .forEach(route -> routes.add(mark(route, letter)));
      String audit = "/api/ui/audit?days=2&tenant=team_" + letter;
      answers.put(audit, cluster.web.send(user, "POST", audit, "").body());
      String names = mark("{'database': '@db', 'prefix': '', 'table': '@table'}", letter);
      for (String route : List.of("databases", "tables", "columns")) {
        answers.put(route + names, cluster.callSqlPage(user, route, names));
      }
    }
    for (String id : queryIds) {
      statements.add("show replay bundle for '" + id + "'");
      Stream.of("/api/ui/queries/%s", "/api/ui/queries/%s/runs", "/api/v1/queries/%s/profile")
          .forEach(route -> routes.add(route.formatted(id)));
    }
    for (String sql : statements) {
      StatementOutcome outcome = cluster.ask(user, sql);
      answers.put(sql, outcome.text() + outcome.error());
    }
    for (String route : routes) {
      HttpResponse<String> response = cluster.web.get(user, route);
      assertThat(response.statusCode()).as("%s: %s", route, response.body()).isIn(200, 403, 404);
      answers.put(route, response.body());
    }
    return answers;
  }

  @Test
  void nobodySeesAMarkerOfAnotherTenant() throws Exception {
    Random random = new Random(SEED);
    List<String> queryIds = new ArrayList<>();
    for (String letter : LETTERS) {
      queryIds.add(
          record(
              "writer_" + letter,
              "default",
              mark("select @column @alias from @db.@table where @column <> '@literal'", letter)));
    }
    for (int i = 0; i < STATEMENTS; i++) {
      queryIds.add(runRandomStatement(random, i));
    }
    if (!withRanger) {
      cluster.copyAuditOfPolicyAdmin();
    }

    for (String user : IS_LONG ? members() : List.of("boss_a", "boss_b", "writer_a", "reader_b")) {
      boolean isBoss = user.startsWith("boss");
      Map<String, String> answers =
          lookEverywhere(user, queryIds.subList(0, !isBoss ? 3 : IS_LONG ? queryIds.size() : 8));
      answers.forEach(
          (request, answer) ->
              assertThat(markersIn(answer))
                  .as("seed %d, %s: %s%n%s", SEED, user, request, answer)
                  .allMatch(marker -> maySee(user, marker) || markersIn(request).contains(marker)));
      String letter = tenantsOf(user).get(0);
      assertThat(answers.get("metadata")).contains(mark("@column", letter));
      assertThat(
              answers.get(
                  mark("columns{'database': '@db', 'prefix': '', 'table': '@table'}", letter)))
          .contains(mark("@column", letter));
      for (String request :
          List.of(
              "select * from sys.queries",
              "select * from sys.audit",
              "/api/ui/queries?limit=500",
              "/api/v1/queries",
              "/api/ui/audit?days=2&tenant=team_" + letter)) {
        if (isBoss && (!IS_LONG || request.startsWith("select"))) { // routes list only the newest
          assertThat(answers.get(request)).as(request).contains(mark("@alias", letter));
        } else if (user.startsWith("reader")) {
          assertThat(answers.get(request)).as(request).doesNotContain(mark("@alias", letter));
        }
      }
    }
  }

  private static String historyRow(String user, String columns, String queryId) {
    return cluster.rows(
        user, "select " + columns + " from sys.queries where query_id = '" + queryId + "'");
  }

  @Test
  void aStatementThatReachesBeyondItsTenantShowsOnlyWhoRanIt() throws Exception {
    String own =
        record("both", "zqadb", "select count(*) from zqatable t where t.zqacolumn <> 'x'");
    String failed = record("reader_a", "default", "select nothing from zqadb.zqatable");
    String crossing = record("both", "zqadb", "select * from zqatable, zqbdb.zqbtable");
    cluster.rows("both", "create view zqadb.window_to_b as select zqbcolumn c from zqbdb.zqbtable");
    String throughView = record("both", "zqadb", "select * from window_to_b");
    cluster.rows("both", "drop view zqadb.window_to_b");

    String columns = "user_name, statement, full_statement, rows_returned, tables_read";
    assertThat(historyRow("boss_a", columns, own))
        .isEqualTo(
            "[[both, select count(*) from zqatable t where t.zqacolumn <> '?', null, 1, [zqadb.zqatable]]]");
    assertThat(historyRow("boss_a", "statement, error_code is null, error_message", failed))
        .isEqualTo("[[select nothing from zqadb.zqatable, false, null]]");
    assertThat(historyRow("boss_b", columns, own)).isEqualTo("[]");
    for (String id : List.of(crossing, throughView)) {
      assertThat(historyRow("boss_a", columns, id)).isEqualTo("[[both, null, null, null, null]]");
      assertThat(cluster.web.get("boss_a", "/api/ui/queries/" + id).body())
          .contains("\"isConcealed\":true", "\"rowsReturned\":0", "\"profile\":null");
    }
    assertThat(cluster.web.get("boss_a", "/api/ui/queries?table=zqbdb.zqbtable").body())
        .contains("\"queries\":[]");
    assertThat(cluster.rows("boss_a", "select distinct query_id from sys.query_operators"))
        .contains(own)
        .doesNotContain(crossing, throughView);
    assertThat(
            cluster.rows(
                "boss_b",
                "select distinct requser, reqdata from sys.audit where queryid = '"
                    + crossing
                    + "'"))
        .isEqualTo("[[both, null]]");
  }

  private static long statementsInCosts(String viewer, String user) {
    String sum =
        cluster.rows(
            viewer,
            "select coalesce(sum(statements), 0) from sys.costs where pool = 'team_a' and user_name = '"
                + user
                + "'");
    return Long.parseLong(sum.replaceAll("\\D", ""));
  }

  @Test
  void costsCoverOwnProtectedTablesButNotThoseOfOthers() throws Exception {
    long ofReader = statementsInCosts("boss_a", "reader_a");
    long ofBoth = statementsInCosts("boss_a", "both");
    long forPlatform = statementsInCosts("admin", "both");

    record("reader_a", "default", "select * from zqadb.zqatable");
    record("both", "zqadb", "select * from zqbdb.zqblog");
    record("both", "zqadb", "select * from zqbdb.zqbtable"); // filtered, although not for this user

    assertThat(statementsInCosts("boss_a", "reader_a")).isEqualTo(ofReader + 1);
    assertThat(statementsInCosts("boss_a", "both")).isEqualTo(ofBoth + 1);
    assertThat(statementsInCosts("admin", "both")).isEqualTo(forPlatform + 2);
    assertThat(statementsInCosts("boss_b", "both") + statementsInCosts("writer_a", "both"))
        .isZero();
    String stored = "select pool, stored_bytes from sys.costs where category = 'storage'";
    assertThat(cluster.rows("boss_a", stored)).isEqualTo("[[team_a, 4096]]");
    assertThat(
            cluster.rows(
                "boss_a",
                "select date_format(day, 'yyyy-MM') as month, max(stored_bytes) as stored from sys.costs where tenant = 'team_a' group by date_format(day, 'yyyy-MM')"))
        .contains("4096");
    assertThat(cluster.rows("writer_a", stored)).isEqualTo("[]");
    assertThat(cluster.web.get("boss_a", "/api/ui/costs.csv").body())
        .contains(",user,\"team_a\",\"reader_a\",", ",4096\r\n")
        .doesNotContain("team_b");
  }

  @Test
  void aScheduledStatementBelongsToTheTenantWhoseDatabaseItWrites() {
    String count =
        "select coalesce(sum(statements), 0) > %d from sys.costs where tenant = 'team_b' and user_name = 'both'";
    long before =
        Long.parseLong(cluster.rows("boss_b", count.replace(" > %d", "")).replaceAll("\\D", ""));
    String sql = "insert into zqbdb.zqblog select zqbcolumn from zqbdb.zqblog";
    String own = cluster.recordScheduled("both", sql);
    assertThat(historyRow("boss_b", "pool, statement", own)).isEqualTo("[[team_b, " + sql + "]]");
    assertThat(historyRow("boss_a", "pool", own)).isEqualTo("[]");
    assertThat(cluster.rows("boss_b", count.formatted(before))).isEqualTo("[[true]]");

    String crossing =
        cluster.recordScheduled("both", "insert into zqbdb.zqblog select null from zqadb.zqatable");
    assertThat(historyRow("boss_b", "pool, statement", crossing)).isEqualTo("[[team_b, null]]");
    assertThat(cluster.rows("boss_b", count.formatted(before + 1))).isEqualTo("[[false]]");
  }

  @Test
  void theTenantDoesNotSeeTheCostOfFetchingProtectedRowsOfOthers() throws Exception {
    String tab =
        cluster
            .callSqlPage("both", "open", "{'database': 'zqadb'}")
            .strip()
            .replace("}", ", 'id': '1'");
    String answer =
        cluster.callSqlPage("both", "run", tab + ", 'sql': 'select * from zqbdb.zqbtable'}");
    while (answer.matches("(?s).*\"(queued|compiling|running)\".*")) {
      answer = cluster.callSqlPage("both", "status", tab + "}");
    }
    String cpu = "select sum(cpu_seconds) from sys.costs where user_name = 'both'";
    String before = cluster.rows("boss_a", cpu);
    assertThat(cluster.callSqlPage("both", "status", tab + "}")).contains("zqbhidden");
    assertThat(cluster.rows("boss_a", cpu)).isEqualTo(before);
    assertThat(cluster.callSqlPage("boss_a", "status", tab + "}")).contains("session has ended");
    cluster.callSqlPage("both", "close", tab + "}");
  }

  /** Views and policies read their tables without the filter of their author. */
  @Test
  void theWholeAuditCannotBeReachedThroughAViewOrAPolicy() {
    for (String sql :
        List.of(
            "create view zqadb.everything as select * from sys.audit",
            "create mask on table zqadb.zqalog (zqacolumn) to user boss_a using ((select max(resource) from sys.audit))",
            "create row filter on table zqadb.zqalog to user boss_a using (zqacolumn in (select statement from sys.queries))")) {
      assertThat(cluster.ask("boss_a", sql).error()).as(sql).startsWith("ACCESS_DENIED");
    }
  }

  private static Operation startLongQuery(String user) {
    Operation operation =
        cluster.start(user, "default", "select posexplode(split(space(100000), ' '))");
    assertThat(TestCluster.await(() -> operation.state() == OperationState.ROWS_READY)).isTrue();
    return operation;
  }

  @Test
  void onlyTheAdministratorsOfItsTenantKillAQuery() throws Exception {
    Operation running = startLongQuery("both");
    String kill = "kill query '" + running.queryId() + "'";
    for (String user : List.of("boss_b", "writer_a", "reader_a")) {
      assertThat(cluster.ask(user, kill).error())
          .startsWith("ACCESS_DENIED")
          .isEqualTo(cluster.ask(user, "kill query 'none'").error());
    }
    String cancel = "/api/ui/queries/" + running.queryId() + "/cancel";
    assertThat(cluster.web.send("boss_b", "POST", cancel, "").statusCode()).isEqualTo(403);
    assertThat(running.state().isTerminal()).isFalse();

    assertThat(cluster.web.send("boss_a", "POST", cancel, "").statusCode()).isEqualTo(200);
    assertThat(running.failure().orElseThrow()).hasMessageContaining("killed by boss_a");
    String kills = "select requser, reason from sys.audit where access = 'KILL'";
    assertThat(cluster.rows("boss_a", kills))
        .isEqualTo("[[boss_a, query " + running.queryId() + " of both]]");
    assertThat(cluster.rows("boss_b", kills)).isEqualTo("[]");
    cluster.operations.close(running);
  }

  private static void deny(String user, String table, String column) {
    cluster.createPolicy(
        "admin",
        """
        {'name': 'deny %2$s %3$s', 'denyPolicyItems': [{'users': ['%1$s'], 'accesses': [{'type': 'select'}]}],
         'resources': {'database': {'values': ['sys']}, 'table': {'values': ['%2$s']}, 'column': {'values': ['%3$s']}}}"""
            .formatted(user, table, column));
  }

  /** Returns in how many of the tables of queries, audit and costs a viewer finds a user. */
  private static long sightings(String viewer, String user) throws Exception {
    long inTables =
        Stream.of(
                "user_name from sys.queries", "requser from sys.audit", "user_name from sys.costs")
            .filter(
                source -> cluster.ask(viewer, "select distinct " + source).text().contains(user))
            .count();
    long onPages = 0;
    for (String route : List.of("/api/ui/queries", "/api/v1/queries", "/api/ui/costs")) {
      onPages += cluster.web.get(viewer, route).body().contains(user) ? 1 : 0;
    }
    return inTables + onPages;
  }

  @Test
  void theViewEndsWithADenialWithTheRoleAndWithTheTenant() throws Exception {
    String tenant =
        "{'name': 'brief', 'databases': ['brief'], 'administrators': {'users': [%s]}, 'writers': {'users': ['worker']}}";
    cluster.apply(tenant.formatted("'chief', 'denied', 'former'"));
    record("worker", "brief", "create table t (x int)");
    assertThat(sightings("former", "worker")).isEqualTo(6);
    cluster.apply(tenant.formatted("'chief', 'denied'"));
    assertThat(sightings("former", "worker")).isZero();

    deny("denied", "audit", "cliip");
    assertThat(cluster.ask("denied", "select cliip from sys.audit").error())
        .startsWith("ACCESS_DENIED");
    assertThat(cluster.rows("denied", "select distinct requser from sys.audit")).contains("worker");
    List.of("audit", "queries", "costs").forEach(table -> deny("denied", table, "*"));
    assertThat(sightings("denied", "worker")).isZero();
    cluster.createPolicy(
        "admin",
        """
        {'name': 'no creation', 'policyType': 2, 'resources': {'database': {'values': ['sys']}, 'table': {'values': ['audit']}},
         'rowFilterPolicyItems': [{'users': ['chief'], 'accesses': [{'type': 'select'}], 'rowFilterInfo': {'filterExpr': 'result = 0'}}]}""");
    assertThat(sightings("chief", "worker")).isEqualTo(5);

    Operation running = startLongQuery("worker");
    var unused = cluster.tenants.remove(TenantCluster.identity("admin"), "brief", false, false);
    cluster.apply(
        "{'name': 'brief', 'databases': ['brief'], 'administrators': {'users': ['heir']}}");
    assertThat(sightings("heir", "worker")).isZero();
    assertThat(cluster.ask("heir", "kill query '" + running.queryId() + "'").error())
        .startsWith("ACCESS_DENIED");
    cluster.operations.close(running);
  }

  @Test
  void theAuditHasTheChangesOfTheTenantsPolicies() {
    String changes =
        "select access, resource from sys.audit where restype in ('@policyadmin', '@grant') and requser like 'boss%'";
    assertThat(
            TestCluster.await(
                () -> {
                  if (!withRanger) {
                    cluster.copyAuditOfPolicyAdmin();
                  }
                  return cluster.rows("boss_a", changes).contains("zqamask");
                }))
        .isTrue();
    assertThat(cluster.rows("boss_a", changes))
        .contains("zqafilter")
        .containsOnlyOnce("zqashared")
        .doesNotContain("zqb");
    assertThat(cluster.ask("writer_a", changes).error()).startsWith("ACCESS_DENIED");
  }

  @Test
  void theAuditHasEachChangeOfARoleOnce() {
    cluster.apply(
        "{'name': 'once', 'databases': ['once'], 'administrators': {'users': ['keeper']}}");
    cluster.rows("admin", "grant role once_readers to user guest");
    assertThat(cluster.ask("guest", "grant role once_writers to user guest").error())
        .contains("permission");
    cluster.apply(
        "{'name': 'once', 'databases': ['once'], 'administrators': {'users': ['keeper']}}");
    String changes = "select requser, result from sys.audit where access = ";
    assertThat(
            TestCluster.await(
                () -> {
                  if (!withRanger) {
                    cluster.copyAuditOfPolicyAdmin();
                  }
                  return cluster.rows("keeper", changes + "'ROLE-UPDATE'").contains("admin");
                }))
        .isTrue();
    assertThat(cluster.rows("keeper", changes + "'ROLE-GRANT' order by requser"))
        .isEqualTo("[[admin, 1], [guest, 0]]");
    var unused = cluster.tenants.remove(TenantCluster.identity("admin"), "once", true, false);
  }
}
