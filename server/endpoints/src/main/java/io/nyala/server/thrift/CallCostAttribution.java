package io.nyala.server.thrift;

import io.nyala.server.cost.CoordinatorCosts.ClientCallCost;
import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationService;
import io.nyala.server.session.Session;
import io.nyala.server.workload.pool.StatementKind;
import io.nyala.spi.cost.CostMeter;

/**
 * Decides which user and resource pool are charged for the resources that a client's current call
 * uses. A call about an operation is charged to the operation's pool. Any other call is charged to
 * the pool of its session.
 *
 * <p>Serves one call at a time. Successive calls may use different threads.
 */
final class CallCostAttribution {
  private final OperationService operations;
  private volatile ClientCallCost currentCall;

  CallCostAttribution(OperationService operations) {
    this.operations = operations;
    this.currentCall = operations.costs().startMeasuringClientCall();
  }

  /**
   * Returns a new meter for the resources of the current call. Called when a call begins, and again
   * when it continues after a wait.
   */
  CostMeter beginMeasuring() {
    currentCall = operations.costs().startMeasuringClientCall();
    return currentCall.meter();
  }

  CostMeter currentMeter() {
    return currentCall.meter();
  }

  /** Charges the current call to the session's user and resource pool. */
  void chargeCallTo(Session session) {
    currentCall.chargeTo(() -> poolOf(session), session.identity().user());
  }

  /** Charges the current call to the operation's user and resource pool. */
  void chargeCallTo(Operation operation) {
    operation.payFor(currentCall);
  }

  private String poolOf(Session session) {
    return operations
        .scheduler()
        .pools()
        .select(session.poolRequest(session.settings()), StatementKind.OTHER)
        .name();
  }
}
