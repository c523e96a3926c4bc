package io.nyala.storage.column;

import io.nyala.spi.vector.ByteCodes;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.DictionaryVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorSizes;
import org.jspecify.annotations.Nullable;

/**
 * A page of dictionary-encoded strings. All pages of a column share the dictionary.
 *
 * @param indexLowBytes lowest eight bits of each row's dictionary index
 * @param indexHighBytes next eight bits of each index; null if the dictionary has at most 256
 *     entries
 */
@SuppressWarnings("ArrayRecordComponent") // equals() is never called on this record
record PackedDictionaryStrings(
    BytesVector dictionary, byte[] indexLowBytes, byte @Nullable [] indexHighBytes)
    implements PackedPage {
  static final int MAX_DICTIONARY_SIZE = 1 << 16;

  static PackedDictionaryStrings of(BytesVector dictionary, int[] ids) {
    byte[] low = new byte[ids.length];
    byte[] high = dictionary.size() > 1 << 8 ? new byte[ids.length] : null;
    for (int i = 0; i < ids.length; i++) {
      low[i] = (byte) ids[i];
      if (high != null) {
        high[i] = (byte) (ids[i] >>> 8);
      }
    }
    return new PackedDictionaryStrings(dictionary, low, high);
  }

  @Override
  public @Nullable ByteCodes undecoded(int from) {
    return indexHighBytes == null ? new ByteCodes(dictionary, indexLowBytes, from) : null;
  }

  @Override
  public Vector read(int from, int count) {
    int[] ids = new int[count];
    for (int i = 0; i < count; i++) {
      ids[i] = indexLowBytes[from + i] & 0xff;
    }
    for (int i = 0; indexHighBytes != null && i < count; i++) {
      ids[i] |= (indexHighBytes[from + i] & 0xff) << 8;
    }
    return new DictionaryVector(count, dictionary, ids);
  }

  @Override
  public Vector read(int from, int[] rows, int selectedCount) {
    int[] ids = new int[selectedCount];
    for (int i = 0; i < selectedCount; i++) {
      int row = from + rows[i];
      ids[i] =
          indexLowBytes[row] & 0xff
              | (indexHighBytes == null ? 0 : (indexHighBytes[row] & 0xff) << 8);
    }
    return SelectedValues.ofDictionary(dictionary, ids, selectedCount);
  }

  /**
   * Returns the heap size of the page in bytes. The dictionary is not counted, because all pages
   * share it.
   */
  @Override
  public long bytes() {
    return 40 + VectorSizes.of(indexLowBytes) + VectorSizes.of(indexHighBytes);
  }
}
