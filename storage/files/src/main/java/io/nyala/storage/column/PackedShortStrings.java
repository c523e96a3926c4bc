package io.nyala.storage.column;

import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorSizes;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A page of strings of up to 254 bytes. The strings follow each other without gaps, so a row needs
 * only one byte besides its text, for its length or for NULL.
 */
final class PackedShortStrings implements PackedPage {
  private static final int NULL_CODE = 255;

  /** The page keeps the start of one in this many strings. */
  private static final int BLOCK_ROWS = 16;

  private final byte[] data;
  private final byte[] lengthCodes;
  private final int[] blockStarts;
  private final boolean hasNulls;

  /** The length of all strings, as of dates and codes; -1 if their lengths differ. */
  private final int commonLength;

  /** Returns whether the strings are short, and do not share their bytes with each other. */
  static boolean suits(BytesVector strings) {
    long totalBytes = 0;
    for (int row = 0; row < strings.size(); row++) {
      if (strings.lengths()[row] >= NULL_CODE) {
        return false;
      }
      totalBytes += strings.lengths()[row];
    }
    return totalBytes <= strings.data().length;
  }

  PackedShortStrings(BytesVector strings) {
    int totalBytes = 0;
    boolean anyNull = false;
    lengthCodes = new byte[strings.size()];
    blockStarts = new int[strings.size() / BLOCK_ROWS + 1];
    for (int row = 0; row < lengthCodes.length; row++) {
      anyNull |= strings.isNull(row);
      lengthCodes[row] = (byte) (strings.isNull(row) ? NULL_CODE : strings.lengths()[row]);
      totalBytes += lengthOf(row);
      if ((row + 1) % BLOCK_ROWS == 0) {
        blockStarts[(row + 1) / BLOCK_ROWS] = totalBytes;
      }
    }
    hasNulls = anyNull;
    commonLength =
        lengthCodes.length > 0
                && IntStream.range(0, lengthCodes.length)
                    .allMatch(row -> lengthOf(row) == lengthOf(0))
            ? lengthOf(0)
            : -1;
    data = new byte[totalBytes];
    for (int row = 0, start = 0; row < lengthCodes.length; start += lengthOf(row++)) {
      if (lengthOf(row) > 0) {
        System.arraycopy(strings.data(), strings.starts()[row], data, start, lengthOf(row));
      }
    }
  }

  private boolean isNull(int row) {
    return lengthCodes[row] == (byte) NULL_CODE;
  }

  private int lengthOf(int row) {
    return isNull(row) ? 0 : lengthCodes[row] & 0xff;
  }

  private int startOf(int row) {
    if (commonLength >= 0) {
      return row * commonLength;
    }
    int start = blockStarts[row / BLOCK_ROWS];
    for (int earlier = row - row % BLOCK_ROWS; earlier < row; earlier++) {
      start += lengthOf(earlier);
    }
    return start;
  }

  @Override
  public Vector read(int from, int count) {
    int[] starts = new int[count];
    int[] lengths = new int[count];
    int start = startOf(from);
    for (int i = 0; i < count; i++) {
      int length = lengthOf(from + i);
      starts[i] = length == 0 ? 0 : start;
      lengths[i] = length;
      start += length;
    }
    boolean @Nullable [] nulls = hasNulls ? new boolean[count] : null;
    for (int i = 0; nulls != null && i < count; i++) {
      nulls[i] = isNull(from + i);
    }
    return new BytesVector(count, nulls, data, starts, lengths);
  }

  /** Copies the strings, so that a vector of few strings does not keep the whole page in memory. */
  @Override
  public Vector read(int from, int[] rows, int selectedCount) {
    int[] starts = new int[selectedCount];
    int[] lengths = new int[selectedCount];
    boolean @Nullable [] nulls = hasNulls ? new boolean[selectedCount] : null;
    int totalBytes = 0;
    for (int i = 0; i < selectedCount; i++) {
      lengths[i] = lengthOf(from + rows[i]);
      starts[i] = lengths[i] == 0 ? 0 : totalBytes;
      totalBytes += lengths[i];
      if (nulls != null) {
        nulls[i] = isNull(from + rows[i]);
      }
    }
    byte[] selected = new byte[totalBytes];
    for (int i = 0; i < selectedCount; i++) {
      System.arraycopy(data, startOf(from + rows[i]), selected, starts[i], lengths[i]);
    }
    return new BytesVector(selectedCount, nulls, selected, starts, lengths);
  }

  @Override
  public long bytes() {
    return 32 + VectorSizes.of(data) + VectorSizes.of(lengthCodes) + VectorSizes.of(blockStarts);
  }
}
