package io.nyala.server.lineage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.planner.lineage.StatementLineage;
import io.nyala.security.audit.StatementRecording;
import io.nyala.server.statement.StatementSecrets;
import io.nyala.server.watch.StatementWatch;
import io.nyala.server.watch.WatchedStatement;
import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.metastore.client.MetastoreAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the lineage of statements, that is, which tables and columns they read and write. There
 * are two output formats. In the OpenLineage format, one event is sent when a statement begins to
 * read or write, and another at its end. In Hive's format, one line is logged for each successful
 * statement. Thread-safe.
 */
public final class LineageEvents implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LineageEvents.class);

  /**
   * At most this many characters of a statement's text are published; the audit log has the same
   * limit.
   */
  private static final int MAX_TEXT_LENGTH = 4_096;

  private final StatementRecording textRedaction;
  private final boolean includesReadOnlyQueries;
  private final List<LineageQueue> openLineageQueues = new ArrayList<>();
  private final List<LineageQueue> hiveQueues = new ArrayList<>();

  /**
   * Opens the destinations that the configuration enables.
   *
   * @param metastore the metastore, whose address is the default OpenLineage namespace of the
   *     tables
   * @param version Nyala's version
   * @throws NyalaException INVALID_CONFIGURATION
   */
  public LineageEvents(
      SiteConfiguration configuration, MetastoreAddress.Server metastore, String version) {
    this(
        configuration,
        metastore,
        version,
        lineConsumerFor(configuration, LineageKeys.OPENLINEAGE_LOG, "nyala.lineage.openlineage"),
        lineConsumerFor(configuration, LineageKeys.HIVE_LOG, "nyala.lineage.hive"));
  }

  /**
   * Like the other constructor, but passes the lines of the OpenLineage log and of the Hive-format
   * log to the given consumers instead of to loggers.
   */
  public LineageEvents(
      SiteConfiguration configuration,
      MetastoreAddress.Server metastore,
      String version,
      Consumer<String> openLineageLog,
      Consumer<String> hiveLog) {
    this.textRedaction = StatementRecording.from(configuration);
    this.includesReadOnlyQueries = configuration.get(LineageKeys.STATEMENTS).equals("all");
    String tables = configuration.get(LineageKeys.TABLE_NAMESPACE);
    OpenLineageFormat format =
        new OpenLineageFormat(
            configuration.get(LineageKeys.JOB_NAMESPACE),
            tables.isEmpty() ? "hive://" + metastore.host() + ":" + metastore.port() : tables,
            version);
    if (!configuration.get(LineageKeys.OPENLINEAGE_URL).isEmpty()) {
      OpenLineageEndpoint endpoint = new OpenLineageEndpoint(configuration);
      openLineageQueues.add(
          new LineageQueue("openlineage-url", run -> endpoint.post(format.formatEvent(run))));
    }
    if (configuration.get(LineageKeys.OPENLINEAGE_LOG)) {
      openLineageQueues.add(
          new LineageQueue(
              "openlineage-log", run -> openLineageLog.accept(format.formatEvent(run))));
    }
    if (configuration.get(LineageKeys.HIVE_LOG)) {
      hiveQueues.add(new LineageQueue("hive-log", run -> hiveLog.accept(HiveLineageLine.of(run))));
    }
  }

  private static Consumer<String> lineConsumerFor(
      SiteConfiguration configuration, ConfigKey<Boolean> key, String name) {
    Logger logger = LoggerFactory.getLogger(name);
    if (configuration.get(key) && !logger.isInfoEnabled()) {
      LOG.warn(
          "{} is true, but the lineage log lines are discarded. Add the logger {} with level INFO"
              + " to log4j2.xml",
          key.name(),
          name);
    }
    return line -> logger.info("{}", line);
  }

  /** Returns the queue of each enabled destination. */
  public List<LineageQueue> queues() {
    return Stream.concat(openLineageQueues.stream(), hiveQueues.stream()).toList();
  }

  /** Returns the listener that publishes the lineage of a statement. */
  public StatementWatch watch(WatchedStatement statement) {
    return openLineageQueues.isEmpty() && hiveQueues.isEmpty()
        ? StatementWatch.NONE
        : new LineageListener(statement);
  }

  @Override
  public void close() {
    queues().forEach(LineageQueue::close);
  }

  private final class LineageListener implements StatementWatch {
    /** The statement with its SQL text truncated, so that a long text is not kept in memory. */
    private final WatchedStatement statement;

    /**
     * The lineage of each query or write of the statement. This is a set, because a statement that
     * is planned again or writes in batches reports the same lineage repeatedly.
     */
    @GuardedBy("this")
    private final Set<StatementLineage> lineageParts = new LinkedHashSet<>();

    LineageListener(WatchedStatement started) {
      String text = started.text();
      this.statement =
          new WatchedStatement(
              started.queryId(),
              started.identity(),
              started.database(),
              text.substring(0, Math.min(text.length(), MAX_TEXT_LENGTH)),
              started.startedAtMillis());
    }

    @Override
    public boolean wantsLineage(boolean isWrite) {
      return isWrite || includesReadOnlyQueries;
    }

    @Override
    public synchronized void onLineage(StatementLineage lineage) {
      boolean isWrite = lineage.target().isPresent();
      if (wantsLineage(isWrite)
          && (isWrite || !lineage.inputs().isEmpty())
          && lineageParts.add(lineage)
          && lineageParts.size() == 1) {
        LineageRun run = createRun(0, Optional.empty());
        openLineageQueues.forEach(queue -> queue.offer(run));
      }
    }

    @Override
    public synchronized void onEnded(
        Optional<NyalaException> failure, long modifiedRows, long endedAtMillis) {
      if (lineageParts.isEmpty()) {
        return;
      }
      LineageRun run = createRun(endedAtMillis, failure.map(NyalaException::code));
      lineageParts.clear();
      openLineageQueues.forEach(queue -> queue.offer(run));
      if (run.hasSucceeded() && run.parts().stream().anyMatch(part -> !part.fields().isEmpty())) {
        hiveQueues.forEach(queue -> queue.offer(run));
      }
    }

    @GuardedBy("this")
    private LineageRun createRun(long endedAtMillis, Optional<ErrorCode> error) {
      return new LineageRun(
          statement.queryId(),
          statement.identity().user(),
          statement.database(),
          textRedaction.textToRecord(StatementSecrets.hideSecrets(statement.text())),
          List.copyOf(lineageParts),
          statement.startedAtMillis(),
          endedAtMillis,
          error);
    }
  }
}
