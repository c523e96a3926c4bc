package io.nyala.sandbox.control;

import java.time.Duration;

/**
 * Receives a notification for each finished step while a sandbox starts. May be called by several
 * threads.
 */
public interface Progress {
  /**
   * Called when a step has succeeded.
   *
   * @param what description of the step
   * @param took duration of the step
   */
  void onStepDone(String what, Duration took);

  /** Ignores all steps. */
  Progress SILENT = (what, took) -> {};
}
