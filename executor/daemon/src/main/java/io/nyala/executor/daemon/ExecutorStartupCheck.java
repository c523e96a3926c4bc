package io.nyala.executor.daemon;

import io.nyala.engine.cluster.ProcessInfo;
import io.nyala.engine.cluster.RegisteredCoordinator;
import io.nyala.engine.cluster.zookeeper.ClockComparison;
import io.nyala.engine.cluster.zookeeper.ZooKeeperConnection;
import io.nyala.engine.cluster.zookeeper.ZooKeeperCoordinators;
import io.nyala.engine.task.TaskProtocol;
import io.nyala.security.KeyFingerprint;
import io.nyala.security.SecurityKeys;
import io.nyala.transport.rpc.RpcOptions;
import java.time.Duration;
import java.time.InstantSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a starting executor: compares its clock with ZooKeeper's clock, and compares its protocol
 * version and decision key with those of the registered coordinators. The decision key is the
 * shared secret with which coordinators sign access decisions, the authorizations that executors
 * check before they access data.
 *
 * <p>A mismatch is logged but does not prevent the start, because executors are restarted before
 * coordinators during an upgrade or a key change.
 */
final class ExecutorStartupCheck {
  private static final Logger LOG = LoggerFactory.getLogger(ExecutorStartupCheck.class);
  private static final Duration ZOOKEEPER_TIMEOUT = Duration.ofSeconds(5);

  private ExecutorStartupCheck() {}

  /**
   * Runs the check, and returns the information that the executor will publish about itself in
   * ZooKeeper.
   */
  static ProcessInfo run(ExecutorConfig config, ZooKeeperConnection zooKeeper) {
    ClockComparison clock = ClockComparison.measure(zooKeeper, InstantSource.system());
    clock.clockSkewError(config.lifecycle().clockTolerance()).ifPresent(LOG::error);
    ProcessInfo info =
        ProcessInfo.ofThisProcess(
            TaskProtocol.formats(RpcOptions.PROTOCOL_VERSION),
            KeyFingerprint.of(
                SecurityKeys.DECISION_KEY_FILE, config.credentials().decisionKeyFile()),
            clock.offsetMillis());
    try (ZooKeeperCoordinators registry = new ZooKeeperCoordinators(zooKeeper)) {
      registry.awaitLoaded(ZOOKEEPER_TIMEOUT);
      for (RegisteredCoordinator coordinator : registry.coordinators()) {
        info.incompatibilityWith(
                coordinator.info(), "this executor", "coordinator " + coordinator.name())
            .ifPresent(
                conflict ->
                    LOG.error(
                        "This executor gets no work from a coordinator, because {}. Use the same"
                            + " version and decision key on the executor and the coordinator,"
                            + " unless you are upgrading the cluster or changing its key.",
                        conflict));
      }
    }
    return info;
  }
}
