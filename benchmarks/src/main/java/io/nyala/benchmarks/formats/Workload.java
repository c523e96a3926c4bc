package io.nyala.benchmarks.formats;

import io.nyala.benchmarks.sidebyside.BenchmarkQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A set of benchmark queries, and the table formats to compare. The queries run on plain tables and
 * on copies of these tables in other formats (variants).
 *
 * @param name selects the workload on the command line
 * @param title heading in the report
 * @param tables the tables that the queries read
 * @param repetitions how often Nyala runs a query in one measurement. Short queries (the scans) are
 *     repeated to make the measurement longer, because the operating system reports CPU time only
 *     in steps of 10 ms
 * @param baseline the variant with plain tables; the other variants are compared with it
 * @param goals the other variants, each with its performance goal
 */
record Workload(
    String name,
    String title,
    List<String> tables,
    List<BenchmarkQuery> queries,
    int repetitions,
    TableVariant baseline,
    List<CpuRatioGoal> goals) {

  /**
   * A performance goal: the variant should take at most {@code maxRatio} times the CPU time of the
   * baseline, which is the variant with plain tables.
   */
  record CpuRatioGoal(TableVariant variant, double maxRatio) {}

  private static final String ALL_COLUMNS_QUERY =
      """
      select max(l_orderkey), max(l_partkey), max(l_suppkey), max(l_linenumber), max(l_quantity),
        max(l_extendedprice), max(l_discount), max(l_tax), max(l_returnflag), max(l_linestatus),
        max(l_shipdate), max(l_commitdate), max(l_receiptdate), max(l_shipinstruct),
        max(l_shipmode), max(l_comment)
      from lineitem""";

  /**
   * Returns all workloads. Also writes the SQL text of each query to a file in {@code directory}.
   */
  static List<Workload> all(Path directory) throws IOException {
    List<BenchmarkQuery> scans =
        new ArrayList<>(BenchmarkQuery.loadTpchQueries(directory, List.of("q01", "q06")));
    scans.add(
        createQuery(directory, "one-column", "select count(*), sum(l_quantity) from lineitem"));
    scans.add(createQuery(directory, "all-columns", ALL_COLUMNS_QUERY));
    return List.of(
        new Workload(
            "acid",
            "Scans of lineitem",
            List.of("lineitem"),
            scans,
            2,
            TableVariant.ORC,
            List.of(
                new CpuRatioGoal(TableVariant.ACID, 1.05),
                new CpuRatioGoal(TableVariant.ACID_WITH_DELETES, 1.2))),
        new Workload(
            "iceberg",
            "TPC-H",
            List.of(
                "region",
                "nation",
                "supplier",
                "customer",
                "part",
                "partsupp",
                "orders",
                "lineitem"),
            BenchmarkQuery.loadTpchQueries(directory, List.of()),
            1,
            TableVariant.PARQUET,
            List.of(new CpuRatioGoal(TableVariant.ICEBERG, 1.1))));
  }

  /**
   * Creates a query, and writes its SQL text to the file {@code <name>.sql} in {@code directory}.
   */
  static BenchmarkQuery createQuery(Path directory, String name, String text) throws IOException {
    return new BenchmarkQuery(
        name, text, Files.writeString(directory.resolve(name + ".sql"), text));
  }

  /** Returns the baseline, followed by the variants that are compared with it. */
  List<TableVariant> variants() {
    List<TableVariant> variants = new ArrayList<>(List.of(baseline));
    goals.forEach(target -> variants.add(target.variant()));
    return variants;
  }
}
