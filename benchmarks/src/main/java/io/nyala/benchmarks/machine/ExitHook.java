package io.nyala.benchmarks.machine;

import java.io.IOException;
import java.util.concurrent.locks.LockSupport;

/** Stops a benchmark's servers if the user ends the command with Ctrl-C or SIGTERM. */
public final class ExitHook {
  /** Stops servers while another thread may still use them. */
  public interface StopAction {
    void run() throws IOException, InterruptedException;
  }

  private final Thread thread;

  public ExitHook(StopAction stop) {
    thread = new Thread(() -> runAndReportFailure(stop), "stop-servers");
  }

  /** Activates the hook. Call this method once, before the servers start. */
  public void register() {
    Runtime.getRuntime().addShutdownHook(thread);
  }

  /**
   * Deactivates the hook. If the JVM is already exiting, this method never returns. The caller
   * would otherwise replace a complete report with the failures of the interrupted run.
   */
  public void remove() {
    try {
      Runtime.getRuntime().removeShutdownHook(thread);
    } catch (IllegalStateException isExiting) {
      while (true) {
        LockSupport.park();
      }
    }
  }

  private static void runAndReportFailure(StopAction stop) {
    try {
      stop.run();
    } catch (IOException e) {
      System.err.println("Cannot stop the benchmark's servers: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
