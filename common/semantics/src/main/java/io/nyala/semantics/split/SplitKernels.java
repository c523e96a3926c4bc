package io.nyala.semantics.split;

import static java.util.Objects.requireNonNull;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.function.ColumnCall;
import io.nyala.semantics.function.ColumnKernel;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.vector.Literals;
import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.ArrayVector;
import io.nyala.spi.vector.Vector;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Implements split and str_to_map. Each occurrence of a function in an expression has its own
 * instance. Not thread-safe.
 */
public final class SplitKernels implements ColumnKernel {
  /**
   * Maximum number of entries of a map that str_to_map creates. The limit bounds memory, because a
   * large map needs several Java objects for each key.
   */
  private static final int MAX_MAP_ENTRIES = BytesBuilder.MAX_BYTES >> 7;

  private static final Literal[] DEFAULT_MAP_SEPARATORS = {
    new Literal(DataType.STRING, ","), new Literal(DataType.STRING, ":")
  };

  private final boolean createsMaps;
  private final Separator[] separators = {new Separator(), new Separator()};

  /** The number of parts for each row of the previous batch, which sizes the next result. */
  private double partsPerRow = 1;

  private int neededParts = Integer.MAX_VALUE;

  private SplitKernels(boolean createsMaps) {
    this.createsMaps = createsMaps;
  }

  /** Implements {@code split(text, pattern)}. Trailing empty strings are kept in the result. */
  public static ColumnKernel split() {
    return new SplitKernels(false);
  }

  /**
   * Implements {@code str_to_map(text, entrySeparator, keyValueSeparator)}. Both separators are
   * regular expressions.
   */
  public static ColumnKernel strToMap() {
    return new SplitKernels(true);
  }

  @Override
  public void limitElements(int count) {
    neededParts = count;
  }

  @Override
  public Vector evaluate(ColumnCall call) {
    VectorView[] views = Arrays.copyOf(call.argumentViews(), createsMaps ? 3 : 2);
    for (int i = call.arguments().size(); i < views.length; i++) {
      views[i] = VectorView.of(Literals.toVector(DEFAULT_MAP_SEPARATORS[i - 1], call.rowCount()));
    }
    boolean isFixed = setFixedSeparators(views);
    Vector result =
        isFixed ? tryEvaluate(call, views, true, new SplitInput(views[0], false)) : null;
    return result != null
        ? result
        : requireNonNull(tryEvaluate(call, views, isFixed, new SplitInput(views[0], true)));
  }

  /** Returns null if {@code input} does not accept a text. */
  private @Nullable Vector tryEvaluate(
      ColumnCall call, VectorView[] views, boolean isFixed, SplitInput input) {
    return createsMaps
        ? tryCreateMaps(call, views, isFixed, input)
        : tryCreateArrays(call, views, isFixed, input);
  }

  private @Nullable Vector tryCreateArrays(
      ColumnCall call, VectorView[] views, boolean isFixed, SplitInput input) {
    int rowCount = call.rowCount();
    boolean[] nulls = findNullRows(views, rowCount);
    TextParts parts = new TextParts(partsPerRow * rowCount);
    int[] starts = new int[rowCount];
    int[] lengths = new int[rowCount];
    ByteRange text = new ByteRange();
    for (int row = 0; row < rowCount; row++) {
      if (nulls == null || !nulls[row]) {
        if (!isFixed) {
          setSeparators(views, row);
        }
        input.read(row, text);
        starts[row] = parts.size();
        separators[0].split(text, neededParts, input, call.context(), parts);
        if (!input.accept(text.start, parts.end(parts.size() - 1))) {
          return null;
        }
        lengths[row] = parts.size() - starts[row];
      }
    }
    partsPerRow = (double) parts.size() / Math.max(1, rowCount);
    return new ArrayVector(rowCount, nulls, starts, lengths, parts.build(input.data()));
  }

  private @Nullable Vector tryCreateMaps(
      ColumnCall call, VectorView[] views, boolean isFixed, SplitInput input) {
    int rowCount = call.rowCount();
    boolean[] nulls = findNullRows(views, rowCount);
    MapEntries entries = new MapEntries(partsPerRow * rowCount);
    TextParts parts = new TextParts(0);
    TextParts pair = new TextParts(0);
    int[] starts = new int[rowCount];
    int[] lengths = new int[rowCount];
    ByteRange text = new ByteRange();
    for (int row = 0; row < rowCount; row++) {
      if (nulls == null || !nulls[row]) {
        if (!isFixed) {
          setSeparators(views, row);
        }
        input.read(row, text);
        if (!input.accept(text.start, text.start + text.length)) {
          return null;
        }
        splitIntoEntries(text, input, call.context(), parts);
        starts[row] = entries.size();
        entries.beginMap();
        for (int i = 0; i < parts.size(); i++) {
          text.set(input.data(), parts.start(i), parts.length(i));
          pair.truncate(0);
          separators[1].splitOnce(text, input, call.context(), pair);
          entries.put(input.data(), pair);
        }
        lengths[row] = entries.size() - starts[row];
      }
    }
    partsPerRow = (double) entries.size() / Math.max(1, rowCount);
    // As in Hive, a NULL text gives an empty map.
    nulls = findNullRows(Arrays.copyOfRange(views, 1, views.length), rowCount);
    return entries.build(input.data(), nulls, starts, lengths);
  }

  /**
   * Sets {@code parts} to the entries of a map. Drops empty parts at the end, unless the text is
   * empty.
   */
  private void splitIntoEntries(
      ByteRange text, SplitInput input, EvaluationContext context, TextParts parts) {
    parts.truncate(0);
    separators[0].split(text, Integer.MAX_VALUE, input, context, parts);
    if (parts.size() > MAX_MAP_ENTRIES) {
      throw new NyalaException(
          ErrorCode.BATCH_TOO_LARGE,
          "Cannot evaluate str_to_map: the text has more than "
              + MAX_MAP_ENTRIES
              + " entries. Split the text into smaller texts first");
    }
    while (text.length > 0 && parts.size() > 0 && parts.length(parts.size() - 1) == 0) {
      parts.truncate(parts.size() - 1);
    }
  }

  /** Returns true if all rows have the same simple separators, which are then set. */
  private boolean setFixedSeparators(VectorView[] views) {
    for (int i = 1; i < views.length; i++) {
      if (views[i].flat().size() != 1 || views[i].flat().isNull(0)) {
        return false;
      }
      separators[i - 1].setPattern(VectorView.of(views[i].flat()), 0);
      if (!separators[i - 1].isSimple()) {
        return false;
      }
    }
    return true;
  }

  private void setSeparators(VectorView[] views, int row) {
    for (int i = 1; i < views.length; i++) {
      separators[i - 1].setPattern(views[i], row);
    }
  }

  /** Marks the rows that have a NULL argument. Returns null if no argument can be NULL. */
  private static boolean @Nullable [] findNullRows(VectorView[] views, int rowCount) {
    boolean[] nulls = null;
    for (VectorView view : views) {
      boolean[] flags = view.flat().nulls();
      if (flags != null) {
        nulls = nulls == null ? new boolean[rowCount] : nulls;
        for (int row = 0; row < rowCount; row++) {
          nulls[row] |= flags[view.index(row)];
        }
      }
    }
    return nulls;
  }
}
