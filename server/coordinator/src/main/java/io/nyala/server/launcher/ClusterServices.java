package io.nyala.server.launcher;

import static java.util.Objects.requireNonNull;

import io.nyala.engine.cluster.RegisteredCoordinator;
import io.nyala.engine.cluster.zookeeper.AclUpdate;
import io.nyala.engine.cluster.zookeeper.ProcessRegistration;
import io.nyala.engine.cluster.zookeeper.PublishedServer;
import io.nyala.engine.cluster.zookeeper.ZooKeeperConfig;
import io.nyala.engine.cluster.zookeeper.ZooKeeperCoordinators;
import io.nyala.security.SecurityKeys;
import io.nyala.security.audit.DrainAudit;
import io.nyala.server.cluster.ClusterQueries;
import io.nyala.server.cluster.ClusterStatus;
import io.nyala.server.cluster.StartCheck;
import io.nyala.server.history.SharedQueries;
import io.nyala.server.statement.RunningQueries;
import io.nyala.server.store.SharedStore;
import io.nyala.server.web.connect.ClusterAddresses.CoordinatorNames;
import io.nyala.server.web.route.ClusterRoutes.ClusterSources;
import io.nyala.spi.config.ClusterKeys;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.process.DaemonThreads;
import io.nyala.spi.process.Drain;
import io.nyala.spi.process.DrainLog;
import io.nyala.spi.process.DrainSocket;
import io.nyala.storage.CoordinatorStorage;
import io.nyala.storage.health.HdfsStateReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a coordinator a member of its cluster. This class checks that the coordinator is compatible
 * with the running processes, registers the coordinator in ZooKeeper, and removes its discovery
 * nodes when it drains. To drain is to refuse new work, finish the running work, and exit. A
 * discovery node is the ZooKeeper node through which JDBC drivers find the coordinator.
 *
 * <p>Call {@link #checkCompatibility}, {@link #register}, {@link #watchDiscoveryNode} and {@link
 * #acceptDrainRequests} in this order.
 */
final class ClusterServices implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterServices.class);
  private static final Duration MEMBER_LIST_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration KILL_REPLY_TIMEOUT = Duration.ofSeconds(5);

  /**
   * Extra time to wait for a dead coordinator's ZooKeeper session to expire. ZooKeeper may end a
   * session up to one tick (2 s by default) after the session timeout.
   */
  private static final Duration SESSION_EXPIRY_DELAY = Duration.ofSeconds(4);

  private final SiteConfiguration configuration;
  private final ExecutionServices execution;
  private final Drain drain;
  private final DrainAudit audit;

  /** The discovery nodes that this coordinator will publish, according to its configuration. */
  private final List<ServerDiscovery.DiscoveryNode> plannedDiscoveryNodes;

  private final RegisteredCoordinator self;
  private final Deque<AutoCloseable> openComponents = new ConcurrentLinkedDeque<>();
  private final List<PublishedServer> publishedDiscoveryNodes = new CopyOnWriteArrayList<>();
  private @Nullable ZooKeeperCoordinators coordinators;
  private @Nullable ProcessRegistration registration;

  ClusterServices(
      SiteConfiguration configuration,
      ExecutionServices execution,
      ServerDiscovery discovery,
      String name,
      Drain drain,
      DrainAudit audit) {
    this.configuration = configuration;
    this.execution = execution;
    this.drain = drain;
    this.audit = audit;
    this.plannedDiscoveryNodes = SharedSettings.plannedDiscoveryNodes(configuration, discovery);
    this.self =
        new RegisteredCoordinator(
            UUID.randomUUID().toString(),
            name,
            execution.processInfo(),
            SharedSettings.of(configuration, plannedDiscoveryNodes));
  }

  /**
   * Compares this coordinator's clock and settings with the cluster, and adds newly configured
   * Kerberos principals to the ACLs in ZooKeeper.
   *
   * @throws io.nyala.spi.error.NyalaException INVALID_CONFIGURATION if the coordinator must not
   *     start
   */
  void checkCompatibility() throws InterruptedException {
    execution
        .clockComparison()
        .clockSkewError(Duration.ofMillis(configuration.get(ClusterKeys.CLOCK_TOLERANCE)))
        .ifPresent(LOG::error);
    coordinators = closeOnShutdown(new ZooKeeperCoordinators(execution.zooKeeper()));
    coordinators.awaitLoaded(MEMBER_LIST_TIMEOUT);
    execution.membership().awaitLoaded(MEMBER_LIST_TIMEOUT);
    createStartCheck(configuration, self)
        .runWithRetries(
            this::coordinators,
            execution.membership()::allRegisteredExecutors,
            SESSION_EXPIRY_DELAY.plusMillis(configuration.get(ZooKeeperConfig.SESSION_TIMEOUT)));
    AclUpdate.addConfiguredPrincipals(
        execution.zooKeeper(),
        plannedDiscoveryNodes.stream().map(node -> "/" + node.namespace()).toList());
  }

  /** Returns the check that compares the settings of a coordinator with the running cluster. */
  static StartCheck createStartCheck(SiteConfiguration site, RegisteredCoordinator coordinator) {
    Set<String> accepted =
        Stream.of(site.get(ClusterKeys.ACCEPTED_SETTING_DIFFERENCES).split(",", -1))
            .map(String::strip)
            .collect(Collectors.toSet());
    return new StartCheck(coordinator, accepted, Path.of(site.get(SecurityKeys.WORK_DIR)));
  }

  private List<RegisteredCoordinator> coordinators() {
    return requireNonNull(coordinators).coordinators();
  }

  private Path workDirectory() {
    return Path.of(configuration.get(SecurityKeys.WORK_DIR));
  }

  CoordinatorNames coordinatorNames() {
    return new CoordinatorNames(
        self.name(), () -> coordinators().stream().map(RegisteredCoordinator::name).toList());
  }

  int coordinatorCount() {
    return coordinators().size();
  }

  /** Returns a view of the running queries of all coordinators, for KILL QUERY. */
  RunningQueries queriesOfCluster(RunningQueries local) {
    return closeOnShutdown(
        new ClusterQueries(
            local, execution.zooKeeper(), self.id(), this::coordinators, KILL_REPLY_TIMEOUT));
  }

  /**
   * Returns the store through which coordinators share their running queries for the query history.
   */
  SharedQueries sharedQueries(SharedStore store) {
    return new SharedQueries(
        store,
        self.id(),
        () -> coordinators().stream().map(RegisteredCoordinator::id).collect(Collectors.toSet()));
  }

  /**
   * Registers this coordinator in ZooKeeper. The Thrift port must be bound first. The coordinator's
   * name consists of its host and that port, so binding the port proves that no other process uses
   * the name.
   */
  void register(Duration timeout) {
    registration =
        closeOnShutdown(ProcessRegistration.register(execution.zooKeeper(), self, timeout));
  }

  /**
   * Watches a published discovery node. If another process or an administrator removes the node,
   * the coordinator drains.
   */
  void watchDiscoveryNode(PublishedServer server) {
    publishedDiscoveryNodes.add(server);
    server.runOnExternalRemoval(
        () -> {
          if (!drain.isDraining()) {
            LOG.warn(
                "The discovery node of this coordinator was removed, so the coordinator drains"
                    + " and stops");
            audit.recordDeregistration();
            drain.request(drainTimeout(), true, new DrainLog(LOG::info));
          }
        });
  }

  private Duration drainTimeout() {
    return Duration.ofMillis(configuration.get(ClusterKeys.DRAIN_TIMEOUT));
  }

  void acceptDrainRequests() {
    try {
      closeOnShutdown(
          DrainSocket.open(
              workDirectory(),
              new DrainSocket.TargetProcess(
                  "coordinator", drain, drainTimeout(), audit, LOG::info)));
    } catch (IOException e) {
      LOG.error(
          "Cannot create a socket in nyala.work.dir, so the command 'nyala drain' cannot reach"
              + " this process",
          e);
    }
  }

  /**
   * Removes the ZooKeeper nodes through which clients find this coordinator, and tells the other
   * processes that this coordinator is draining. Does not block.
   */
  void withdrawFromDiscovery() {
    requireNonNull(registration).markDraining();
    DaemonThreads.create(this::removeDiscoveryNodes, "nyala-withdraw").start();
  }

  private void removeDiscoveryNodes() {
    for (PublishedServer server : List.copyOf(publishedDiscoveryNodes)) {
      closeQuietly(server);
      publishedDiscoveryNodes.remove(server);
    }
  }

  /**
   * Returns the number of discovery nodes that this coordinator has published and has not yet tried
   * to remove.
   */
  int publishedNodeCount() {
    return publishedDiscoveryNodes.size();
  }

  /**
   * Returns the data sources for the cluster overview page of the web interface: the coordinators,
   * the executors and their usage, and the state of HDFS.
   */
  ClusterSources sourcesForOverview(CoordinatorStorage storage) {
    HdfsStateReader hdfs = closeOnShutdown(new HdfsStateReader(storage.hdfs()));
    return new ClusterSources(
        self,
        this::coordinators,
        execution.membership()::allRegisteredExecutors,
        execution.coordinator()::requestUsage,
        hdfs::read);
  }

  /** Returns the fields of the status JSON that describe the processes of the cluster. */
  Map<String, Object> status() {
    return ClusterStatus.of(
        drain.isDraining() ? self.draining() : self,
        coordinators(),
        execution.membership().allRegisteredExecutors());
  }

  private <T extends AutoCloseable> T closeOnShutdown(T component) {
    openComponents.push(component);
    return component;
  }

  static void closeQuietly(AutoCloseable component) {
    try {
      component.close();
    } catch (Exception e) {
      LOG.warn("{} did not close cleanly", component.getClass().getSimpleName(), e);
    }
  }

  @Override
  public void close() {
    while (!openComponents.isEmpty()) {
      closeQuietly(openComponents.pop());
    }
  }
}
