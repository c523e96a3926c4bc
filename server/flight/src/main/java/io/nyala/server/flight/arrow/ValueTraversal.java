package io.nyala.server.flight.arrow;

import io.nyala.semantics.text.DateText;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.TypeKind;
import io.nyala.spi.vector.RangeVector;
import org.jspecify.annotations.Nullable;

/**
 * Visits the values that belong to rows of a result, in runs of consecutive positions. Measuring
 * and writing share this traversal, so they agree on what a batch holds.
 *
 * <p>A vector can hold values that a policy hides: in rows that were filtered out, under a NULL
 * struct, or in the members of a union that its tag does not select. They are never visited.
 */
abstract class ValueTraversal {
  /** Ends the traversal early if a subclass sets it. */
  boolean isStopped;

  private final BytesBuilder intervalText = new BytesBuilder();

  /** Receives the positions {@code from} to {@code to} (exclusive), without child columns. */
  abstract void acceptValues(ColumnLayout column, VectorView view, int from, int to);

  /** Receives NULLs that stand for values which must not be read, without child columns. */
  abstract void acceptNulls(ColumnLayout column, int count);

  final void visit(ColumnLayout column, VectorView view, int from, int to) {
    if (column.hasNoBuffers()) {
      acceptNulls(column, to - from);
      return;
    }
    acceptValues(column, view, from, to);
    if (column.isRange()) {
      visitRanges(column, view, from, to);
    } else if (column.isStruct()) {
      for (int field = 0; field < column.children().size(); field++) {
        visitField(column, field, view, from, to);
      }
    }
  }

  /** Returns the text of a year-month interval, empty for NULL. The next call overwrites it. */
  final BytesBuilder formatMonths(VectorView view, int row) {
    intervalText.reset();
    if (!view.isNull(row)) {
      DateText.appendYearMonthInterval(view.getLong(row), intervalText);
    }
    return intervalText;
  }

  private void visitNulls(ColumnLayout column, int count) {
    acceptNulls(column, count);
    for (int field = 0; column.isStruct() && field < column.children().size(); field++) {
      visitNulls(column.children().get(field), count);
    }
  }

  private void visitRanges(ColumnLayout column, VectorView view, int from, int to) {
    int[] starts = ((RangeVector) view.flat()).starts();
    int[] lengths = ((RangeVector) view.flat()).lengths();
    int runStart = 0;
    int runEnd = 0;
    for (int row = from; row < to && !isStopped; row++) {
      int index = view.index(row);
      if (view.isNull(row) || lengths[index] == 0) {
        continue;
      }
      if (starts[index] != runEnd) {
        visitElements(column, view, runStart, runEnd);
        runStart = starts[index];
      }
      runEnd = starts[index] + lengths[index];
    }
    visitElements(column, view, runStart, runEnd);
  }

  private void visitElements(ColumnLayout column, VectorView view, int from, int to) {
    if (from == to) {
      return;
    }
    if (column.kind() == TypeKind.MAP) {
      requireKeys(column, view.child(0), from, to);
    }
    for (int child = 0; child < column.children().size() && !isStopped; child++) {
      visit(column.children().get(child), view.child(child), from, to);
    }
  }

  private static void requireKeys(ColumnLayout map, VectorView keys, int from, int to) {
    for (int i = from; i < to; i++) {
      if (keys.isNull(i)) {
        throw new NyalaException(
            ErrorCode.VALUE_NOT_REPRESENTABLE,
            "Column '%s' has a map with a NULL key, which Arrow does not allow. Select map_keys() and map_values() of the map instead."
                .formatted(map.label()));
      }
    }
  }

  private void visitField(ColumnLayout struct, int field, VectorView view, int from, int to) {
    ColumnLayout child = struct.children().get(field);
    VectorView tags = struct.kind() == TypeKind.UNION && field > 0 ? view.child(0) : null;
    int row = from;
    while (row < to && !isStopped) {
      int first = row++;
      if (hasField(view, tags, field, first)) {
        int start = view.index(first);
        while (row < to
            && view.index(row) == start + row - first
            && hasField(view, tags, field, row)) {
          row++;
        }
        visit(child, view.child(field), start, start + row - first);
      } else {
        while (row < to && !hasField(view, tags, field, row)) {
          row++;
        }
        visitNulls(child, row - first);
      }
    }
  }

  private static boolean hasField(VectorView view, @Nullable VectorView tags, int field, int row) {
    int index = view.index(row);
    return !view.isNull(row)
        && (tags == null || !tags.isNull(index) && tags.getLong(index) == field - 1);
  }
}
