package io.nyala.server.history;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.engine.cluster.StoreUnavailableException;
import io.nyala.security.audit.StatementRecording;
import io.nyala.server.history.SharedQueries.Report;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the statements of this coordinator from memory to the places where other coordinators can
 * read them. Unfinished statements go into this coordinator's <em>report</em>, a record in
 * ZooKeeper. Ended statements go into the history files. All methods block. Thread-safe.
 *
 * <p>A statement is removed from memory and from the report only after the files hold it. A reader
 * therefore misses no statement if it reads memory and the reports first, and the files last.
 */
final class HistoryStorage {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryStorage.class);

  /** How long the reports of other coordinators are reused for searches. */
  private static final long REPORT_REUSE_MILLIS = 1_000;

  /** An ended statement is added to the report if it is still not in HDFS after this time. */
  private static final long REPORT_UNWRITTEN_AFTER_MILLIS = 5_000;

  /**
   * A coordinator counts as dead once it has not been registered in ZooKeeper for this long. After
   * a shorter absence, the coordinator might merely be paused.
   */
  static final Duration LOSS_CONFIRMATION_TIME = Duration.ofMinutes(5);

  private final QueryRecorder recorder;
  private final SharedQueries sharedQueries;
  private final HistoryConfig config;
  private final HistoryReader reader;
  private final Clock clock;

  /**
   * A version counter for the directory listings that {@link HistoryReader} caches. Increasing the
   * counter invalidates those listings.
   */
  private final AtomicLong generation = new AtomicLong();

  @GuardedBy("writer")
  private final HistoryWriter writer;

  /**
   * The coordinators whose report still exists although they are no longer registered in ZooKeeper.
   * Maps each coordinator's id to the time when its absence was first noticed.
   */
  @GuardedBy("writer")
  private final Map<String, Long> missingSinceMillisByCoordinator = new HashMap<>();

  @GuardedBy("writer")
  private boolean isClosed;

  private final Object reportLock = new Object();

  /** The reports of the other coordinators; empty if ZooKeeper could not be read. */
  @GuardedBy("reportLock")
  private Optional<List<Report>> reports = Optional.empty();

  @GuardedBy("reportLock")
  private long reportsReadAtMillis = -REPORT_REUSE_MILLIS;

  /** The keys of the statements in this coordinator's report. */
  private volatile Set<String> reportedKeys = Set.of();

  @SuppressWarnings("GuardedBy") // flushedQueriesOf is thread-safe
  HistoryStorage(
      QueryRecorder recorder,
      QueryHistory.Stores stores,
      StatementRecording recording,
      Clock clock) {
    this.recorder = recorder;
    this.sharedQueries = stores.shared();
    this.config = stores.config();
    this.clock = clock;
    this.writer = new HistoryWriter(stores, recording, clock);
    this.reader = new HistoryReader(stores.directory(), writer::flushedQueriesOf, clock);
  }

  HistoryReader reader() {
    return reader;
  }

  /** Writes the ended statements to the history files. */
  void writeEndedStatements() throws IOException {
    synchronized (writer) {
      if (isClosed) {
        return;
      }
      List<InMemoryQuery> batch = recorder.ended();
      writer.append(batch);
      if (!batch.isEmpty()) {
        generation.incrementAndGet();
        recorder.removeWritten(batch);
      }
    }
    long dropped = recorder.takeDroppedCount();
    if (dropped > 0) {
      LOG.warn("{} statements are missing from the query history, because HDFS was slow", dropped);
    }
  }

  /**
   * Updates this coordinator's report. Leaves out the quick statements that began and ended between
   * two reports, because these statements are about to be written to the files.
   */
  void publishReport() throws IOException {
    long now = clock.millis();
    Set<String> previousKeys = reportedKeys;
    List<QueryRecord> queries =
        recorder.allStatements().stream()
            .map(InMemoryQuery::toRecord)
            .filter(
                query ->
                    !query.state().isEnded()
                        || previousKeys.contains(query.key())
                        || now - query.endedAtMillis() > REPORT_UNWRITTEN_AFTER_MILLIS)
            .sorted(
                Comparator.comparing((QueryRecord query) -> query.state().isEnded())
                    .thenComparingLong(QueryRecord::startedAtMillis))
            .toList();
    reportedKeys = queries.stream().map(QueryRecord::key).collect(Collectors.toSet());
    sharedQueries.publish(queries, now);
  }

  /**
   * Returns the statements of all coordinators.
   *
   * @param isExact false if the state of other coordinators may be up to a second old
   */
  HistorySnapshot snapshot(boolean isExact) {
    List<InMemoryQuery> statements = recorder.allStatements();
    Optional<List<Report>> others = readReports(isExact);
    for (Report report : others.orElse(List.of())) {
      report.queries().forEach(query -> statements.add(InMemoryQuery.withoutProfile(query)));
    }
    return HistorySnapshot.of(
        statements, others.isPresent(), reader, generation.get(), isExact, clock.millis());
  }

  private Optional<List<Report>> readReports(boolean isExact) {
    synchronized (reportLock) {
      if (isExact || Math.abs(clock.millis() - reportsReadAtMillis) >= REPORT_REUSE_MILLIS) {
        try {
          reports = Optional.of(sharedQueries.readOtherCoordinatorsReports());
        } catch (IOException | StoreUnavailableException | NyalaException e) {
          LOG.debug("Cannot read the statements of the other coordinators", e);
          reports = Optional.empty();
        }
        reportsReadAtMillis = clock.millis();
        generation.incrementAndGet();
      }
      return reports;
    }
  }

  /**
   * Moves the reports of dead coordinators into the files, and deletes old files. Does nothing
   * unless this coordinator is the one that maintains the history.
   */
  void runMaintenanceIfLeader() throws IOException {
    if (sharedQueries.isLeader()) {
      HistoryRetention.deleteOldAndCloseAbandoned(reader.directory(), config, clock.millis());
      storeLostStatements(sharedQueries.readOtherCoordinatorsReports());
    }
  }

  private void storeLostStatements(List<Report> allReports) throws IOException {
    long now = clock.millis();
    List<Report> dead = allReports.stream().filter(report -> !report.isAlive()).toList();
    synchronized (writer) {
      missingSinceMillisByCoordinator
          .keySet()
          .retainAll(dead.stream().map(Report::coordinatorId).toList());
      for (Report report : dead) {
        long since =
            missingSinceMillisByCoordinator.computeIfAbsent(report.coordinatorId(), id -> now);
        if (now - since >= LOSS_CONFIRMATION_TIME.toMillis()) {
          List<InMemoryQuery> lost = new ArrayList<>();
          report.queries().forEach(query -> lost.add(InMemoryQuery.withoutProfile(query)));
          HistorySnapshot snapshot =
              HistorySnapshot.of(lost, true, reader, generation.incrementAndGet(), true, now);
          snapshot.requireReadable();
          // Write this coordinator's ended statements first. If their last write has failed, the
          // writer expects that batch to be repeated.
          writeEndedStatements();
          writer.append(snapshot.unstoredStatements());
          generation.incrementAndGet();
          sharedQueries.remove(report.coordinatorId());
        }
      }
    }
  }

  /**
   * Writes all remaining statements when the coordinator stops. Unfinished statements are stored
   * with the state LOST.
   */
  void close() throws IOException {
    synchronized (writer) {
      isClosed = true;
      List<InMemoryQuery> remaining = new ArrayList<>();
      for (InMemoryQuery statement : recorder.allStatements()) {
        QueryRecord query = statement.toRecord();
        remaining.add(
            query.state().isEnded()
                ? statement
                : InMemoryQuery.withoutProfile(SharedQueries.asLost(query, clock.millis())));
      }
      writer.append(remaining);
      writer.closeSegments();
    }
    sharedQueries.remove(sharedQueries.ownCoordinatorId());
  }
}
