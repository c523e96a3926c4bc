package io.nyala.jdbc.protocol;

import java.sql.SQLWarning;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Collects the warnings of a JDBC statement. The warnings arrive with the server's replies, so this
 * class never calls the server. Thread-safe.
 */
public final class StatementWarnings {
  /** The SQLSTATE of a general warning: class 01, no subclass. */
  private static final String SQL_STATE = "01000";

  private final Set<String> messages = new LinkedHashSet<>(); // guarded by this
  private ServerSession.Operation operation; // guarded by this; null if none has started

  /** The number of warnings of {@link #operation} that were collected. Guarded by this. */
  private int collectedCount;

  /** Drops all warnings, and ignores further warnings of the current operation. */
  public synchronized void reset() {
    operation = null;
    messages.clear();
  }

  /** Collects the warnings of a new operation from now on. Earlier warnings are kept. */
  public synchronized void follow(ServerSession.Operation newOperation) {
    collect();
    operation = newOperation;
    collectedCount = 0;
  }

  /** Drops the warnings that have arrived so far. */
  public synchronized void clear() {
    collect();
    messages.clear();
  }

  /** Returns the first warning, to which the others are chained; null if there is none. */
  public synchronized SQLWarning chain() {
    collect();
    SQLWarning first = null;
    SQLWarning last = null;
    for (String message : messages) {
      SQLWarning warning = new SQLWarning(message, SQL_STATE);
      if (last == null) {
        first = warning;
      } else {
        last.setNextWarning(warning);
      }
      last = warning;
    }
    return first;
  }

  private void collect() {
    if (operation != null) {
      List<String> received = operation.warnings();
      messages.addAll(received.subList(collectedCount, received.size()));
      collectedCount = received.size();
    }
  }
}
