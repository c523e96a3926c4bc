package io.nyala.server.workload.pool;

import java.util.Locale;

/** What happens when a query reaches a limit of its resource pool. */
public enum LimitAction {
  /** The query continues, and its client gets a warning. */
  WARN,
  /** The query waits in the pool's queue. */
  WAIT,
  /** The query writes rows to disk. It fails if its operators cannot spill. */
  SPILL,
  /** The query fails before it starts on the executors. */
  REFUSE,
  /** The running query is stopped and fails. */
  CANCEL;

  /** Returns the name of the action in a pool definition. */
  public String jsonName() {
    return name().toLowerCase(Locale.ROOT);
  }
}
