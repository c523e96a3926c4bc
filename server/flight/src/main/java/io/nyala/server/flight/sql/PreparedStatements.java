package io.nyala.server.flight.sql;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The prepared statements of one client. A statement keeps only its text and its values, so each
 * execution is compiled and authorized anew.
 *
 * <p>The JDBC driver prepares each text that a plain statement runs, and closes only the last one.
 * At a limit, the statements that look like these are therefore dropped first. Thread-safe.
 */
final class PreparedStatements {
  static final int MAX_STATEMENTS = 1_000;

  /** Limits the texts and the values of all statements together. */
  static final long MAX_CHARACTERS = 32 << 20;

  /** The estimated memory of a value beside its text, in characters. */
  private static final int VALUE_OVERHEAD = 32;

  /** The estimated memory of a statement beside its text, in characters. */
  private static final int STATEMENT_OVERHEAD = 128;

  /**
   * One prepared statement.
   *
   * @param rows the literals that the client has bound, one list for each execution
   * @param lastBatch identifies the values of the latest update if it has succeeded
   */
  record PreparedQuery(
      String text,
      List<DataType> parameterTypes,
      Optional<List<List<String>>> rows,
      long executionCount,
      Optional<String> lastBatch) {
    long size() {
      return STATEMENT_OVERHEAD
          + text.length()
          + (long) VALUE_OVERHEAD * parameterTypes.size()
          + rows.orElse(List.of()).stream().mapToLong(PreparedStatements::sizeOfRow).sum();
    }
  }

  private final TextReservation memory;

  /** The statements by handle, least recently used first. */
  @GuardedBy("this")
  private final Map<ByteString, PreparedQuery> statements = new LinkedHashMap<>(16, 0.75f, true);

  @GuardedBy("this")
  private long characters;

  PreparedStatements(TextReservation memory) {
    this.memory = memory;
  }

  static long sizeOfRow(List<String> literals) {
    return literals.stream().mapToLong(literal -> literal.length() + VALUE_OVERHEAD).sum();
  }

  synchronized void add(ByteString handle, String text, List<DataType> parameterTypes) {
    put(handle, new PreparedQuery(text, parameterTypes, Optional.empty(), 0, Optional.empty()));
  }

  /** Replaces the values of a statement. Without values, the statement cannot run. */
  synchronized void bind(ByteString handle, Optional<List<List<String>>> rows) {
    PreparedQuery old = require(handle);
    put(
        handle,
        new PreparedQuery(
            old.text(), old.parameterTypes(), rows, old.executionCount(), old.lastBatch()));
  }

  /** Returns a statement that is about to run. */
  synchronized PreparedQuery beginExecution(ByteString handle) {
    PreparedQuery old = require(handle);
    statements.put(
        handle,
        new PreparedQuery(
            old.text(),
            old.parameterTypes(),
            old.rows(),
            old.executionCount() + 1,
            old.lastBatch()));
    return old;
  }

  synchronized void recordBatch(ByteString handle, Optional<String> batch) {
    statements.computeIfPresent(
        handle,
        (key, old) ->
            new PreparedQuery(
                old.text(), old.parameterTypes(), old.rows(), old.executionCount(), batch));
  }

  synchronized PreparedQuery require(ByteString handle) {
    PreparedQuery statement = statements.get(handle);
    if (statement == null) {
      throw new NyalaException(
          ErrorCode.INVALID_HANDLE,
          "The session has no such prepared statement. It was closed, its connection has ended, or the session has prepared more than "
              + MAX_STATEMENTS
              + " statements. Prepare it again.");
    }
    return statement;
  }

  @GuardedBy("this")
  private void put(ByteString handle, PreparedQuery statement) {
    PreparedQuery old = statements.get(handle);
    long growth = statement.size() - (old == null ? 0 : old.size());
    memory.adjustBy(growth);
    characters += growth;
    statements.put(handle, statement);
    while (statements.size() > 1
        && (statements.size() > MAX_STATEMENTS || characters > MAX_CHARACTERS)) {
      remove(
          statements.entrySet().stream()
              .filter(
                  entry ->
                      entry.getValue().executionCount() == 1
                          && entry.getValue().parameterTypes().isEmpty())
              .findFirst()
              .orElse(statements.entrySet().iterator().next())
              .getKey());
    }
  }

  synchronized void remove(ByteString handle) {
    PreparedQuery removed = statements.remove(handle);
    if (removed != null) {
      characters -= removed.size();
      memory.adjustBy(-removed.size());
    }
  }

  synchronized boolean isEmpty() {
    return statements.isEmpty();
  }

  synchronized void close() {
    statements.clear();
    characters = 0;
    memory.close();
  }
}
