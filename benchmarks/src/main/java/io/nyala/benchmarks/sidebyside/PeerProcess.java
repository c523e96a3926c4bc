package io.nyala.benchmarks.sidebyside;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Starts a query engine or its JDBC client in a child process and sends statements to that process.
 * The child process must run a {@link io.nyala.benchmarks.peer.QueryLoop}. Not thread-safe.
 */
final class PeerProcess implements AutoCloseable {
  /** Extra time in which an engine can report its own timeout, and so stay usable. */
  private static final int GRACE_SECONDS = 30;

  private final int timeoutSeconds;
  private final Process process;
  private final BufferedWriter requests;
  private final BufferedReader answers;
  private final Path logFile;

  /**
   * Starts the process and waits until it accepts requests. The process's standard error goes to
   * the log file.
   */
  PeerProcess(List<String> command, BenchmarkSettings settings, Path logFile) throws IOException {
    this.timeoutSeconds = settings.queryTimeoutSeconds() + GRACE_SECONDS;
    this.logFile = logFile;
    Files.createDirectories(logFile.getParent());
    process =
        new ProcessBuilder(command)
            .directory(settings.directory().toFile())
            .redirectError(logFile.toFile())
            .start();
    requests = new BufferedWriter(new OutputStreamWriter(process.getOutputStream(), UTF_8));
    answers = new BufferedReader(new InputStreamReader(process.getInputStream(), UTF_8));
    if (!"ready".equals(answers.readLine())) {
      close();
      throw new IOException(
          "The engine's process (" + command.get(0) + ") did not start. See the log " + logFile);
    }
  }

  long pid() {
    return process.pid();
  }

  /**
   * Runs the SQL statement in {@code statementFile} and returns the number of result rows. Writes
   * the rows to {@code resultFile}, unless {@code resultFile} is null.
   */
  long run(Path statementFile, @Nullable Path resultFile) throws IOException {
    requests.write(
        resultFile == null ? statementFile.toString() : statementFile + "\t" + resultFile);
    requests.write('\n');
    requests.flush();
    String answer = readAnswer();
    if (answer == null) {
      throw new IOException("The engine's process ended unexpectedly. See the log " + logFile);
    }
    String[] parts = answer.split("\t", 2);
    if (!parts[0].equals("ok")) {
      throw new IOException(parts[1]);
    }
    return Long.parseLong(parts[1]);
  }

  /** Reads one line, or returns null if the process has ended. Kills a process that hangs. */
  private @Nullable String readAnswer() throws IOException {
    CompletableFuture<Void> watchdog =
        CompletableFuture.runAsync(
            () -> process.toHandle().destroyForcibly(),
            CompletableFuture.delayedExecutor(timeoutSeconds, TimeUnit.SECONDS));
    long begin = System.nanoTime();
    try {
      String answer = answers.readLine();
      if (answer == null && (System.nanoTime() - begin) / 1e9 > timeoutSeconds - 1) {
        throw new IOException("No answer within " + timeoutSeconds + " s; the process was killed");
      }
      return answer;
    } finally {
      watchdog.cancel(false);
    }
  }

  @Override
  public void close() throws IOException {
    if (!process.isAlive()) {
      return;
    }
    try {
      requests.close();
      if (!process.waitFor(10, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
