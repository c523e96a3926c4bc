package io.nyala.it.model.rights;

import java.time.Duration;
import java.util.concurrent.Callable;

/** A user's session over one protocol. */
interface SqlChannel {
  Duration TIMEOUT = Duration.ofSeconds(150);

  /**
   * Everything that the client was told about a statement.
   *
   * @param error empty after a success
   * @param log the statement's log and warnings
   * @param queryId empty if the protocol does not tell it
   */
  record Received(String error, String rows, String log, String queryId) {
    static Received ofError(String error) {
      return new Received(error, "", "", "");
    }

    static Received ofRows(String rows) {
      return new Received("", rows, "", "");
    }

    boolean isSuccess() {
      return error.isEmpty();
    }
  }

  Received run(String sql) throws Exception;

  /** Starts a query. The returned call, made once, fetches rows that the server still holds. */
  Callable<Received> open(String sql) throws Exception;

  void close() throws Exception;
}
