package io.nyala.benchmarks.throughput;

import io.nyala.benchmarks.machine.ProcessCpu;
import io.nyala.benchmarks.sidebyside.BenchmarkQuery;
import io.nyala.benchmarks.sidebyside.PeerEngine;
import io.nyala.benchmarks.suite.QueryDialect;
import io.nyala.benchmarks.suite.SuiteFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Copies {@code lineitem} into new files with zstd compression, and checks what was written. */
final class WriteMeasurement {
  private static final String SUMMARY =
      "SELECT l_returnflag, l_linestatus, l_shipmode, l_shipinstruct, count(*), sum(l_orderkey),"
          + " sum(l_partkey), sum(l_suppkey), sum(l_linenumber), sum(l_quantity),"
          + " sum(l_extendedprice), sum(l_discount), sum(l_tax), sum(day(l_shipdate)),"
          + " sum(day(l_commitdate)), sum(day(l_receiptdate)), sum(length(l_comment)) FROM %s"
          + " GROUP BY l_returnflag, l_linestatus, l_shipmode, l_shipinstruct";

  private static final String DROP_TABLE = "DROP TABLE IF EXISTS written";

  /** The times of one write, in seconds. {@code cpu} includes {@code storageCpu}. */
  record Result(String engine, String statement, double cpu, double storageCpu, double wall) {}

  /**
   * One way to write.
   *
   * @param preparation statements that run before each write and are not measured
   * @param target the written rows, as the FROM clause of a query names them
   * @param warmUpCount unmeasured runs; 0 if the preceding write has warmed up the same file writer
   */
  private record Write(
      String label, List<String> preparation, String sql, String target, int warmUpCount) {}

  private final Path directory;
  private final int runCount;
  private final CheckedQuery summary;

  WriteMeasurement(PeerEngine duckDb, Path directory, int runCount) throws Exception {
    this.directory = directory;
    this.runCount = runCount;
    this.summary = CheckedQuery.answeredBy(duckDb, query(SUMMARY.formatted("lineitem")));
  }

  /** Returns the run with the median CPU time for each way in which the engine can write. */
  List<Result> measure(PeerEngine engine) throws Exception {
    List<Result> medians = new ArrayList<>();
    for (Write write : writesOf(engine.dialect())) {
      List<Result> runs = new ArrayList<>();
      for (int run = 0; run < write.warmUpCount() + runCount; run++) {
        Result result = writeOnce(engine, write);
        System.out.printf(
            Locale.ROOT,
            "%s: %s: wall %.1f s, CPU %.1f s%n",
            engine.name(),
            write.label(),
            result.wall(),
            result.cpu());
        if (run >= write.warmUpCount()) {
          runs.add(result);
        }
      }
      summary.requireExpected(
          CheckedQuery.rowsOf(engine, query(SUMMARY.formatted(write.target()))));
      runs.sort(Comparator.comparingDouble(Result::cpu));
      medians.add(runs.get(runs.size() / 2));
    }
    engine.run(query(DROP_TABLE), null);
    Files.deleteIfExists(duckDbFile());
    return medians;
  }

  private Result writeOnce(PeerEngine engine, Write write) throws Exception {
    for (String sql : write.preparation()) {
      engine.run(query(sql), null);
    }
    BenchmarkQuery statement = query(write.sql());
    long cpuBefore = ProcessCpu.nanos(engine.processIds());
    long storageBefore = ProcessCpu.nanos(engine.storageProcessIds());
    long begin = System.nanoTime();
    engine.run(statement, null);
    double wall = (System.nanoTime() - begin) / 1e9;
    return new Result(
        engine.name(),
        write.label(),
        (ProcessCpu.nanos(engine.processIds()) - cpuBefore) / 1e9,
        (ProcessCpu.nanos(engine.storageProcessIds()) - storageBefore) / 1e9,
        wall);
  }

  private List<Write> writesOf(QueryDialect dialect) {
    if (dialect == QueryDialect.DUCKDB) {
      String file = SuiteFiles.literal(duckDbFile());
      String copy = "COPY lineitem TO " + file + " (FORMAT parquet, COMPRESSION zstd)";
      return List.of(new Write("COPY, Parquet", List.of(), copy, file, 1));
    }
    List<Write> writes = new ArrayList<>();
    for (String format : List.of("ORC", "Parquet")) {
      List<String> preparation = new ArrayList<>(List.of(DROP_TABLE));
      String storage = "STORED AS " + format;
      if (dialect == QueryDialect.TRINO) {
        preparation.add("SET SESSION hive.compression_codec = 'ZSTD'");
        storage = "WITH (format = '" + format + "')";
      }
      String create = "CREATE TABLE written " + storage + " AS SELECT * FROM lineitem";
      writes.add(
          new Write("CREATE TABLE AS, " + format, List.copyOf(preparation), create, "written", 1));
      preparation.add(create + " WHERE l_orderkey < 0");
      writes.add(
          new Write(
              "INSERT, " + format,
              preparation,
              "INSERT INTO written SELECT * FROM lineitem",
              "written",
              0));
    }
    return writes;
  }

  private Path duckDbFile() {
    return directory.resolve("written.parquet");
  }

  private BenchmarkQuery query(String sql) throws IOException {
    return new BenchmarkQuery("write", sql, Files.writeString(directory.resolve("write.sql"), sql));
  }
}
