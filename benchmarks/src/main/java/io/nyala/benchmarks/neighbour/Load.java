package io.nyala.benchmarks.neighbour;

import static io.nyala.benchmarks.sidebyside.BenchmarkCluster.ITEMS;

import java.util.List;

/** What each session of the neighbour repeats. {@code #} stands for the session's number. */
enum Load {
  JOINS(
      "SELECT max(a.l_comment), max(b.l_comment), count(*) FROM "
          + ITEMS
          + " a JOIN "
          + ITEMS
          + " b ON a.l_orderkey = b.l_orderkey"),
  WRITES(
      "CREATE EXTERNAL TABLE IF NOT EXISTS tpch.neighbour_# STORED AS ORC"
          + " TBLPROPERTIES ('external.table.purge'='true') AS SELECT * FROM "
          + ITEMS
          + " LIMIT 0",
      "INSERT OVERWRITE TABLE tpch.neighbour_# SELECT * FROM " + ITEMS);

  @SuppressWarnings("ImmutableEnumChecker") // the list is immutable
  private final List<String> statements;

  Load(String... statements) {
    this.statements = List.of(statements);
  }

  List<String> statementsOf(int session) {
    return statements.stream().map(sql -> sql.replace("#", Integer.toString(session))).toList();
  }
}
