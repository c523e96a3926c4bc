package io.nyala.storage.iceberg.rows;

import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.Decimal128Vector;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.TimestampVector;
import io.nyala.storage.format.ColumnView;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Encodes the key columns of one row as a sequence of longs, called words, for comparison with the
 * keys of equality deletes. Equal keys have equal sequences, and NULL equals NULL. One instance is
 * reused for many rows.
 */
final class EncodedKey {
  private static final VarHandle BYTES_AS_LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** 2^64 divided by the golden ratio, the multiplier of Fibonacci hashing. */
  private static final long HASH_MULTIPLIER = 0x9E3779B97F4A7C15L;

  /**
   * A marker word that distinguishes NULL from all values. NULL is encoded as ESCAPE followed by 0.
   * If the first word of a value happens to equal ESCAPE, that word is encoded as ESCAPE followed
   * by 1.
   */
  private static final long ESCAPE = Long.MIN_VALUE + 1;

  private long[] words = new long[16];
  private int wordCount;
  private long hash;

  /** Replaces the current key with the encoded key columns of one row. */
  void encodeRow(ColumnView[] columns, int row) {
    wordCount = 0;
    hash = 0;
    for (ColumnView column : columns) {
      FlatVector values = column.values();
      int at = column.position(row);
      if (values.isNull(at)) {
        appendWord(ESCAPE);
        appendWord(0);
      } else if (values instanceof LongVector longs) {
        appendFirstWordOfValue(longs.values()[at]);
      } else if (values instanceof BytesVector bytes) {
        appendBytes(bytes.data(), bytes.starts()[at], bytes.lengths()[at]);
      } else if (values instanceof TimestampVector times) {
        appendFirstWordOfValue(times.seconds()[at]);
        appendWord(times.nanos()[at]);
      } else if (values instanceof Decimal128Vector decimals) {
        appendFirstWordOfValue(decimals.high()[at]);
        appendWord(decimals.low()[at]);
      } else {
        appendFirstWordOfValue(Double.doubleToLongBits(((DoubleVector) values).values()[at]));
      }
    }
  }

  private void appendBytes(byte[] data, int start, int count) {
    appendWord(count);
    int next = start;
    for (; next + Long.BYTES <= start + count; next += Long.BYTES) {
      appendWord((long) BYTES_AS_LONGS.get(data, next));
    }
    long rest = 0;
    for (; next < start + count; next++) {
      rest = (rest << Byte.SIZE) | Byte.toUnsignedLong(data[next]);
    }
    appendWord(rest);
  }

  /** Adds the first word of a value, and escapes it if it equals {@link #ESCAPE}. */
  private void appendFirstWordOfValue(long word) {
    appendWord(word);
    if (word == ESCAPE) {
      appendWord(1);
    }
  }

  private void appendWord(long word) {
    if (wordCount == words.length) {
      words = Arrays.copyOf(words, 2 * wordCount);
    }
    words[wordCount++] = word;
    hash = (Long.rotateLeft(hash, 29) ^ word) * HASH_MULTIPLIER;
  }

  /** Returns the array that holds the key. Only its first {@link #wordCount} elements are valid. */
  long[] words() {
    return words;
  }

  int wordCount() {
    return wordCount;
  }

  /**
   * Returns the hash of the key. The high bits of the hash are more evenly distributed than the low
   * bits.
   */
  int hash() {
    return (int) (hash >>> Integer.SIZE);
  }
}
