package io.nyala.storage.kafka;

import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.storage.pushdown.PushedConditionTranslator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Uses the conditions of a scan to narrow the range of records to read from one Kafka partition.
 * Conditions on timestamps can narrow only the start of the range, because later records may have
 * earlier timestamps.
 */
final class OffsetPruning extends PushedConditionTranslator<OffsetPruning.Bounds> {
  /** Inclusive bounds of the offset, and the lower bound of the timestamp. */
  record Bounds(long firstOffset, long lastOffset, long minTimestamp) {
    static final Bounds ALL = new Bounds(0, Long.MAX_VALUE, Long.MIN_VALUE);
    static final Bounds NONE = new Bounds(Long.MAX_VALUE, -1, Long.MAX_VALUE);

    boolean isEmpty() {
      return firstOffset > lastOffset;
    }
  }

  private final List<ScanColumn> columns;
  private final int partition;

  private OffsetPruning(List<ScanColumn> columns, int partition) {
    super(columns);
    this.columns = columns;
    this.partition = partition;
  }

  static Bounds boundsOf(ScanSpec scan, int partition) {
    return Objects.requireNonNullElse(
        new OffsetPruning(scan.outputColumns(), partition).translate(scan), Bounds.ALL);
  }

  @Override
  protected Bounds and(Bounds left, Bounds right) {
    return new Bounds(
        Math.max(left.firstOffset, right.firstOffset),
        Math.min(left.lastOffset, right.lastOffset),
        Math.max(left.minTimestamp, right.minTimestamp));
  }

  @Override
  protected Bounds or(Bounds left, Bounds right) {
    if (left.isEmpty() || right.isEmpty()) {
      return left.isEmpty() ? right : left;
    }
    return new Bounds(
        Math.min(left.firstOffset, right.firstOffset),
        Math.max(left.lastOffset, right.lastOffset),
        Math.min(left.minTimestamp, right.minTimestamp));
  }

  @Override
  protected @Nullable Bounds nullCondition(int column, boolean negated) {
    return null;
  }

  @Override
  protected @Nullable Bounds comparisonCondition(
      Comparison comparison, int column, Object literal) {
    // The extreme values are not used for pruning, so that adding or subtracting 1 cannot overflow.
    if (!(literal instanceof Long value) || value == Long.MIN_VALUE || value == Long.MAX_VALUE) {
      return null;
    }
    long min =
        switch (comparison) {
          case EQUAL, GREATER_OR_EQUAL -> value;
          case GREATER -> value + 1;
          case LESS, LESS_OR_EQUAL -> Long.MIN_VALUE;
        };
    long max =
        switch (comparison) {
          case EQUAL, LESS_OR_EQUAL -> value;
          case LESS -> value - 1;
          case GREATER, GREATER_OR_EQUAL -> Long.MAX_VALUE;
        };
    return switch (columns.get(column).name()) {
      case "__partition" -> min <= partition && partition <= max ? Bounds.ALL : Bounds.NONE;
      case "__offset" -> new Bounds(Math.max(0, min), max, Long.MIN_VALUE);
      case "__timestamp" -> new Bounds(0, Long.MAX_VALUE, min);
      default -> null;
    };
  }

  @Override
  protected @Nullable Bounds inCondition(int column, List<Object> literals, boolean negated) {
    Bounds union = Bounds.NONE;
    for (Object literal : literals) {
      Bounds equal = negated ? null : comparisonCondition(Comparison.EQUAL, column, literal);
      if (equal == null) {
        return null;
      }
      union = or(union, equal);
    }
    return union;
  }
}
