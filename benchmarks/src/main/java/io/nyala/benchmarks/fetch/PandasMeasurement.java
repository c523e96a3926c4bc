package io.nyala.benchmarks.fetch;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.benchmarks.fetch.RowFetchMeasurement.Result;
import io.nyala.benchmarks.figures.FigureRow;
import io.nyala.benchmarks.figures.FigureTable;
import io.nyala.benchmarks.machine.ProcessCpu;
import io.nyala.benchmarks.machine.ProcessCpu.JvmThreadGroup;
import io.nyala.benchmarks.sidebyside.RoundLimit;
import io.nyala.sandbox.control.Sandbox;
import io.nyala.sandbox.control.SandboxPrincipals;
import io.nyala.sandbox.control.TicketCaches;
import io.nyala.spi.process.BundledFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Measures the CPU time in which a table reaches a pandas DataFrame, through Flight SQL and through
 * impyla. Each client is a Python process that connects anew for each fetch.
 *
 * @param duration the minimum CPU time of a round. Rounds are repeated until the JIT compilers of
 *     the servers are nearly idle or a limit is reached, and the last round counts
 */
record PandasMeasurement(Sandbox sandbox, List<Long> serverProcesses, Duration duration) {
  private static final RoundLimit ROUND_LIMIT = new RoundLimit(10, 20);
  private static final double SETTLED_JIT_SHARE = 0.15;

  /** The cost of a round, and the part of the servers' cost that the JIT compilers took. */
  private record Round(Result cost, double jitShare) {}

  private record ClientResult(Result cost, String digest, String versions) {}

  /** Returns the figures. Fails unless both clients get the same rows. */
  List<FigureRow> compare(Path flightPython, Path impylaPython)
      throws IOException, InterruptedException {
    Path ticket =
        TicketCaches.refresh(sandbox.layout(), sandbox.ports(), SandboxPrincipals.ADMINISTRATOR);
    Map<String, String> kerberos =
        Map.of(
            "KRB5_CONFIG", sandbox.layout().krb5Conf().toString(), "KRB5CCNAME", "FILE:" + ticket);
    Map<String, String> token =
        Map.of(
            "NYALA_TOKEN", requestToken(),
            "NYALA_CERTIFICATE", sandbox.layout().certificateFile().toString());
    ClientResult flight = measure(flightPython, "flight", "coordinator.flight", token);
    ClientResult impyla = measure(impylaPython, "impyla", "coordinator.thrift", kerberos);
    if (!flight.digest.equals(impyla.digest) || flight.cost.rows() != impyla.cost.rows()) {
      throw new IOException("Flight SQL and impyla returned different rows");
    }
    return List.of(
        FigureRow.of(FigureTable.SETUP, "Python", flight.versions + "; " + impyla.versions),
        flight.cost.toRow("pandas, Flight SQL with TLS"),
        impyla.cost.toRow("pandas, impyla without encryption"));
  }

  private String requestToken() throws IOException, InterruptedException {
    Process process =
        start(
            Map.of(),
            sandbox.launcherScript().toString(),
            "token",
            "--data-dir",
            sandbox.layout().root().toString(),
            "--principal",
            SandboxPrincipals.ADMINISTRATOR);
    String token = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    if (process.waitFor() != 0) {
      throw new IOException("nyala token failed");
    }
    return token;
  }

  private ClientResult measure(
      Path python, String client, String portName, Map<String, String> environment)
      throws IOException {
    String port = Integer.toString(sandbox.ports().get(portName));
    Process process =
        start(environment, python.toString(), "-c", script(), client, port, FetchRates.QUERY);
    try (Writer requests = process.outputWriter(UTF_8);
        BufferedReader answers = process.inputReader(UTF_8)) {
      Round round;
      int rounds = 0;
      long begin = System.nanoTime();
      do {
        round = measureRound(List.of(process.pid()), requests, answers);
        rounds++;
        System.err.printf(
            Locale.ROOT,
            "  %s, round %d: %.2f microseconds per row, %.0f %% of the servers' time in JIT compilers%n",
            client,
            rounds,
            1e6 / round.cost.rowsPerCpuSecond(),
            100 * round.jitShare);
      } while (rounds < 2
          || (round.jitShare > SETTLED_JIT_SHARE
              && ROUND_LIMIT.allowsAnother(rounds, System.nanoTime() - begin)));
      return new ClientResult(
          round.cost, ask("digest", requests, answers), ask("versions", requests, answers));
    } finally {
      process.destroy();
    }
  }

  private Round measureRound(List<Long> client, Writer requests, BufferedReader answers)
      throws IOException {
    long clientStart = ProcessCpu.nanos(client);
    long serverStart = ProcessCpu.nanos(serverProcesses);
    long jitStart = ProcessCpu.nanos(serverProcesses, JvmThreadGroup.JIT_COMPILER);
    long rows;
    long allRows = 0;
    long clientNanos;
    long serverNanos;
    do {
      rows = Long.parseLong(ask("fetch", requests, answers));
      allRows += rows;
      clientNanos = ProcessCpu.nanos(client) - clientStart;
      serverNanos = ProcessCpu.nanos(serverProcesses) - serverStart;
    } while (clientNanos + serverNanos < duration.toNanos());
    long jitNanos = ProcessCpu.nanos(serverProcesses, JvmThreadGroup.JIT_COMPILER) - jitStart;
    return new Round(
        new Result(
            rows, (double) clientNanos / (double) allRows, (double) serverNanos / (double) allRows),
        (double) jitNanos / (double) serverNanos);
  }

  private static String ask(String request, Writer requests, BufferedReader answers)
      throws IOException {
    requests.append(request).append('\n').flush();
    String answer = answers.readLine();
    if (answer == null) {
      throw new IOException("The Python client has ended; its error is printed above");
    }
    return answer;
  }

  private static Process start(Map<String, String> environment, String... command)
      throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectError(Redirect.INHERIT);
    builder.environment().putAll(environment);
    return builder.start();
  }

  private static String script() throws IOException {
    return BundledFiles.readText(PandasMeasurement.class, "pandas_client.py");
  }
}
