package io.nyala.semantics.compile;

import io.nyala.semantics.vector.FlatVectorBuilder;
import io.nyala.semantics.vector.ValueSizeEstimates;
import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.DictionaryVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.Vector;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates deterministic expressions of one dictionary-encoded column once for each entry, and
 * keeps the results until the dictionary changes. An entry is evaluated only when a selected row
 * uses it, so the expressions never see values of rows that a filter has removed. Not thread-safe.
 */
final class DictionaryProjection {
  /** Computes the expressions for some entries of a dictionary. */
  @FunctionalInterface
  interface EntryProjection {
    FlatVector[] project(FlatVector dictionary, int[] entries);
  }

  /** The most entries whose results are kept. With the next limit, it bounds the memory. */
  static final int MAX_ENTRIES = 1 << 16;

  private static final int MAX_KEPT_BYTES = 1 << 20;

  /** An operator with more expressions divides the limits of this many among them. */
  private static final int EXPRESSIONS_WITH_FULL_LIMITS = 16;

  // Limits for results that rows share: for one string, and for all strings. They are small,
  // because the size limits of a batch ignore dictionaries.
  private static final int MAX_SHARED_STRING_BYTES = 256;
  private static final int MAX_SHARED_BYTES = 32 << 10;

  private final List<DataType> resultTypes;
  private final EntryProjection projection;
  private final int maxEntries;
  private final int maxKeptBytes;

  /** The dictionary of the last batch. */
  private @Nullable FlatVector dictionary;

  /** For each entry, 1 plus the position of its results; 0 if it has none. */
  private int[] positionsPlusOne = {};

  private FlatVectorBuilder[] builders = {};
  private FlatVector[] results = {};
  private int[] newEntries = {};
  private long keptBytes;
  private boolean hasLongString;
  private boolean hasTooLargeResults;

  /**
   * @param expressionCount the number of expressions that the operator computes
   */
  DictionaryProjection(
      List<DataType> resultTypes, int expressionCount, EntryProjection projection) {
    int divisor = 1 + (expressionCount - 1) / EXPRESSIONS_WITH_FULL_LIMITS;
    this.maxEntries = MAX_ENTRIES / divisor;
    this.maxKeptBytes = Math.max(MAX_SHARED_BYTES, MAX_KEPT_BYTES / divisor);
    this.resultTypes = resultTypes;
    this.projection = projection;
  }

  /** Returns a vector for each expression, or null if each row is better evaluated by itself. */
  Vector @Nullable [] tryProject(DictionaryVector column, int[] rows, int count) {
    FlatVector entries = column.dictionary();
    boolean hasFewEntries = entries.size() <= count / 2;
    boolean isKnown = entries == dictionary;
    if (!isKnown) {
      dictionary = entries;
      positionsPlusOne = new int[0];
    }
    // A large dictionary pays only if it spans batches, and only for text, which is costly to read.
    boolean isLongLived = isKnown && entries instanceof BytesVector && entries.size() <= maxEntries;
    if (hasTooLargeResults || count == 0 || !(hasFewEntries || isLongLived)) {
      return null;
    }
    if (positionsPlusOne.length == 0) {
      forgetResults(entries.size());
    }
    int[] ids = new int[count];
    int newCount = assignPositions(column.ids(), rows, ids);
    if (newCount > 0 && !tryAddResults(entries, newCount)) {
      return null;
    }
    boolean isShared = hasFewEntries && !hasLongString && keptBytes <= MAX_SHARED_BYTES;
    return isShared ? CompiledEvaluator.withIds(results, ids) : copyResults(ids);
  }

  private void forgetResults(int entryCount) {
    positionsPlusOne = new int[entryCount];
    builders = FlatVectorBuilder.createWithSharedSizeLimit(resultTypes, 0);
    keptBytes = 0;
    hasLongString = false;
  }

  /** Fills {@code ids}, and returns how many entries it has put into {@link #newEntries}. */
  private int assignPositions(int[] entryByRow, int[] rows, int[] ids) {
    if (newEntries.length < ids.length) {
      newEntries = new int[ids.length];
    }
    int[] positions = positionsPlusOne;
    int knownCount = builders[0].size();
    int newCount = 0;
    for (int i = 0; i < ids.length; i++) {
      int entry = entryByRow[rows[i]];
      if (positions[entry] == 0) {
        newEntries[newCount++] = entry;
        positions[entry] = knownCount + newCount;
      }
      ids[i] = positions[entry] - 1;
    }
    return newCount;
  }

  private boolean tryAddResults(FlatVector entries, int newCount) {
    // The positions are wrong until this succeeds. After a failure, the operator may try fewer
    // rows.
    dictionary = null;
    FlatVector[] added = projection.project(entries, Arrays.copyOf(newEntries, newCount));
    for (FlatVector values : added) {
      keptBytes += ValueSizeEstimates.ownedBytes(values);
      hasLongString |= values instanceof BytesVector strings && hasLongString(strings);
    }
    if (keptBytes > maxKeptBytes) {
      hasTooLargeResults = true;
      forgetResults(0);
      results = new FlatVector[0];
      return false;
    }
    results = new FlatVector[added.length];
    for (int column = 0; column < added.length; column++) {
      VectorView values = VectorView.of(added[column]);
      for (int i = 0; i < newCount; i++) {
        builders[column].add(values, i);
      }
      // Later additions do not change the positions that this vector has.
      results[column] = builders[column].build();
    }
    dictionary = entries;
    return true;
  }

  private static boolean hasLongString(BytesVector strings) {
    int longest = 0;
    for (int i = 0; i < strings.size(); i++) {
      longest = Math.max(longest, strings.lengths()[i]);
    }
    return longest > MAX_SHARED_STRING_BYTES;
  }

  private Vector[] copyResults(int[] ids) {
    FlatVectorBuilder[] copies =
        FlatVectorBuilder.createWithSharedSizeLimit(resultTypes, ids.length);
    Vector[] columns = new Vector[results.length];
    for (int column = 0; column < columns.length; column++) {
      VectorView values = VectorView.of(results[column]);
      for (int i = 0; i < ids.length; i++) {
        copies[column].copy(i, values, ids[i]);
      }
      columns[column] = copies[column].build();
    }
    return columns;
  }
}
