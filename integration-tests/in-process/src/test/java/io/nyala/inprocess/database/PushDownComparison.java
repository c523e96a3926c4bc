package io.nyala.inprocess.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.StatementOutcome;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs random queries on two JDBC tables and on copies of them in text files, and compares the
 * answers. The values are those on which databases and Hive tend to disagree.
 */
final class PushDownComparison {
  /**
   * A column of both tables.
   *
   * @param family columns of one family are compared with each other
   * @param values constants that both the database and Nyala understand
   */
  record TestColumn(
      String name, String realType, String declaredType, String family, List<String> values) {}

  static final List<String> TEXTS =
      List.of(
          "''", "' '", "'a'", "'A'", "'a '", "'ab'", "'B'", "'b'", "'é'", "'e'", "'😀'", "'ｚ'",
          "'a%'", "'a_b'", "'10'");
  static final List<String> DATES =
      List.of("'0001-01-01'", "'1582-10-10'", "'1969-12-31'", "'2024-02-29'", "'9999-12-31'");
  static final List<String> TIMES =
      List.of(
          "'1582-10-10 01:02:03'",
          "'1969-12-31 23:59:59.999999'",
          "'2024-02-29 00:00:00'",
          "'2024-03-31 02:30:00'",
          "'2024-03-31 02:30:00.000001'");
  private static final List<String> SMALL = List.of("0", "1", "2", "-1", "7", "10");
  private static final List<String> DECIMALS =
      List.of("0", "1", "1.005", "1.004", "-2.5", "0.001", "9999.994", "7");

  /** The columns that every database has. */
  static final List<TestColumn> COMMON =
      List.of(
          new TestColumn("k", "smallint", "smallint", "number", SMALL),
          new TestColumn(
              "i",
              "integer",
              "int",
              "number",
              List.of("0", "1", "-1", "7", "2147483647", "-2147483648")),
          new TestColumn(
              "big",
              "bigint",
              "bigint",
              "number",
              List.of("1", "7", "9223372036854775807", "-9223372036854775807", "9007199254740993")),
          new TestColumn("n", "decimal(7,3)", "decimal(7,3)", "number", DECIMALS),
          new TestColumn("rounded", "decimal(7,3)", "decimal(6,2)", "number", DECIMALS),
          new TestColumn(
              "wide",
              "decimal(38,3)",
              "decimal(38,3)",
              "number",
              List.of("1", "1.005", "99999999999999999999999999999999.999")),
          new TestColumn("v", "varchar(5)", "varchar(5)", "text", TEXTS),
          new TestColumn("cut", "varchar(5)", "varchar(1)", "text", TEXTS),
          new TestColumn("c", "char(4)", "char(4)", "text", TEXTS),
          new TestColumn("padded", "char(4)", "string", "text", TEXTS),
          new TestColumn("d", "date", "date", "time", DATES));

  private static final int ROWS = 40;

  private final DatabaseLab lab;
  private final List<TestColumn> columns;
  private final Random random;

  /** Creates the tables one and two. The second is read in three splits. */
  PushDownComparison(DatabaseLab lab, List<TestColumn> special, long seed) throws SQLException {
    this.lab = lab;
    this.columns = new ArrayList<>(COMMON);
    this.columns.addAll(special);
    this.random = new Random(seed);
    for (String table : List.of("one", "two")) {
      lab.execute(
          "CREATE TABLE " + table + " (id integer" + list(c -> c.name() + " " + c.realType()) + ")",
          IntStream.range(0, ROWS)
              .mapToObj(
                  id ->
                      "("
                          + id
                          + list(c -> random.nextInt(6) == 0 ? "NULL" : pick(c.values()))
                          + ")")
              .collect(Collectors.joining(", ", "INSERT INTO " + table + " VALUES ", "")));
      lab.define(
          table,
          "(id int" + list(c -> c.name() + " " + c.declaredType()) + ")",
          "partitionColumn",
          "k",
          "partitionColumn.fixed",
          "true",
          "numPartitions",
          table.equals("two") ? "3" : "1");
      lab.run("CREATE TABLE copy_" + table + " STORED AS TEXTFILE AS SELECT * FROM " + table);
    }
  }

  private String list(java.util.function.Function<TestColumn, String> text) {
    return columns.stream().map(column -> ", " + text.apply(column)).collect(Collectors.joining());
  }

  /** Compares the answers of queries, and returns all their plans. */
  String compare(int queries) {
    StringBuilder plans = new StringBuilder();
    for (int i = 0; i < queries; i++) {
      String template = query();
      String sql = template.replace("@", "");
      StatementOutcome expected = lab.admin.ask(template.replace("@", "copy_"));
      assertThat(expected.error()).as(sql).isEmpty();
      String plan = lab.run("EXPLAIN " + sql);
      StatementOutcome actual = lab.admin.ask(sql);
      assertThat(actual.error()).as(sql + "\n" + plan).isEmpty();
      assertThat(sorted(actual)).as(sql + "\n" + plan).isEqualTo(sorted(expected));
      plans.append(plan).append('\n');
    }
    return plans.toString();
  }

  private static List<String> sorted(StatementOutcome outcome) {
    return outcome.rows().stream()
        .map(row -> row.stream().map(PushDownComparison::text).toList().toString())
        .sorted()
        .toList();
  }

  /** Either zero may be the MIN or MAX of both, and sums of doubles depend on their order. */
  private static String text(@Nullable Object cell) {
    return cell instanceof Double number ? "%.9e".formatted(number + 0.0) : "'" + cell + "'";
  }

  private String query() {
    String where = random.nextInt(3) == 0 ? "" : " WHERE " + condition("a", 2);
    String from = " FROM " + pick(List.of("@one", "@two")) + " a";
    TestColumn column = pick(columns);
    String equal = "a." + column.name() + " = b." + relativeOf(column).name();
    String join =
        " "
            + pick(List.of("", "", "LEFT", "RIGHT", "FULL"))
            + " JOIN @two b ON "
            + equal
            + (random.nextBoolean() ? "" : " AND " + condition(pick(List.of("a", "b")), 0));
    String key = value("a", pick(columns));
    return switch (random.nextInt(9)) {
      case 0, 1 -> "SELECT a.id, " + key + from + " WHERE " + condition("a", 2);
      case 2 -> "SELECT " + aggregate("a") + ", " + aggregate("a") + from + where;
      case 3 -> "SELECT " + key + ", " + aggregate("a") + from + where + " GROUP BY " + key;
      case 4 ->
          "SELECT a.k, "
              + aggregate("a")
              + from
              + " GROUP BY a.k HAVING sum(a.big) "
              + pick(List.of("> 0", "< 0", "IS NULL"));
      case 5 ->
          "SELECT a.id, a."
              + column.name()
              + from
              + where
              + " ORDER BY a."
              + column.name()
              + pick(List.of("", " DESC"))
              + pick(List.of("", " NULLS FIRST", " NULLS LAST"))
              + ", a.id LIMIT "
              + pick(List.of("7", "3, 5"));
      case 6 -> "SELECT a.id, b.id, b." + pick(columns).name() + from + join + where;
      case 7 -> "SELECT " + key + ", " + aggregate("b") + from + join + where + " GROUP BY " + key;
      default ->
          "SELECT a.id"
              + from
              + " WHERE "
              + pick(List.of("", "NOT "))
              + "EXISTS (SELECT 1 FROM @two b WHERE "
              + equal
              + " AND "
              + condition("b", 0)
              + ")";
    };
  }

  private String aggregate(String alias) {
    TestColumn column = pick(columns);
    List<String> forms =
        new ArrayList<>(List.of("count(*)", "count(#)", "count(DISTINCT #)", "min(#)", "max(#)"));
    if (column.family().equals("number")) {
      forms.addAll(List.of("sum(#)", "sum(#)", "sum(DISTINCT #)"));
      // The average of large integers depends on the order in which doubles are added.
      forms.addAll(column.name().equals("big") ? List.of() : List.of("avg(#)", "avg(#)"));
    }
    String form = pick(forms);
    return form.replace(
        "#", form.startsWith("avg") ? alias + "." + column.name() : value(alias, column));
  }

  private String value(String alias, TestColumn column) {
    String name = alias + "." + column.name();
    if (random.nextInt(3) > 0) {
      return name;
    }
    List<String> forms = new ArrayList<>();
    forms.add("coalesce(" + name + ", " + constant(column) + ")");
    forms.add("CASE WHEN " + condition(alias, 0) + " THEN " + name + " END");
    if (column.family().equals("number")) {
      forms.add(
          "("
              + name
              + pick(List.of(" + ", " - ", " * "))
              + alias
              + "."
              + relativeOf(column).name()
              + ")");
      forms.add(
          "CAST("
              + name
              + " AS "
              + pick(List.of("tinyint", "bigint", "decimal(12,1)", "decimal(25,4)"))
              + ")");
    } else if (column.family().equals("time")) {
      forms.add(pick(List.of("year(", "month(", "day(")) + name + ")");
    }
    return pick(forms);
  }

  private String condition(String alias, int depth) {
    if (depth > 0 && random.nextBoolean()) {
      return pick(List.of("(", "(", "NOT ("))
          + condition(alias, depth - 1)
          + pick(List.of(" AND ", " OR "))
          + condition(alias, depth - 1)
          + ")";
    }
    TestColumn column = pick(columns);
    String name = alias + "." + column.name();
    String operator = pick(List.of(" = ", " = ", " <> ", " < ", " <= ", " > ", " >= ", " <=> "));
    String not = pick(List.of("", "", " NOT"));
    return switch (random.nextInt(8)) {
      case 0 -> name + " IS" + not + " NULL";
      case 1 ->
          name
              + not
              + " IN ("
              + constant(column)
              + ", "
              + constant(column)
              + pick(List.of(")", ")", ", NULL)"));
      case 2 -> name + not + " BETWEEN " + constant(column) + " AND " + constant(column);
      case 3 -> name + operator + alias + "." + relativeOf(column).name();
      case 4 ->
          column.family().equals("text")
              ? name
                  + not
                  + " LIKE "
                  + pick(List.of("'a%'", "'_'", "'%b'", "'a\\\\%'", "'A_'", "'a'"))
              : name + operator + constant(relativeOf(column));
      default -> name + operator + constant(column);
    };
  }

  private String constant(TestColumn column) {
    String value = pick(column.values());
    return switch (column.family()) {
      case "time" ->
          column.declaredType().equals("date")
              ? "DATE " + value
              : "CAST("
                  + (random.nextInt(4) == 0 ? "'2024-03-31 02:30:00.0000006'" : value)
                  + " AS "
                  + column.declaredType()
                  + ")";
      case "floating" -> "CAST(" + value + " AS " + column.declaredType() + ")";
      default -> value;
    };
  }

  private TestColumn relativeOf(TestColumn column) {
    return pick(columns.stream().filter(other -> other.family().equals(column.family())).toList());
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
