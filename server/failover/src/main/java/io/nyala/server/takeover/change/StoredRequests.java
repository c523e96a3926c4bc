package io.nyala.server.takeover.change;

import io.nyala.server.operation.StatementRequest;
import io.nyala.server.session.Session;
import io.nyala.server.takeover.change.ChangeRecord.Request;
import io.nyala.spi.error.NyalaException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Converts a client's request to the form in the statement's ZooKeeper record, and back. Another
 * coordinator uses the stored request to run the statement again after a failure (a takeover).
 */
final class StoredRequests {
  /**
   * The maximum length of a stored request, including its settings. A character takes up to three
   * bytes, and the ZooKeeper record also needs room for the list of the statement's changes.
   */
  private static final int MAX_CHARACTERS = 100_000;

  private StoredRequests() {}

  /** Reports that a statement which has had no effect cannot be run again. */
  static final class NotRepeatableException extends Exception {
    private static final long serialVersionUID = 1;

    NotRepeatableException(NyalaException error) {
      super(error);
    }

    NyalaException error() {
      return (NyalaException) getCause();
    }
  }

  /**
   * Returns the stored form of a request. Empty if another coordinator cannot run the statement,
   * because the session cannot be taken over, or the request is too long or uploads files.
   */
  static Optional<Request> of(Session session, StatementRequest request) {
    long characters = request.text().length();
    for (Map.Entry<String, String> setting : request.settings().entrySet()) {
      characters += setting.getKey().length() + setting.getValue().length() + 2;
    }
    return !session.canBeTakenOver() || characters > MAX_CHARACTERS || request.announcesFiles()
        ? Optional.empty()
        : Optional.of(
            new Request(
                request.text(),
                request.settings(),
                request.timeout().toSeconds(),
                sessionStateDigest(session)));
  }

  static StatementRequest restore(Session session, Optional<Request> stored)
      throws NotRepeatableException {
    if (stored.isEmpty()) {
      throw new NotRepeatableException(
          ChangeErrors.noEffect(
              "its coordinator has failed, and a statement that has more than "
                  + MAX_CHARACTERS
                  + " characters (with its settings) or uploads files cannot be taken over"));
    }
    Request request = stored.get();
    if (!request.context().equals(sessionStateDigest(session))) {
      throw new NotRepeatableException(
          ChangeErrors.noEffect(
              "its coordinator has failed, and the session's database, settings or temporary"
                  + " tables have changed since the statement began"));
    }
    return new StatementRequest(
        request.text(), request.settings(), true, Duration.ofSeconds(request.timeoutSeconds()), 0);
  }

  /**
   * Returns a digest of the session state on which a statement's meaning depends: current database,
   * settings and temporary tables.
   */
  private static String sessionStateDigest(Session session) {
    Map<String, String> settings = new TreeMap<>(session.settings().explicitSettings());
    List<String> temporaryTables =
        session.temporaryTables().generatedNames().entrySet().stream()
            .map(Object::toString)
            .sorted()
            .toList();
    return new StatementRequest(
            session.currentDatabase() + " " + temporaryTables, settings, true, Duration.ZERO, 0)
        .digest();
  }
}
