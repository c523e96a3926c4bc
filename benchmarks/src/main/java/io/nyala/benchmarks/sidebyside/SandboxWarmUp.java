package io.nyala.benchmarks.sidebyside;

import io.nyala.sandbox.control.Sandbox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
    Files.writeString(
        Files.createDirectories(sandbox.layout().root()).resolve("site.properties"),
        "nyala.coordinator.warmup.time=" + limit.toMillis());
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
