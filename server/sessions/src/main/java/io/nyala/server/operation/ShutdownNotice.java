package io.nyala.server.operation;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * At shutdown, fails the running statements that no other coordinator can continue. Their clients
 * get an error that explains the cause, instead of only a broken connection.
 */
public final class ShutdownNotice {
  /**
   * How long the shutdown waits so that clients can read the error. Hive's drivers poll
   * continuously, so they normally see the error much sooner.
   */
  public static final Duration DELIVERY_TIME = Duration.ofSeconds(1);

  private ShutdownNotice() {}

  /**
   * Stops the running statements of all client sessions that no other coordinator can take over. If
   * there are such statements, waits for {@code deliveryTime}, so that their clients can read the
   * error. Call this method before the ports are closed.
   */
  public static void failRunningStatements(OperationService operations, Duration deliveryTime)
      throws InterruptedException {
    List<Operation> ending =
        operations.unclosedOperations().stream()
            .filter(operation -> !operation.state().isTerminal())
            .filter(operation -> !operation.session().canBeTakenOver())
            .toList();
    if (ending.isEmpty()) {
      return;
    }
    NyalaException reason =
        new NyalaException(
            ErrorCode.SHUTTING_DOWN,
            "The coordinator is stopping, and no other coordinator can take over this session. A"
                + " takeover needs HTTP, or Nyala's JDBC driver with failover; a binary"
                + " connection of Hive's"
                + " driver cannot move. Connect again, and repeat the statement");
    try (OperationStopper stops = new OperationStopper()) {
      ending.forEach(operation -> stops.stop(operation, reason));
      TimeUnit.NANOSECONDS.sleep(deliveryTime.toNanos());
    }
  }
}
