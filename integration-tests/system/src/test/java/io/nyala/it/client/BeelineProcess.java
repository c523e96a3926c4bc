package io.nyala.it.client;

import io.nyala.it.TestSandbox;
import io.nyala.sandbox.control.Sandbox;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** {@code bin/nyala beeline} as somebody at a terminal uses it, who types and reads. */
public final class BeelineProcess implements AutoCloseable {
  private static final long LIMIT_SECONDS = 300;
  private static final long LOOK_MILLIS = 50;

  private final Process process;
  private final Path output;
  private final Writer input;

  private BeelineProcess(Process process, Path output) {
    this.process = process;
    this.output = output;
    this.input = process.outputWriter(StandardCharsets.UTF_8);
  }

  public static BeelineProcess start(Path directory, String user, String... options)
      throws IOException {
    List<String> command = new ArrayList<>(TestSandbox.launcherCommand());
    command.addAll(
        List.of(
            "beeline",
            "--data-dir",
            TestSandbox.get().layout().root().toString(),
            "--principal",
            user));
    command.addAll(List.of(options));
    return start(directory, command, Map.of());
  }

  /** Starts Beeline as on a machine without a sandbox, with a ticket that the user already has. */
  static BeelineProcess startWithOwnTicket(Path directory, String user) throws IOException {
    Sandbox server = TestSandbox.get();
    List<String> command = new ArrayList<>(TestSandbox.launcherCommand());
    command.addAll(List.of("beeline", "-u", server.jdbcUrl("hive2", "default")));
    return start(
        directory,
        command,
        Map.of(
            "NYALA_DATA_DIR", directory.resolve("no-sandbox").toString(),
            "KRB5_CONFIG", server.layout().krb5Conf().toString(),
            "KRB5CCNAME", server.layout().ticketCache(user).toString()));
  }

  private static BeelineProcess start(
      Path directory, List<String> command, Map<String, String> environment) throws IOException {
    Path output = Files.createTempFile(directory, "beeline", ".out");
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putAll(environment);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("TERM", "dumb"); // which no pipe can do better than
    builder.environment().put("HOME", directory.toString()); // where Beeline keeps its history
    Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    return new BeelineProcess(process, output);
  }

  BeelineProcess type(String line) throws IOException {
    input.write(line + "\n");
    input.flush();
    return this;
  }

  /** Everything that it printed until now. */
  String output() throws IOException {
    return Files.readString(output);
  }

  /** Waits until the text was printed. */
  BeelineProcess await(String text) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
    while (!output().contains(text)) {
      if (System.nanoTime() > deadline || !process.isAlive()) {
        throw new AssertionError("Beeline did not print '" + text + "':\n" + output());
      }
      process.waitFor(LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }
    return this;
  }

  /** What Ctrl-C does. The launcher replaces itself, so that the process is Beeline's own. */
  BeelineProcess interrupt() throws IOException, InterruptedException {
    Process kill = new ProcessBuilder("kill", "-INT", Long.toString(process.pid())).start();
    if (kill.waitFor() != 0) {
      throw new IOException("kill failed");
    }
    return this;
  }

  /** Ends the input, waits for the end and returns all output. */
  public String finish() throws IOException, InterruptedException {
    input.close();
    if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
      throw new AssertionError("Beeline did not end:\n" + output());
    }
    return output();
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
