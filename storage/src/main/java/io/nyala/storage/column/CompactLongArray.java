package io.nyala.storage.column;

/**
 * An array of unsigned integers, stored with the smallest width (1, 2, 4 or 8 bytes) that fits all
 * of them. Immutable. The records below may have array components, because equals() is never called
 * on them.
 */
sealed interface CompactLongArray {
  /**
   * Creates an array that holds {@code values[i] - minimum} for the first {@code size} values.
   *
   * @param minimum the base value, which is subtracted from each number
   * @param range the largest of the differences {@code values[i] - minimum}, as an unsigned number
   */
  static CompactLongArray of(long[] values, int size, long minimum, long range) {
    if (range >>> Byte.SIZE == 0) {
      byte[] small = new byte[size];
      for (int i = 0; i < size; i++) {
        small[i] = (byte) (values[i] - minimum);
      }
      return new InBytes(small);
    }
    if (range >>> Character.SIZE == 0) {
      char[] small = new char[size];
      for (int i = 0; i < size; i++) {
        small[i] = (char) (values[i] - minimum);
      }
      return new InChars(small);
    }
    if (range >>> Integer.SIZE == 0) {
      int[] small = new int[size];
      for (int i = 0; i < size; i++) {
        small[i] = (int) (values[i] - minimum);
      }
      return new InInts(small);
    }
    long[] differences = new long[size];
    for (int i = 0; i < size; i++) {
      differences[i] = values[i] - minimum;
    }
    return new InLongs(differences);
  }

  /** Reads consecutive numbers and adds {@code minimum} to each. */
  void read(int from, int count, long minimum, long[] target);

  /** Reads the numbers at {@code from + rows[i]} and adds {@code minimum} to each. */
  void read(int from, int[] rows, int selectedCount, long minimum, long[] target);

  long heapBytes();

  /** Stores each number in one byte. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record InBytes(byte[] values) implements CompactLongArray {
    @Override
    public void read(int from, int count, long minimum, long[] target) {
      byte[] small = values;
      for (int i = 0; i < count; i++) {
        target[i] = minimum + (small[from + i] & 0xff);
      }
    }

    @Override
    public void read(int from, int[] rows, int selectedCount, long minimum, long[] target) {
      for (int i = 0; i < selectedCount; i++) {
        target[i] = minimum + (values[from + rows[i]] & 0xff);
      }
    }

    @Override
    public long heapBytes() {
      return 32L + values.length;
    }
  }

  /** Stores each number in two bytes. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record InChars(char[] values) implements CompactLongArray {
    @Override
    public void read(int from, int count, long minimum, long[] target) {
      char[] small = values;
      for (int i = 0; i < count; i++) {
        target[i] = minimum + small[from + i];
      }
    }

    @Override
    public void read(int from, int[] rows, int selectedCount, long minimum, long[] target) {
      for (int i = 0; i < selectedCount; i++) {
        target[i] = minimum + values[from + rows[i]];
      }
    }

    @Override
    public long heapBytes() {
      return 32L + 2L * values.length;
    }
  }

  /** Stores each number in four bytes. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record InInts(int[] values) implements CompactLongArray {
    @Override
    public void read(int from, int count, long minimum, long[] target) {
      int[] small = values;
      for (int i = 0; i < count; i++) {
        target[i] = minimum + (small[from + i] & 0xffffffffL);
      }
    }

    @Override
    public void read(int from, int[] rows, int selectedCount, long minimum, long[] target) {
      for (int i = 0; i < selectedCount; i++) {
        target[i] = minimum + (values[from + rows[i]] & 0xffffffffL);
      }
    }

    @Override
    public long heapBytes() {
      return 32L + 4L * values.length;
    }
  }

  /** Stores each number in eight bytes. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record InLongs(long[] values) implements CompactLongArray {
    @Override
    public void read(int from, int count, long minimum, long[] target) {
      for (int i = 0; i < count; i++) {
        target[i] = minimum + values[from + i];
      }
    }

    @Override
    public void read(int from, int[] rows, int selectedCount, long minimum, long[] target) {
      for (int i = 0; i < selectedCount; i++) {
        target[i] = minimum + values[from + rows[i]];
      }
    }

    @Override
    public long heapBytes() {
      return 32L + 8L * values.length;
    }
  }
}
