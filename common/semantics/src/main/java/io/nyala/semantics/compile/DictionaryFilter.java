package io.nyala.semantics.compile;

import static java.util.Objects.requireNonNull;

import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.vector.ByteCodes;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.ConstantVector;
import io.nyala.spi.vector.DictionaryVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates a deterministic condition once for each combination of dictionary entries, if all its
 * input columns are dictionary-encoded. The condition runs on the first selected row with that
 * combination, so it never sees values of rows that an earlier filter has removed. Results are kept
 * until a dictionary changes. Not thread-safe.
 */
final class DictionaryFilter {
  /** Evaluates the condition row by row; see {@link ExpressionEvaluator#filter}. */
  @FunctionalInterface
  interface RowCondition {
    int filter(VectorBatch batch, int[] rows, int count, int[] selectedRows);
  }

  /** Dictionaries are kept between batches, without a reservation of memory. */
  private static final int MAX_CONSTANT_BYTES = 16 << 10;

  private final List<Integer> columnIndexes;
  private final RowCondition condition;

  /** The dictionary of each input column, for which {@link #mayBeTrue} is valid. */
  private FlatVector[] dictionaries = {};

  /** For each combination, 0 if the condition is known not to be true, and otherwise 1. */
  private byte[] mayBeTrue = {};

  private boolean[] isEvaluated = {};

  private @Nullable FlatVector lastDictionary;
  private int unevaluatedCount;
  private int[] combinationBuffer = {};
  private int[] firstRows = {};

  DictionaryFilter(List<Integer> columnIndexes, RowCondition condition) {
    this.columnIndexes = columnIndexes;
    this.condition = condition;
  }

  /**
   * See {@link ExpressionEvaluator#filter}. Evaluates each row if any column has no dictionary, or
   * if there are too many combinations.
   */
  int filter(VectorBatch batch, int[] rows, int count, int[] selectedRows) {
    ByteCodes codes =
        columnIndexes.size() == 1 && batch.column(columnIndexes.get(0)) instanceof LazyVector lazy
            ? lazy.undecodedCodes()
            : null;
    if (codes != null) {
      return filterCodes(batch, codes, rows, count, selectedRows);
    }
    DictionaryVector[] columns = new DictionaryVector[columnIndexes.size()];
    for (int i = 0; i < columns.length; i++) {
      DictionaryVector encoded = asDictionary(batch.column(columnIndexes.get(i)));
      if (encoded == null) {
        return condition.filter(batch, rows, count, selectedRows);
      }
      columns[i] = encoded;
    }
    if (columns.length == 0
        || !(hasResultsFor(columns) || tryReset(columns, maxCombinations(columns, count)))) {
      return condition.filter(batch, rows, count, selectedRows);
    }
    if (mayBeTrue.length == 1) {
      // All columns are constant, so the first row stands for all rows of this and later batches.
      if (unevaluatedCount > 0) {
        var unused = evaluateNewCombinations(batch, row -> 0, rows, Math.min(1, count));
      }
      int found = mayBeTrue[0] * count;
      if (rows != selectedRows) {
        System.arraycopy(rows, 0, selectedRows, 0, found);
      }
      return found;
    }
    int[] combinations = combinationsByRow(columns, rows, count);
    if (unevaluatedCount > 0) {
      var unused = evaluateNewCombinations(batch, row -> combinations[row], rows, count);
    }
    return selectTrueRows(combinations, rows, count, selectedRows);
  }

  /** Filters a cached column, which is decoded only if a row has a code that is not yet known. */
  private int filterCodes(
      VectorBatch batch, ByteCodes codes, int[] rows, int count, int[] selectedRows) {
    if (dictionaries.length == 0 || dictionaries[0] != codes.dictionary()) {
      reset(new FlatVector[] {codes.dictionary()}, codes.dictionary().size());
    }
    int found = codes.retain(mayBeTrue, rows, count, selectedRows);
    return unevaluatedCount > 0
            && evaluateNewCombinations(batch, codes::codeOf, selectedRows, found)
        ? codes.retain(mayBeTrue, selectedRows, found, selectedRows)
        : found;
  }

  /**
   * Returns a column with its dictionary, or null if it has none. A constant, such as the value of
   * a partition, counts as a dictionary of one entry.
   */
  static @Nullable DictionaryVector asDictionary(Vector column) {
    Vector loaded = column instanceof LazyVector lazy ? lazy.load() : column;
    if (loaded instanceof ConstantVector constant
        && constant.retainedBytes() <= MAX_CONSTANT_BYTES) {
      int[] zeros = requireNonNull(VectorView.of(constant).ids(constant.size()));
      return new DictionaryVector(constant.size(), constant.value(), zeros);
    }
    return loaded instanceof DictionaryVector encoded ? encoded : null;
  }

  /** Returns how many results are worth keeping. They are more if a dictionary of text lasts. */
  private int maxCombinations(DictionaryVector[] columns, int count) {
    FlatVector first = columns[0].dictionary();
    boolean isLongLived =
        first == lastDictionary && columns.length == 1 && first instanceof BytesVector;
    lastDictionary = first;
    return isLongLived ? DictionaryProjection.MAX_ENTRIES : Math.max(1, count / columns.length);
  }

  private boolean hasResultsFor(DictionaryVector[] columns) {
    for (int i = 0; i < dictionaries.length; i++) {
      if (dictionaries[i] != columns[i].dictionary()) {
        return false;
      }
    }
    return dictionaries.length > 0;
  }

  /** Prepares for new dictionaries. Returns false if they have too many combinations. */
  private boolean tryReset(DictionaryVector[] columns, int maxCombinations) {
    FlatVector[] next = new FlatVector[columns.length];
    long combinationCount = 1;
    for (int i = 0; i < columns.length; i++) {
      next[i] = columns[i].dictionary();
      combinationCount *= next[i].size();
      if (combinationCount > maxCombinations) {
        return false;
      }
    }
    reset(next, (int) combinationCount);
    return true;
  }

  private void reset(FlatVector[] next, int combinationCount) {
    dictionaries = next;
    mayBeTrue = new byte[combinationCount];
    Arrays.fill(mayBeTrue, (byte) 1);
    isEvaluated = new boolean[combinationCount];
    unevaluatedCount = combinationCount;
  }

  /** Returns an array that holds the combination of each given row at the row's position. */
  private int[] combinationsByRow(DictionaryVector[] columns, int[] rows, int count) {
    int[] combinations = columns[0].ids();
    if (columns.length > 1 && combinationBuffer.length < combinations.length) {
      combinationBuffer = new int[combinations.length];
    }
    for (int column = 1; column < columns.length; column++) {
      int[] ids = columns[column].ids();
      int size = columns[column].dictionary().size();
      int[] combined = combinationBuffer;
      for (int i = 0; i < count; i++) {
        int row = rows[i];
        combined[row] = combinations[row] * size + ids[row];
      }
      combinations = combined;
    }
    return combinations;
  }

  /** Returns whether one of the rows had a new combination. */
  private boolean evaluateNewCombinations(
      VectorBatch batch, IntUnaryOperator combinationOf, int[] rows, int count) {
    if (firstRows.length < count) {
      firstRows = new int[count];
    }
    int newCount = 0;
    for (int i = 0; i < count; i++) {
      int combination = combinationOf.applyAsInt(rows[i]);
      if (!isEvaluated[combination]) {
        isEvaluated[combination] = true;
        mayBeTrue[combination] = 0;
        firstRows[newCount++] = rows[i];
      }
    }
    if (newCount == 0) {
      return false;
    }
    // Invalidate the results until the evaluation succeeds. After a failure, the operator may try
    // fewer rows.
    FlatVector[] current = dictionaries;
    dictionaries = new FlatVector[0];
    int trueCount = condition.filter(batch, firstRows, newCount, firstRows);
    for (int i = 0; i < trueCount; i++) {
      mayBeTrue[combinationOf.applyAsInt(firstRows[i])] = 1;
    }
    dictionaries = current;
    unevaluatedCount -= newCount;
    return true;
  }

  private int selectTrueRows(int[] combinations, int[] rows, int count, int[] selectedRows) {
    byte[] known = mayBeTrue;
    int found = 0;
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      selectedRows[found] = row;
      found += known[combinations[row]]; // avoids a branch that is hard to predict
    }
    return found;
  }
}
