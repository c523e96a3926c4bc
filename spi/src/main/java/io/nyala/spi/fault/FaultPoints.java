package io.nyala.spi.fault;

import io.nyala.spi.session.CancellationToken;

/**
 * Named places in the code where tests inject failures, hangs and delays. Production runs with
 * {@link #NONE}, whose calls the JIT compiler removes. A daemon injects faults only if its site
 * file configures them, see {@link FaultConfig}.
 */
@FunctionalInterface
public interface FaultPoints {
  FaultPoints NONE = name -> {};

  /** Marks that execution has reached the point. May throw, or block until the test releases it. */
  void reach(String name);

  /**
   * Marks that execution has reached the point on behalf of a query. If the injected fault blocks,
   * cancelling the query ends the wait.
   */
  default void reach(String name, CancellationToken cancellation) {
    reach(name);
  }
}
