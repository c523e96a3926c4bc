package io.nyala.benchmarks.sidebyside;

import io.nyala.sandbox.control.Sandbox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Gives a sandbox the warm-up that coordinators and executors of a real cluster have by default.
 */
public final class SandboxWarmUp {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private SandboxWarmUp() {}

  /**
   * Sets the time limit of the coordinator's warm-up for the next start. Zero turns all warm-ups
   * off.
   */
  public static void configure(Sandbox sandbox, Duration limit) throws IOException {
    Path file = Files.createDirectories(sandbox.layout().root()).resolve("site.properties");
    String key = "nyala.coordinator.warmup.time";
    List<String> lines = new ArrayList<>(Files.exists(file) ? Files.readAllLines(file) : List.of());
    lines.removeIf(line -> line.startsWith(key));
    lines.add(key + "=" + limit.toMillis());
    Files.write(file, lines);
  }

  /** Waits until the log of a newly started executor reports the end of its warm-up. */
  public static void await(Sandbox sandbox, String executor)
      throws IOException, InterruptedException {
    Path file = sandbox.layout().logFile(executor, "log");
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (System.nanoTime() - deadline < 0) {
      String log = Files.readString(file);
      if (log.lastIndexOf("The warm-up ") > log.lastIndexOf("has started and accepts calls")) {
        return;
      }
      TimeUnit.MILLISECONDS.sleep(500);
    }
    throw new IOException("The warm-up of " + executor + " has not ended. See " + file);
  }
}
