package io.nyala.benchmarks.csv;

import io.nyala.benchmarks.machine.ProcessCpu;
import io.nyala.sandbox.control.Installation;
import io.nyala.sandbox.control.Sandbox;
import io.nyala.sandbox.control.SandboxLayout;
import io.nyala.sandbox.control.SandboxOptions;
import io.nyala.sandbox.control.SandboxPrincipals;
import io.nyala.sandbox.control.data.KerberosUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs {@code bin/nyala import} on generated CSV files, as a user does, and compares its CPU time
 * with that of DuckDB's conversion of the same files to Parquet.
 */
@Command(
    name = "benchmarks/import",
    mixinStandardHelpOptions = true,
    description = "Measures the CPU time and the memory of importing CSV files, beside DuckDB.")
public final class ImportCost implements Callable<Integer> {
  private static final String TABLE = "default.import_cost";

  /** The CPU seconds of one round, and the client's peak of resident memory. */
  private record Round(double duckDb, double client, double server, double megabytes) {}

  @Option(
      names = "--files",
      split = ",",
      defaultValue = "orders,quoted,german,gzip,numbers,events",
      description = "Kinds of files (default: ${DEFAULT-VALUE}).")
  private List<SampleCsv> kinds = List.of();

  @Option(
      names = "--sizes",
      split = ",",
      defaultValue = "100,400",
      description = "Sizes of the files in MB (default: ${DEFAULT-VALUE}).")
  private List<Integer> sizes = List.of();

  @Option(
      names = "--rounds",
      defaultValue = "3",
      description = "Runs of each file, whose medians are shown (default: ${DEFAULT-VALUE}).")
  private int roundCount;

  @Option(
      names = "--sandbox",
      paramLabel = "<directory>",
      description =
          "Directory of a running sandbox. The files are then imported into the table "
              + TABLE
              + ", which is dropped again. Without this option, the imports are dry runs.")
  private @Nullable Path sandboxDirectory;

  @Option(
      names = "--dir",
      defaultValue = "${sys:user.home}/.nyala/benchmarks/import",
      description = "Work directory (default: ${DEFAULT-VALUE}).")
  private Path directory = Path.of("");

  private ImportCost() {}

  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new ImportCost())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    Files.createDirectories(directory);
    Sandbox sandbox =
        sandboxDirectory == null
            ? null
            : new Sandbox(new SandboxLayout(sandboxDirectory), Installation.current());
    System.out.println(
        "| file | MB | DuckDB s | client s | ratio | client MB | server s | ratio with server |");
    System.out.println("|---|---:|---:|---:|---:|---:|---:|---:|");
    for (SampleCsv kind : kinds) {
      for (int size : sizes) {
        Path file = kind.generate(directory, size);
        List<Round> rounds = new ArrayList<>();
        do {
          rounds.add(measure(kind, file, sandbox));
        } while (rounds.size() < roundCount);
        print(kind, size, rounds);
      }
    }
    return 0;
  }

  private void print(SampleCsv kind, int size, List<Round> rounds) {
    double duckDb = median(rounds, Round::duckDb);
    double client = median(rounds, Round::client);
    double server = median(rounds, Round::server);
    System.out.printf(
        Locale.ROOT,
        "| %s | %d | %.2f | %.2f | %.1f | %.0f | %s |%n",
        kind.label(),
        size,
        duckDb,
        client,
        client / duckDb,
        median(rounds, Round::megabytes),
        sandboxDirectory == null
            ? "|"
            : String.format(Locale.ROOT, "%.2f | %.1f", server, (client + server) / duckDb));
  }

  private static double median(List<Round> rounds, ToDoubleFunction<Round> figure) {
    return rounds.stream().mapToDouble(figure).sorted().toArray()[rounds.size() / 2];
  }

  private Round measure(SampleCsv kind, Path file, @Nullable Sandbox sandbox) throws Exception {
    double duckDb = convertWithDuckDb(kind, file);
    long serverBefore = serverNanos(sandbox);
    long clientBefore = ProcessCpu.endedChildrenNanos();
    long peakBytes = runImport(file);
    Round round =
        new Round(
            duckDb,
            (ProcessCpu.endedChildrenNanos() - clientBefore) / 1e9,
            (serverNanos(sandbox) - serverBefore) / 1e9,
            peakBytes / 1e6);
    if (sandbox != null) {
      try (Connection connection =
              KerberosUser.login(sandbox, SandboxPrincipals.ADMINISTRATOR).connect("default");
          Statement statement = connection.createStatement()) {
        statement.execute("DROP TABLE " + TABLE + " PURGE");
      }
    }
    return round;
  }

  /** Returns the CPU seconds of the statement alone, without those of loading DuckDB. */
  private double convertWithDuckDb(SampleCsv kind, Path file) throws IOException, SQLException {
    Path parquet = directory.resolve("duckdb.parquet");
    List<Long> self = List.of(ProcessHandle.current().pid());
    try (Connection connection = DriverManager.getConnection("jdbc:duckdb:");
        Statement statement = connection.createStatement()) {
      long before = ProcessCpu.nanos(self);
      statement.execute(
          "COPY (FROM read_csv(%s%s)) TO %s"
              .formatted(literal(file), kind.duckDbOptions(), literal(parquet)));
      return (ProcessCpu.nanos(self) - before) / 1e9;
    } finally {
      Files.deleteIfExists(parquet);
    }
  }

  private static String literal(Path file) {
    return "'" + file.toString().replace("'", "''") + "'";
  }

  private static long serverNanos(@Nullable Sandbox sandbox) throws IOException {
    return sandbox == null
        ? 0
        : ProcessCpu.nanos(
            SandboxOptions.DEFAULT_SERVICES.stream()
                .flatMap(name -> sandbox.process(name).handle().stream())
                .map(ProcessHandle::pid)
                .toList());
  }

  /** Runs the import, and returns its peak of resident memory in bytes. */
  private long runImport(Path file) throws IOException, InterruptedException {
    Path launcher = Path.of(System.getProperty("nyala.home"), "bin", "nyala");
    List<String> command =
        new ArrayList<>(List.of(launcher.toString(), "import", file.toString(), "--table", TABLE));
    command.addAll(
        sandboxDirectory == null
            ? List.of("--dry-run")
            : List.of(
                "--data-dir",
                sandboxDirectory.toString(),
                "--principal",
                SandboxPrincipals.ADMINISTRATOR));
    Path log = directory.resolve("import.log");
    Process client =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    long peak = 0;
    while (!client.waitFor(20, TimeUnit.MILLISECONDS)) {
      peak = Math.max(peak, peakResidentBytes(client.pid()));
    }
    if (client.exitValue() != 0) {
      throw new IOException("The import of " + file + " has failed:\n" + Files.readString(log));
    }
    return peak;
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
