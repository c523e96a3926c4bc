package io.nyala.benchmarks.neighbour;

import java.util.List;

/** What each session of the neighbour repeats. {@code #} stands for the session's number. */
enum Load {
  JOINS(
      "SELECT max(a.l_comment), max(b.l_comment), count(*) FROM tpch.lineitem a"
          + " JOIN tpch.lineitem b ON a.l_orderkey = b.l_orderkey"),
  SCANS(
      "SELECT max(upper(l_comment)), sum(l_extendedprice * (1 - l_discount)), min(l_shipdate),"
          + " count(DISTINCT l_shipmode) FROM tpch.lineitem WHERE l_comment NOT LIKE '%x%z%'"),
  WRITES(
      "CREATE EXTERNAL TABLE IF NOT EXISTS tpch.neighbour_# STORED AS ORC"
          + " TBLPROPERTIES ('external.table.purge'='true') AS SELECT * FROM tpch.lineitem LIMIT 0",
      "INSERT OVERWRITE TABLE tpch.neighbour_# SELECT * FROM tpch.lineitem"),
  DDL(
      "DROP TABLE IF EXISTS tpch.neighbour_ddl_#",
      "CREATE EXTERNAL TABLE tpch.neighbour_ddl_# (a INT) PARTITIONED BY (p INT)"
          + " TBLPROPERTIES ('external.table.purge'='true')",
      "ALTER TABLE tpch.neighbour_ddl_# ADD PARTITION (p=1) PARTITION (p=2) PARTITION (p=3)",
      "ALTER TABLE tpch.neighbour_ddl_# ADD COLUMNS (b STRING)");

  @SuppressWarnings("ImmutableEnumChecker") // the list is immutable
  private final List<String> statements;

  Load(String... statements) {
    this.statements = List.of(statements);
  }

  List<String> statementsOf(int session) {
    return statements.stream().map(sql -> sql.replace("#", Integer.toString(session))).toList();
  }
}
