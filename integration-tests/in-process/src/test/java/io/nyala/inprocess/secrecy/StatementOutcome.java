package io.nyala.inprocess.secrecy;

import io.nyala.inprocess.differential.RowComparison;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * All that a user learns from a statement.
 *
 * @param columns names, types and comments of the result
 * @param written rows that the statement says it has written, -1 if it says nothing
 * @param log lines of the operation log and of the progress bar, without times
 * @param error empty if it succeeded
 */
public record StatementOutcome(
    List<String> columns,
    List<List<@Nullable Object>> rows,
    long written,
    List<String> log,
    String error) {

  /** Returns the rows as text, with numbers in their usual form. */
  public String text() {
    return rows.stream()
        .map(
            row ->
                row.stream()
                    .map(
                        cell ->
                            cell instanceof BigDecimal number
                                ? number.toPlainString()
                                : String.valueOf(cell))
                    .toList())
        .toList()
        .toString();
  }

  public boolean succeeded() {
    return error.isEmpty();
  }

  /** Empty if both tell the same. */
  public Optional<String> difference(StatementOutcome other) {
    if (!error.equals(other.error)) {
      return Optional.of("one says '%s', the other '%s'".formatted(error, other.error));
    }
    if (!log.equals(other.log)) {
      return Optional.of("one logs %s, the other %s".formatted(log, other.log));
    }
    return answerDifference(other);
  }

  /** As {@link #difference}, but for the log: the other ran another plan. */
  public Optional<String> answerDifference(StatementOutcome other) {
    if (!error.equals(other.error)) {
      return Optional.of("one says '%s', the other '%s'".formatted(error, other.error));
    }
    if (!columns.equals(other.columns)) {
      return Optional.of("one has columns %s, the other %s".formatted(columns, other.columns));
    }
    if (written != other.written) {
      return Optional.of("one wrote %d rows, the other %d".formatted(written, other.written));
    }
    return RowComparison.difference(rows, other.rows);
  }
}
