package io.nyala.benchmarks.suite;

import io.trino.tpch.TpchEntity;
import io.trino.tpch.TpchTable;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Generates the TPC-H tables as text files, and provides their column definitions in standard SQL.
 * The rows are the same as in the sample data of the sandbox, Nyala's local test cluster.
 */
final class TpchText {
  /** The column definitions of each table, by table name. */
  static final Map<String, String> COLUMNS_BY_TABLE = columns();

  private TpchText() {}

  private static Map<String, String> columns() {
    Map<String, String> columns = new LinkedHashMap<>();
    columns.put("region", "r_regionkey BIGINT, r_name VARCHAR, r_comment VARCHAR");
    columns.put(
        "nation", "n_nationkey BIGINT, n_name VARCHAR, n_regionkey BIGINT, n_comment VARCHAR");
    columns.put(
        "supplier",
        "s_suppkey BIGINT, s_name VARCHAR, s_address VARCHAR, s_nationkey BIGINT, s_phone VARCHAR,"
            + " s_acctbal DECIMAL(15,2), s_comment VARCHAR");
    columns.put(
        "customer",
        "c_custkey BIGINT, c_name VARCHAR, c_address VARCHAR, c_nationkey BIGINT, c_phone VARCHAR,"
            + " c_acctbal DECIMAL(15,2), c_mktsegment VARCHAR, c_comment VARCHAR");
    columns.put(
        "part",
        "p_partkey BIGINT, p_name VARCHAR, p_mfgr VARCHAR, p_brand VARCHAR, p_type VARCHAR,"
            + " p_size INTEGER, p_container VARCHAR, p_retailprice DECIMAL(15,2),"
            + " p_comment VARCHAR");
    columns.put(
        "partsupp",
        "ps_partkey BIGINT, ps_suppkey BIGINT, ps_availqty INTEGER, ps_supplycost DECIMAL(15,2),"
            + " ps_comment VARCHAR");
    columns.put(
        "orders",
        "o_orderkey BIGINT, o_custkey BIGINT, o_orderstatus VARCHAR, o_totalprice DECIMAL(15,2),"
            + " o_orderdate DATE, o_orderpriority VARCHAR, o_clerk VARCHAR,"
            + " o_shippriority INTEGER, o_comment VARCHAR");
    columns.put(
        "lineitem",
        "l_orderkey BIGINT, l_partkey BIGINT, l_suppkey BIGINT, l_linenumber INTEGER,"
            + " l_quantity DECIMAL(15,2), l_extendedprice DECIMAL(15,2),"
            + " l_discount DECIMAL(15,2), l_tax DECIMAL(15,2), l_returnflag VARCHAR,"
            + " l_linestatus VARCHAR, l_shipdate DATE, l_commitdate DATE, l_receiptdate DATE,"
            + " l_shipinstruct VARCHAR, l_shipmode VARCHAR, l_comment VARCHAR");
    return columns;
  }

  /** Writes a table with vertical bars between columns. */
  static void write(String table, double scale, Path file) throws IOException {
    write(TpchTable.getTable(table), scale, file);
  }

  private static <E extends TpchEntity> void write(TpchTable<E> table, double scale, Path file)
      throws IOException {
    try (BufferedWriter out = Files.newBufferedWriter(file)) {
      for (E row : table.createGenerator(scale, 1, 1)) {
        String line = row.toLine();
        out.write(line, 0, line.endsWith("|") ? line.length() - 1 : line.length());
        out.write('\n');
      }
    }
  }
}
