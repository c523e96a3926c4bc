package io.nyala.spi.vector;

import static java.util.Objects.requireNonNull;

import io.nyala.spi.type.PhysicalKind;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A column that is decoded on first access. If a filter on another column rejects rows, this column
 * need not be decoded for these rows. The vector must be loaded (decoded) before its file reader
 * produces the next batch, and before another thread uses the vector. Not thread-safe.
 */
public final class LazyVector implements Vector {
  private final int size;
  private final PhysicalKind kind;
  private final @Nullable RowLoader selectedRowsLoader;
  private final @Nullable UndecodedValues undecoded;

  /** Decodes all rows; null once all rows are decoded, or skipped rows are lost. */
  private @Nullable Supplier<Vector> allRowsLoader;

  private @Nullable Vector loadedVector;

  /** The result of {@link #loadSelectedRows}; null if that method has not decoded any rows. */
  private @Nullable Vector partiallyLoaded;

  /** For each value of {@link #partiallyLoaded}, its position in this vector. */
  private int[] partiallyLoadedRows = {};

  /** Decodes selected rows and skips the others. */
  @FunctionalInterface
  public interface RowLoader {
    /**
     * @param rows ascending positions, of which the first {@code count} are to be decoded
     * @return a vector with the {@code count} decoded values
     */
    Vector load(int[] rows, int count);
  }

  public LazyVector(int size, PhysicalKind kind, Supplier<Vector> allRowsLoader) {
    this(size, kind, allRowsLoader, null);
  }

  /**
   * @param selectedRowsLoader used instead of {@code allRowsLoader} if only a few rows are needed;
   *     null if decoding selected rows is no cheaper than decoding all rows
   */
  public LazyVector(
      int size,
      PhysicalKind kind,
      Supplier<Vector> allRowsLoader,
      @Nullable RowLoader selectedRowsLoader) {
    this(size, kind, allRowsLoader, selectedRowsLoader, null);
  }

  /**
   * @param undecoded the same rows in a form that filters can test; null if there is none. With
   *     such a view, {@code allRowsLoader} must also work after {@code selectedRowsLoader}.
   */
  public LazyVector(
      int size,
      PhysicalKind kind,
      Supplier<Vector> allRowsLoader,
      @Nullable RowLoader selectedRowsLoader,
      @Nullable UndecodedValues undecoded) {
    this.undecoded = undecoded;
    this.size = size;
    this.kind = requireNonNull(kind);
    this.allRowsLoader = requireNonNull(allRowsLoader);
    this.selectedRowsLoader = selectedRowsLoader;
  }

  /** Returns the decoded vector, which is never lazy. Decodes the column on the first call. */
  public Vector load() {
    Vector result = loadedVector;
    if (result == null) {
      Supplier<Vector> loader = allRowsLoader;
      result =
          loader != null
              ? requireValidLoaderResult(loader.get(), size)
              : expandToFullSize(requireNonNull(partiallyLoaded));
      loadedVector = result;
      allRowsLoader = null;
    }
    return result;
  }

  /**
   * Decodes only the selected rows. Does nothing if the column has already been decoded or has no
   * {@link RowLoader}. After a partial decoding, the rows that were not selected have arbitrary
   * values, unless the column has {@link UndecodedValues}.
   *
   * @param rows row positions in ascending order. The first {@code count} positions are decoded;
   *     there must be at least one. The caller must not change the array afterwards.
   * @return a vector of the selected rows; null if nothing was decoded
   */
  public @Nullable Vector loadSelectedRows(int[] rows, int count) {
    RowLoader selectiveLoader = selectedRowsLoader;
    if (selectiveLoader == null || isLoaded() || count == 0) {
      return null;
    }
    Vector result = requireValidLoaderResult(selectiveLoader.load(rows, count), count);
    partiallyLoaded = result;
    partiallyLoadedRows = rows;
    // A filter may have rejected the other rows without loading this column. If the operator tries
    // again with smaller batches, the filter needs their true values to reject them again.
    if (undecoded == null) {
      allRowsLoader = null;
    }
    return result;
  }

  private Vector requireValidLoaderResult(Vector result, int expected) {
    if (result.size() != expected || result.kind() != kind || result instanceof LazyVector) {
      throw new IllegalStateException(
          "A lazy column should have "
              + expected
              + " values of kind "
              + kind
              + ", but its loader returned "
              + result);
    }
    return result;
  }

  /** Returns a vector of full size in which the decoded rows are at their original positions. */
  private Vector expandToFullSize(Vector part) {
    int[] ids = new int[size];
    if (part instanceof DictionaryVector dictionary) {
      for (int i = 0; i < part.size(); i++) {
        ids[partiallyLoadedRows[i]] = dictionary.ids()[i];
      }
      return new DictionaryVector(size, dictionary.dictionary(), ids);
    }
    for (int i = 0; i < part.size(); i++) {
      ids[partiallyLoadedRows[i]] = i;
    }
    return new DictionaryVector(size, (FlatVector) part, ids);
  }

  /** Returns whether all or some rows are decoded. */
  public boolean isLoaded() {
    return loadedVector != null || partiallyLoaded != null;
  }

  /** Returns a view for filters that needs no decoding; null if the column must be loaded. */
  public @Nullable IntegerView undecodedIntegers() {
    return undecoded instanceof IntegerView integers ? integers : null;
  }

  /** Like {@link #undecodedIntegers}, for a column with a small dictionary. */
  public @Nullable ByteCodes undecodedCodes() {
    return undecoded instanceof ByteCodes codes ? codes : null;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public PhysicalKind kind() {
    return kind;
  }

  @Override
  public boolean mayHaveNulls() {
    return load().mayHaveNulls();
  }

  @Override
  public boolean isNull(int position) {
    return load().isNull(position);
  }

  @Override
  public long retainedBytes() {
    Vector result = loadedVector == null ? partiallyLoaded : loadedVector;
    return result == null ? 0 : result.retainedBytes();
  }
}
