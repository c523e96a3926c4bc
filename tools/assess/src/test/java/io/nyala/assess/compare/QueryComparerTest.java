package io.nyala.assess.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.assess.input.Script;
import io.nyala.assess.input.Step;
import io.nyala.assess.rehearsal.ScriptAssessor;
import io.nyala.assess.report.Assessment;
import io.nyala.assess.report.Place;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.duckdb.DuckDBConnection;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two databases of DuckDB stand for the servers. They have the same rows in opposite orders. */
@Tag("ci")
class QueryComparerTest {
  private static DuckDBConnection old;
  private static DuckDBConnection nyala;
  private static final List<String> OLD_SETTINGS = new ArrayList<>();

  @BeforeAll
  static void createTables() throws SQLException {
    old = database("asc", "", "");
    nyala = database("desc", "* (1 + 1e-12)", "+ (a = 7)::int");
  }

  private static DuckDBConnection database(String order, String rounding, String fault)
      throws SQLException {
    DuckDBConnection connection = (DuckDBConnection) DriverManager.getConnection("jdbc:duckdb:");
    try (Statement statement = connection.createStatement()) {
      statement.execute(
          "create table t as select a, a // 10 g, (a / 3) %s d, a %s wrong from range(40) r(a) order by a %s"
              .formatted(rounding, fault, order));
      statement.execute(
          "create macro collect_list(x) as string_agg(x, ','); create macro rand() as random(); create macro flip(x) as x * "
              + (fault.isEmpty() ? 1 : -1));
      statement.execute("create view huge as select * from range(1000000000000) r(a)");
    }
    return connection;
  }

  @AfterAll
  static void close() throws SQLException {
    old.close();
    nyala.close();
  }

  private static String compare(String... statements) throws Exception {
    return compare(Duration.ofMinutes(2), statements);
  }

  private static String compare(Duration timeout, String... statements) throws Exception {
    List<Step> steps =
        Stream.of(statements)
            .map(
                sql ->
                    new Step(
                        new Place("a.sql", 1, sql, 1, true),
                        sql,
                        Optional.empty(),
                        Optional.empty()))
            .toList();
    var judged =
        new ScriptAssessor.Judged(
            new Script("a.sql", steps, false, Optional.empty()),
            new ArrayList<>(Collections.nCopies(steps.size(), List.of())));
    try (QueryComparer comparer =
        new QueryComparer(
            keys -> session(old),
            keys -> session(nyala),
            new QueryComparer.Options(timeout, 1_000, 1e-9),
            new Assessment(1))) {
      comparer.compare(judged, Map.of(), "main");
    }
    return judged.findings().stream()
        .flatMap(List::stream)
        .map(each -> each.verdict() + " " + each.cause() + ": " + each.message())
        .collect(Collectors.joining());
  }

  /** DuckDB does not read backquotes, so the session skips USE. It only records SET. */
  private static Connection session(DuckDBConnection database) throws SQLException {
    Connection connection = database.duplicate();
    return proxy(
        Connection.class,
        (self, method, arguments) -> {
          Object result = method.invoke(connection, arguments);
          return !(result instanceof Statement statement)
              ? result
              : proxy(
                  Statement.class,
                  (inner, call, values) -> {
                    if (call.getName().equals("execute")
                        && values[0].toString().startsWith("set")) {
                      return database.equals(old) && OLD_SETTINGS.add(values[0].toString());
                    }
                    try {
                      return call.getName().equals("execute")
                              && values[0].toString().startsWith("USE")
                          ? false
                          : call.invoke(statement, values);
                    } catch (InvocationTargetException e) {
                      throw e.getCause();
                    }
                  });
        });
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(
            QueryComparerTest.class.getClassLoader(), new Class<?>[] {type}, handler));
  }

  @Test
  void differencesThatTheQueryLeavesOpenAreExcused() throws Exception {
    for (String query :
        List.of(
            "select a, d from t",
            "select d, d * 2 from t order by d",
            "select a, g from t order by g",
            "select a, g from t order by g limit 15",
            "select a, g from t order by 2 desc limit 10 offset 5",
            "select a from t order by g limit 15",
            "select a from t limit 3",
            "select g, collect_list(a) from t group by g",
            "select g, group_concat(a, ' | ') from t group by g",
            "select a, rand(), uuid() from t",
            "select * from (select a, rand() r from t) s")) {
      assertThat(compare(query)).as(query).isEmpty();
    }
  }

  @Test
  void realDifferencesAreFoundBehindThem() throws Exception {
    assertThat(compare("select a, wrong from t"))
        .isEqualTo(
            "DIFFERENT The rows differ: 1 row only on the old server:\n  7 | 7\n1 row only on Nyala:\n  7 | 8");
    for (String query :
        List.of(
            "select wrong from t",
            "select d + wrong * 1e-5 from t",
            "select wrong, g from t order by g limit 15",
            "select wrong from t limit 3",
            "select g, collect_list(wrong) from t group by g",
            "select wrong, rand() from t",
            "select collect_list(if(flip(1) > 0, '2026-01-02', '2026-02-01')) from t",
            "select if(flip(1) > 0, 'a b', 'b a') from (select collect_list(a) from t) s",
            "select a from t where wrong = a")) {
      assertThat(compare(query)).as(query).startsWith("DIFFERENT The rows differ");
    }
    assertThat(
            compare(
                "select a from t order by a + 0 * wrong, flip(a)",
                "select flip(a - 2) x from t where a < 5 order by x"))
        .isEmpty();
  }

  @Test
  void limitsEndAComparison() throws Exception {
    assertThat(compare("select a from t where rand() < 0.5"))
        .startsWith("NOT_JUDGED The answer is not repeatable");
    assertThat(compare("select x.a from t x, t y"))
        .startsWith("NOT_JUDGED The result is too large");
    assertThat(compare(Duration.ofMillis(100), "select sum(a * 3) from huge"))
        .startsWith("NOT_JUDGED A compared query took too long");
  }

  @Test
  void rowsThatWereNotComparedAreNotEqual() throws Exception {
    for (String order : List.of("", "order by x.a, y.a")) {
      assertThat(compare("select flip(x.a + 1) from t x, t y " + order + " limit 3"))
          .startsWith("NOT_JUDGED LIMIT leaves the rows open");
    }
    assertThat(compare("select flip(x.a + 1) from t x, t y where y.a < 20 or flip(1) > 0 limit 3"))
        .startsWith("DIFFERENT The rows differ");
  }

  @Test
  void oldServerGetsNoSettingThatActsBeyondTheSession() throws Exception {
    assertThat(
            compare(
                "set system:user.timezone=UTC",
                "set hive.exec.post.hooks=org.example.Export",
                "set hiveconf:hive.semantic.analyzer.hook=org.example.Export",
                "set nyala.sql.dialect=hive",
                "set hive.local.time.zone=UTC",
                "select 1"))
        .isEmpty();
    assertThat(OLD_SETTINGS).containsExactly("set hive.local.time.zone=UTC");
  }

  @Test
  void onlyQueriesAreSent() throws Exception {
    assertThat(
            compare(
                "delete from t",
                "with s as (select * from t) insert into t select * from s",
                "select 1; drop table t",
                "explain analyze delete from t",
                "from t insert into t select *",
                "from t insert overwrite directory 'x' select *",
                "create or replace table t as select 1"))
        .isEmpty();
    for (Connection server : List.of(old, nyala)) {
      try (Statement statement = server.createStatement();
          ResultSet count = statement.executeQuery("select count(*) from t")) {
        assertThat(count.next()).isTrue();
        assertThat(count.getInt(1)).isEqualTo(40);
      }
    }
  }

  private static Answer answer(String type, int scale, String... values) throws IOException {
    RowFile rows = new RowFile(1);
    for (String value : values) {
      rows.add(new String[] {value});
    }
    return new Answer(List.of(new Answer.Column("c", type, scale)), rows, List.of(), true, 0);
  }

  private static Optional<String> difference(Answer left, Answer right) throws IOException {
    try (left;
        right) {
      RowMatcher matcher =
          new RowMatcher(left, right, 1e-9, Set.of(), Set.of(), Pattern.compile(","));
      Optional<String> rows = matcher.differingRows(row -> true);
      return rows.isPresent() ? rows : matcher.differingOrder(List.of(0)).map(order -> "order");
    }
  }

  @Test
  void valuesAreComparedByTheirTypes() throws IOException {
    assertThat(
            difference(answer("map", 0, "{1:\"a\",2:null}"), answer("map", 0, "{2:null,1:\"a\"}")))
        .isEmpty();
    assertThat(difference(answer("array", 0, "[1,2]"), answer("array", 0, "[2,1]"))).isPresent();
    assertThat(difference(answer("decimal", 2, "0.67"), answer("decimal", 6, "0.666667")))
        .isEmpty();
    assertThat(difference(answer("decimal", 2, "0.67"), answer("decimal", 2, "0.66"))).isPresent();
    assertThat(
            difference(
                answer("bigint", 0, "9007199254740993"), answer("bigint", 0, "9007199254740992")))
        .isPresent();
    assertThat(
            difference(answer("double", 0, "NaN", "inf"), answer("double", 0, "NaN", "Infinity")))
        .isEmpty();
    assertThat(difference(answer("string", 0, "a", "b"), answer("string", 0, "b", "a")))
        .contains("order");
  }

  @Test
  void resultLargerThanOneRunIsSortedOnDisk() throws IOException {
    String[] values =
        IntStream.range(0, 40).mapToObj(i -> i + "x".repeat(500_000)).toArray(String[]::new);
    Answer first = answer("string", 0, values);
    Collections.shuffle(Arrays.asList(values), new Random(1));
    assertThat(difference(first, answer("string", 0, values))).contains("order");
  }
}
