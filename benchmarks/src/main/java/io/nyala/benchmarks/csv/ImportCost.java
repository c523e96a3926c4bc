package io.nyala.benchmarks.csv;

import io.nyala.benchmarks.figures.FigureRow;
import io.nyala.benchmarks.figures.FigureTable;
import io.nyala.benchmarks.machine.ProcessCpu;
import io.nyala.benchmarks.sidebyside.BenchmarkCluster;
import io.nyala.benchmarks.sidebyside.BenchmarkSettings;
import io.nyala.benchmarks.suite.SuiteFiles;
import io.nyala.sandbox.control.SandboxPrincipals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/**
 * Runs {@code bin/nyala import} on a generated CSV file, as a user does, and compares its CPU time
 * with that of DuckDB's conversion of the same file to Parquet.
 */
public final class ImportCost {
  private static final String TABLE = "default.import_cost";
  private static final double BYTES_AT_SCALE_ONE = 100e6;

  /** The CPU seconds of one import, and the client's peak of resident memory. */
  private record Round(double client, double servers, double megabytes) {}

  private final BenchmarkSettings settings;
  private final BenchmarkCluster cluster;
  private final Path file;

  public ImportCost(BenchmarkSettings settings, BenchmarkCluster cluster) {
    this.settings = settings;
    this.cluster = cluster;
    this.file = settings.dataDirectory("import").resolve("orders.csv");
  }

  /** Writes the file unless it is in the work directory. */
  public void prepare() throws IOException {
    SampleCsv.generateIfMissing(file, (long) (BYTES_AT_SCALE_ONE * settings.scale()));
  }

  /** Alternates DuckDB, a dry run and an import into the running cluster. */
  public List<FigureRow> measure() throws IOException, InterruptedException, SQLException {
    List<Double> duckDb = new ArrayList<>();
    List<Round> dryRuns = new ArrayList<>();
    List<Round> imports = new ArrayList<>();
    String sandbox = cluster.sandbox().layout().root().toString();
    for (int i = 0; i < (settings.isTrial() ? 1 : 3); i++) {
      try (Connection connection = cluster.connect("default");
          Statement statement = connection.createStatement()) {
        statement.execute("DROP TABLE IF EXISTS " + TABLE + " PURGE");
      }
      duckDb.add(convertWithDuckDb());
      dryRuns.add(runImport(List.of(), "--dry-run"));
      imports.add(
          runImport(
              cluster.processIds(),
              "--data-dir",
              sandbox,
              "--principal",
              SandboxPrincipals.ADMINISTRATOR));
    }
    double peer = median(duckDb, seconds -> seconds);
    return List.of(
        toRow("Import", imports, peer),
        toRow("Dry run of an import", dryRuns, peer),
        FigureRow.of(FigureTable.CHART, "Import ÷ DuckDB", seconds(imports) / peer));
  }

  private FigureRow toRow(String label, List<Round> rounds, double duckDb) throws IOException {
    return FigureRow.of(
        FigureTable.IMPORT,
        label,
        Math.round(Files.size(file) / 1e6),
        median(rounds, Round::client),
        median(rounds, Round::servers),
        duckDb,
        seconds(rounds) / duckDb,
        Math.round(median(rounds, Round::megabytes)),
        rounds.size());
  }

  private static double seconds(List<Round> rounds) {
    return median(rounds, Round::client) + median(rounds, Round::servers);
  }

  private static <T> double median(List<T> rounds, ToDoubleFunction<T> figure) {
    return rounds.stream().mapToDouble(figure).sorted().toArray()[rounds.size() / 2];
  }

  /** Returns the CPU seconds of the statement alone, without those of loading DuckDB. */
  private double convertWithDuckDb() throws IOException, SQLException {
    Path parquet = file.resolveSibling("duckdb.parquet");
    List<Long> self = List.of(ProcessHandle.current().pid());
    try (Connection connection = DriverManager.getConnection("jdbc:duckdb:");
        Statement statement = connection.createStatement()) {
      long before = ProcessCpu.nanos(self);
      statement.execute(
          "COPY (FROM read_csv(%s)) TO %s"
              .formatted(SuiteFiles.literal(file), SuiteFiles.literal(parquet)));
      return Math.max((ProcessCpu.nanos(self) - before) / 1e9, ProcessCpu.RESOLUTION_SECONDS);
    } finally {
      Files.deleteIfExists(parquet);
    }
  }

  private Round runImport(List<Long> servers, String... options)
      throws IOException, InterruptedException {
    String launcher = cluster.sandbox().launcherScript().toString();
    List<String> command =
        new ArrayList<>(List.of(launcher, "import", file.toString(), "--table", TABLE));
    command.addAll(List.of(options));
    Path log = file.resolveSibling("import.log");
    long serversBefore = ProcessCpu.nanos(servers);
    long clientBefore = ProcessCpu.endedChildrenNanos();
    Process client =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    long peak = 0;
    while (!client.waitFor(20, TimeUnit.MILLISECONDS)) {
      peak = Math.max(peak, peakResidentBytes(client.pid()));
    }
    if (client.exitValue() != 0) {
      throw new IOException("The import of " + file + " has failed:\n" + Files.readString(log));
    }
    return new Round(
        (ProcessCpu.endedChildrenNanos() - clientBefore) / 1e9,
        (ProcessCpu.nanos(servers) - serversBefore) / 1e9,
        peak / 1e6);
  }

  private static long peakResidentBytes(long process) {
    try {
      return Files.readAllLines(Path.of("/proc/" + process + "/status")).stream()
          .filter(line -> line.startsWith("VmHWM:"))
          .mapToLong(line -> 1024 * Long.parseLong(line.replaceAll("\\D", "")))
          .sum();
    } catch (IOException e) {
      return 0; // The process has ended.
    }
  }
}
