package io.nyala.inprocess.noninterference;

import io.nyala.inprocess.random.Choices;
import io.nyala.inprocess.random.QueryGenerator;
import io.nyala.spi.catalog.Column;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Statements of a curious user: random queries, alone, explained, prepared, under other settings,
 * or into tables of his own, and questions about tables.
 *
 * @param texts in their order; nothing named {@code mine.own…} is there before and after
 * @param ofRows whether all answers come from rows, rather than from what is known of tables
 */
record RandomStatements(List<String> texts, boolean ofRows) {
  /** What is appended to the name of a user's own table, for others that he may have. */
  static final List<String> OWN = List.of("", "_view", "_two", "_mv");

  private static final Pattern TABLE = Pattern.compile("\\b([tuw]|empty) (a\\d+)\\b");

  /** Conditions that fail for no row that he may see, and for some that he may not. */
  private static final List<String> TRAPS =
      List.of(
          "assert_true(not (n <=> 424242)) is null",
          "not ('x' rlike concat(v, 'zz'))",
          "length(repeat('abcdefgh', if(n = 424242, 2000000000, 1))) = 8",
          "coalesce(k, 0) <> 99",
          "n is null or n <> 424242");

  private static final List<String> EXPLAIN =
      List.of(
          "",
          "",
          "cbo ",
          "extended ",
          "formatted ",
          "dependency ",
          "authorization ",
          "vectorization ",
          "locks ",
          "ast ",
          "analyze ",
          "formatted create table mine.own as ");

  /** Around a query whose first column is {@code c0}. */
  private static final List<String> AROUND =
      List.of(
          "select * from ($q) z distribute by c0 sort by c0",
          "select * from ($q) z cluster by c0",
          "select extract_union(create_union(1, 0, c0)) from ($q) z",
          "select approx_distinct(c0), count(c0) from ($q) z",
          "select z.c0 from ($q) z left semi join m a99 on z.c0 <=> a99.k");

  private static final List<String> SETTINGS =
      List.of(
          "nyala.optimizer.disabled.phases=all",
          "nyala.query.batch.size=1",
          "nyala.query.forced.spill=true",
          "hive.support.quoted.identifiers=none",
          "hive.resultset.use.unique.column.names=false");

  /**
   * @param own name of the table that he may make
   */
  static RandomStatements generate(List<Column> columns, String own, Choices choices) {
    RandomStatements script = generate(columns, choices);
    return new RandomStatements(
        script.texts.stream().map(text -> text.replace("mine.own", "mine." + own)).toList(),
        script.ofRows);
  }

  /** Removes what an interrupted script has left. */
  static List<String> clearing(String own) {
    return List.of(
        "drop materialized view if exists mine." + own + "_mv",
        "drop view if exists mine." + own + "_view",
        "drop table if exists mine." + own + "_two",
        "drop table if exists mine." + own,
        "reset");
  }

  /** With a condition on each row of a table that comes after those of the text. */
  static String filteredAfterwards(String text, String table, String condition) {
    String changed = text;
    for (String trap : TRAPS) {
      String where = "from " + table + " where " + trap;
      changed = changed.replace(where + ")", where + " and " + condition + ")");
    }
    return changed.replaceAll(
        "\\b" + table + "( tablesample \\([^)]*\\))? (a\\d+)\\b",
        "(select * from " + table + "$1 where " + condition + ") $2");
  }

  private static RandomStatements generate(List<Column> columns, Choices choices) {
    return switch (choices.below(27)) {
      case 16, 17, 18 ->
          new RandomStatements(
              List.of("explain " + choices.of(EXPLAIN) + query(columns, choices)), false);
      case 19 -> new RandomStatements(own(columns, choices), false);
      case 20 -> new RandomStatements(ownOthers(columns, choices), false);
      case 21 -> new RandomStatements(session(columns, choices), true);
      case 22, 23 ->
          new RandomStatements(
              List.of(
                  CatalogQuestions.random(columns, choices),
                  CatalogQuestions.random(columns, choices)),
              false);
      case 24, 25, 26 -> new RandomStatements(List.of(RandomCalls.query(columns, choices)), true);
      default -> new RandomStatements(List.of(query(columns, choices)), true);
    };
  }

  /** With what a session knows beside the catalog. */
  private static List<String> session(List<Column> columns, Choices choices) {
    String query = query(columns, choices);
    String table = choices.of("t", "u", "w", "m", "tv", "uv");
    return switch (choices.below(3)) {
      case 0 -> List.of("set " + choices.of(SETTINGS), query, "reset");
      case 1 -> {
        String name = "p" + choices.below(Integer.MAX_VALUE);
        yield List.of(
            "prepare " + name + " from select g, max(k) from " + table + " where k > ? group by g",
            "execute " + name + " using " + choices.below(9),
            "execute " + name + " using 'a'");
      }
      default ->
          List.of(
              "create temporary macro own_sum(x int, y int) coalesce(x, 0) + y",
              "select own_sum(g, 1), sum(own_sum(k, g)) from " + table + " group by own_sum(g, 1)",
              "drop temporary macro own_sum");
    };
  }

  private static List<String> own(List<Column> columns, Choices choices) {
    String query = query(columns, choices);
    List<String> texts = new ArrayList<>();
    texts.add("create " + choices.of("", "", "temporary ") + "table mine.own as " + query);
    texts.add("select * from mine.own");
    if (choices.oneIn(2)) {
      texts.add("insert " + choices.of("into", "overwrite") + " table mine.own " + query);
    }
    texts.add("describe formatted mine.own");
    texts.add("analyze table mine.own compute statistics for columns");
    texts.add("describe formatted mine.own c0");
    texts.add("explain select * from mine.own where c0 is null");
    texts.add("drop table if exists mine.own");
    return texts;
  }

  /** Tables of known columns, with partitions, and what can be made of them. */
  private static List<String> ownOthers(List<Column> columns, Choices choices) {
    String source = choices.of("t", "u", "w", "m", "tv", "uv");
    String column = choices.of(columns).name();
    return switch (choices.below(3)) {
      case 0 ->
          List.of(
              "create table mine.own partitioned by (p) as select k, cast("
                  + column
                  + " as string) p from "
                  + source,
              "show partitions mine.own",
              "explain dependency select * from mine.own",
              "select p, count(*) from mine.own group by p",
              "drop table if exists mine.own");
      case 1 ->
          List.of(
              "create table mine.own like " + source,
              "create table mine.own_two like mine.own",
              "from "
                  + source
                  + " insert into mine.own select * where "
                  + column
                  + " is null"
                  + " insert overwrite table mine.own_two select * where g > 0",
              "describe formatted mine.own",
              "select count(*), max(" + column + ") from mine.own_two",
              "drop table if exists mine.own_two",
              "drop table if exists mine.own");
      default ->
          List.of(
              "create table mine.own stored as orc as select g, " + column + " c from " + source,
              "create view mine.own_view as select g, count(c) n from mine.own group by g",
              "create materialized view mine.own_mv as select g, count(c) n from mine.own group"
                  + " by g",
              "explain select g, count(c) n from mine.own group by g",
              "select * from mine.own_view full join mine.own_mv using (g)",
              "drop materialized view if exists mine.own_mv",
              "drop view if exists mine.own_view",
              "drop table if exists mine.own");
    };
  }

  /**
   * A random query, some of whose tables are views, samples, or have a condition that is a trap.
   */
  private static String query(List<Column> columns, Choices choices) {
    String text = QueryGenerator.generate(columns, choices).sql().hive();
    Matcher table = TABLE.matcher(text);
    StringBuilder changed = new StringBuilder();
    while (table.find()) {
      String name = table.group(1);
      if (name.equals("empty")) {
        name = choices.of("empty", "m", "m", "d");
      } else if (choices.oneIn(4) && !name.equals("w")) {
        name += "v";
      }
      if (choices.oneIn(6)) {
        String trap = name.equals("w") ? "assert_true(g <> 2) is null" : choices.of(TRAPS);
        name = "(select * from " + name + " where " + trap + ")";
      } else if (choices.oneIn(12) && !name.endsWith("v")) {
        String column = choices.of(columns).name();
        name += " tablesample (bucket 1 out of 2 on " + column + ")";
      }
      table.appendReplacement(changed, Matcher.quoteReplacement(name + " " + table.group(2)));
    }
    String query = table.appendTail(changed).toString();
    boolean named = query.startsWith("select ") && query.contains(" as c0");
    return named && choices.oneIn(8) ? choices.of(AROUND).replace("$q", query) : query;
  }
}
