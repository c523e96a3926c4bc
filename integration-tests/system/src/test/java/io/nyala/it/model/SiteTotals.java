package io.nyala.it.model;

import java.util.Map;
import java.util.TreeMap;

/** Counts the statements that passed all checks, and where the time went. Thread-safe. */
public final class SiteTotals {
  private final Map<String, Long> successes = new TreeMap<>();
  private final Map<String, Long> errors = new TreeMap<>();
  private final Map<String, Long> millis = new TreeMap<>();

  public synchronized void addStatement(String action, boolean isSuccess) {
    (isSuccess ? successes : errors).merge(action, 1L, Long::sum);
  }

  /** Adds the time since {@code startNanos} to a phase, and returns the current time. */
  public synchronized long addTime(String phase, long startNanos) {
    long now = System.nanoTime();
    millis.merge(phase, (now - startNanos) / 1_000_000, Long::sum);
    return now;
  }

  @Override
  public synchronized String toString() {
    return "successes " + successes + "\njustified errors " + errors + "\nmilliseconds " + millis;
  }
}
