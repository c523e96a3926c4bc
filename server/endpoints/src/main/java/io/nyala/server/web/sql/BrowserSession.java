package io.nyala.server.web.sql;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.server.operation.Operation;
import io.nyala.server.operation.StatementRequest;
import io.nyala.server.session.Session;
import io.nyala.server.web.WebException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The session of one tab, with its latest statements and downloads. The tab chooses an id for each
 * of them. A repeated request with the same id starts nothing, so the tab may repeat a request
 * whose answer was lost. Thread-safe.
 */
final class BrowserSession {
  private static final int MAX_KEPT_WORK = 10;

  private final SqlServices services;
  private final Session session;

  /** The work by id, oldest first. */
  @GuardedBy("this")
  private final Map<String, BrowserWork> workById = new LinkedHashMap<>();

  /** The latest statement. Only that one has the same meaning if it runs again. */
  @GuardedBy("this")
  private @Nullable LatestStatement latest;

  private record LatestStatement(BrowserStatement statement, StatementRequest request) {}

  BrowserSession(SqlServices services, Session session) {
    this.services = services;
    this.session = session;
  }

  Session session() {
    return session;
  }

  /**
   * Starts a statement.
   *
   * @param keepsResults whether the page still shows the results of the earlier statements
   */
  synchronized BrowserStatement start(String id, String sql, boolean keepsResults) {
    if (workById.get(id) instanceof BrowserStatement started) {
      return started;
    }
    if (latest != null && latest.statement().isRunning()) {
      throw WebException.conflict(
          "The previous statement of this session is still running. Wait for it, or cancel it on"
              + " the page Queries.");
    }
    checkNewWork(id);
    dropOldestWork();
    if (!keepsResults) {
      work().stream().filter(BrowserStatement.class::isInstance).forEach(BrowserWork::close);
    }
    StatementRequest request = StatementRequest.of(sql, true, Duration.ZERO);
    BrowserStatement statement = new BrowserStatement(services, session, request);
    latest = new LatestStatement(statement, request);
    workById.put(id, statement);
    return statement;
  }

  /** Prepares the download of a statement's result. A query whose rows are gone runs again. */
  synchronized CsvDownload download(String id, String statementId) {
    if (workById.get(id) instanceof CsvDownload started) {
      return started;
    }
    if (work().stream().anyMatch(work -> work instanceof CsvDownload && work.isRunning())) {
      throw WebException.conflict("Another download of this tab is running. Wait for its end.");
    }
    if (!(workById.get(statementId) instanceof BrowserStatement statement)) {
      throw rowsAreGoneError();
    }
    checkNewWork(id);
    Operation operation = statement.takeResult().orElseGet(() -> runAgain(statement));
    CsvDownload download = new CsvDownload(services, operation);
    dropOldestWork();
    workById.put(id, download);
    return download;
  }

  private synchronized Operation runAgain(BrowserStatement statement) {
    if (statement.mayHaveSideEffects()) {
      throw WebException.conflict(
          "The server holds no rows of this statement. It is not run again, because it may change"
              + " data.");
    }
    if (latest == null || latest.statement() != statement || statement.isRunning()) {
      throw rowsAreGoneError();
    }
    return services.operations().start(session, latest.request());
  }

  private static WebException rowsAreGoneError() {
    return WebException.conflict(
        "The server does not hold this result. Run the query by itself, and then download it.");
  }

  private synchronized void checkNewWork(String id) {
    if (workById.containsKey(id)) {
      throw WebException.conflict("The id is in use. Choose another id.");
    }
    // A browser cannot take its session to another coordinator, so it counts as a new client.
    services.sessions().drainGate().checkNewClient();
  }

  private synchronized void dropOldestWork() {
    if (workById.size() >= MAX_KEPT_WORK) {
      BrowserWork oldest =
          work().stream().filter(work -> !work.isRunning()).findFirst().orElseThrow();
      workById.values().remove(oldest);
      oldest.close();
    }
  }

  synchronized BrowserWork require(String id) {
    return Optional.ofNullable(workById.get(id))
        .orElseThrow(() -> WebException.notFound("The session has no such statement."));
  }

  synchronized List<BrowserWork> work() {
    return List.copyOf(workById.values());
  }

  boolean isBusy() {
    return work().stream().anyMatch(BrowserWork::isRunning);
  }
}
