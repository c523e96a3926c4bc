package io.nyala.it.cluster.campaign;

import static io.nyala.it.cluster.load.ClusterConnections.rows;
import static io.nyala.sandbox.control.SandboxPrincipals.ADMINISTRATOR;

import io.nyala.it.cluster.DaemonKind;
import io.nyala.it.cluster.NamespaceCluster;
import io.nyala.it.cluster.PlacedDaemon;
import io.nyala.it.cluster.load.ClusterConnections;
import io.nyala.it.cluster.load.Violation;
import io.nyala.it.cluster.load.Violation.Promise;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;

/**
 * Finds what statements and sessions have left behind in the metastore, HDFS, ZooKeeper, the
 * coordinators and the local disks.
 */
final class Leftovers {
  private static final String SERVICE_DIRECTORY = "/user/nyala/.nyala";
  private static final String RECORDS = "/nyala/coordinators/takeover";

  /**
   * Files that stay by design: the copies of ZooKeeper's records, the audit, the query history, the
   * cost ledger, the notes on failed commits (two days), the marks of sessions that were taken over
   * (one day), and the records of ended writes (ten minutes).
   */
  private static final Pattern KEPT_FILES =
      Pattern.compile(
          "/history/day=[-0-9]+/[^/]+[.](queries|operators|profiles|index)$|/costs/[-0-9]+_[^/]+[.]json$|"
              + "/commits/zookeeper/|/audit/|/outcomes/|/discarded/|/sessions/[^/]*[.]taken[.]|[.]finished$");

  /**
   * The queries of a coordinator share a read-only transaction for a minute, and it ends at the
   * next heartbeat.
   */
  private static final Duration SHARED_TRANSACTION_LIFE = Duration.ofMinutes(2);

  private final NamespaceCluster cluster;
  private final ClusterConnections connections;
  private final FileSystem hdfs;

  Leftovers(NamespaceCluster cluster, ClusterConnections connections)
      throws IOException, InterruptedException {
    this.cluster = cluster;
    this.connections = connections;
    this.hdfs = cluster.hdfsAsSuperuser();
  }

  /** Returns what is left at this time. No user may have a session open. */
  List<Violation> find() throws IOException, InterruptedException, SQLException {
    List<Violation> found = new ArrayList<>();
    for (PlacedDaemon coordinator : connections.coordinators()) {
      try (Connection connection = connections.to(List.of(coordinator), ADMINISTRATOR)) {
        List<String> sessions = rows(connection, "SELECT * FROM sys.sessions");
        if (sessions.size() != 1) {
          found.add(
              new Violation(
                  Promise.NO_SESSIONS_LEFT,
                  coordinator.name()
                      + " has these sessions, of which one belongs to the check: "
                      + sessions));
        }
        if (coordinator.equals(connections.coordinators().get(0))) {
          add(found, Promise.NO_LOCKS_LEFT, rows(connection, "SHOW LOCKS").stream());
        }
      }
    }
    add(
        found,
        Promise.NO_STAGING_FILES_LEFT,
        hdfsFiles("/warehouse").filter(file -> file.contains("/.nyala-")));
    add(
        found,
        Promise.NO_STAGING_FILES_LEFT,
        hdfsFiles(SERVICE_DIRECTORY).filter(file -> !KEPT_FILES.matcher(file).find()));
    for (Path directory : spillDirectories()) {
      if (Files.exists(directory)) {
        try (Stream<Path> files = Files.walk(directory)) {
          add(
              found,
              Promise.NO_SPILL_FILES_LEFT,
              files
                  .filter(file -> file.toFile().length() > 0 && Files.isRegularFile(file))
                  .map(Path::toString));
        }
      }
    }
    add(found, Promise.NO_TRANSACTIONS_LEFT, openTransactions());
    add(found, Promise.NO_RECORDS_LEFT, records());
    return found;
  }

  private static void add(List<Violation> found, Promise promise, Stream<String> leftovers) {
    leftovers.forEach(leftover -> found.add(new Violation(promise, leftover)));
  }

  /**
   * Returns the open transactions, except those that the queries of a running coordinator still
   * share.
   */
  private Stream<String> openTransactions() throws IOException, InterruptedException {
    StringBuilder sql = new StringBuilder("SELECT * FROM \"TXNS\" WHERE \"TXN_STATE\" = 'o'");
    for (PlacedDaemon coordinator : connections.coordinators()) {
      Instant started =
          cluster.process(coordinator).handle().orElseThrow().info().startInstant().orElseThrow();
      long sharedSince =
          Math.max(
              started.toEpochMilli(), Instant.now().minus(SHARED_TRANSACTION_LIFE).toEpochMilli());
      // The type 2 is Hive's TxnType.READ_ONLY.
      sql.append(
          " AND NOT (\"TXN_TYPE\" = 2 AND \"TXN_HOST\" LIKE '%s:%%' AND \"TXN_STARTED\" > %d)"
              .formatted(coordinator.host(), sharedSince));
    }
    return cluster.gateway().executeSql(sql.toString()).lines();
  }

  private Stream<String> hdfsFiles(String directory) throws IOException {
    List<String> files = new ArrayList<>();
    try {
      for (FileStatus entry : hdfs.listStatus(new org.apache.hadoop.fs.Path(directory))) {
        String path = entry.getPath().toUri().getPath();
        (entry.isDirectory() ? hdfsFiles(path) : Stream.of(path)).forEach(files::add);
      }
    } catch (FileNotFoundException e) {
      // A coordinator has just removed the directory.
    }
    return files.stream();
  }

  /**
   * Returns the directories in which executors spill rows, and in which coordinators keep unfetched
   * rows.
   */
  private List<Path> spillDirectories() {
    List<Path> directories = new ArrayList<>();
    Map.of(DaemonKind.EXECUTOR, "spill", DaemonKind.COORDINATOR, "results")
        .forEach(
            (kind, name) ->
                cluster
                    .topology()
                    .daemonsOf(kind)
                    .forEach(
                        daemon ->
                            directories.add(
                                cluster
                                    .hosts()
                                    .disk(daemon.host())
                                    .resolve(daemon.name())
                                    .resolve(name))));
    return directories;
  }

  /**
   * Returns the records of sessions and statements in ZooKeeper. Empty directories that group the
   * records may stay. The records lie below {@link #RECORDS}.
   */
  private Stream<String> records() throws IOException, InterruptedException {
    List<String> nodes = cluster.askZooKeeper("ls -R " + RECORDS);
    if (!nodes.contains(RECORDS)) {
      throw new IOException("ZooKeeper's client cannot list " + RECORDS + ": " + nodes);
    }
    return nodes.stream().filter(node -> node.matches(RECORDS + "/(changes|[^/]+/[^/]+)/.+"));
  }

  /** Plants one leftover of each kind, and returns what {@link #find} then reports. */
  List<Violation> plantAndFind() throws IOException, InterruptedException, SQLException {
    cluster
        .gateway()
        .executeSql(
            """
        INSERT INTO "TXNS" ("TXN_STATE", "TXN_STARTED", "TXN_LAST_HEARTBEAT", "TXN_USER", "TXN_HOST", "TXN_TYPE")
          VALUES ('o', %1$d, %1$d, 'planted', 'nowhere', 0);
        INSERT INTO "HIVE_LOCKS" ("HL_LOCK_EXT_ID", "HL_LOCK_INT_ID", "HL_TXNID", "HL_DB", "HL_LOCK_STATE", "HL_LOCK_TYPE", "HL_LAST_HEARTBEAT", "HL_USER", "HL_HOST")
          VALUES (%1$d, 1, 0, 'default', 'a', 'r', %1$d, 'planted', 'nowhere');
        """
                .formatted(System.currentTimeMillis()));
    hdfs.create(new org.apache.hadoop.fs.Path("/warehouse/external/planted/.nyala-staging/file"))
        .close();
    Files.writeString(
        Files.createDirectories(spillDirectories().get(0)).resolve("planted"), "rows");
    // A session that can be taken over has a record in ZooKeeper.
    try (Connection forgotten = connections.toAny(ADMINISTRATOR)) {
      rows(forgotten, "SET nyala.query.batch.size=100");
      return find();
    }
  }
}
