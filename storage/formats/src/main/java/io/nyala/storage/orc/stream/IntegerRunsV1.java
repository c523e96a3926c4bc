package io.nyala.storage.orc.stream;

/**
 * Decodes version 1 of ORC's integer run-length encoding. Each run begins with a control byte. If
 * that byte is between 0 and 127, the run has 3 to 130 values with a constant difference between
 * neighbors. A negative control byte -n means that n literal values follow.
 */
final class IntegerRunsV1 extends IntegerRunDecoder {
  private static final int MIN_REPEATED_RUN_LENGTH = 3;

  private final boolean signed;

  IntegerRunsV1(ByteWindow window, boolean signed) {
    super(window);
    this.signed = signed;
  }

  @Override
  int peekRunLength() {
    int control = window.data[window.position];
    return control < 0 ? -control : control + MIN_REPEATED_RUN_LENGTH;
  }

  @Override
  void decodeRun(long[] target, int from, int length) {
    if (window.data[window.position++] >= 0) {
      if (window.position >= window.limit) {
        throw new CorruptStreamException("the stream ends in the middle of a run of integers");
      }
      int step = window.data[window.position++];
      long value = readValue();
      for (int i = 0; i < length; i++) {
        target[from + i] = value;
        value += step;
      }
      return;
    }
    for (int i = 0; i < length; i++) {
      target[from + i] = readValue();
    }
  }

  @Override
  int readRepeatedRun() {
    byte[] data = window.data;
    int start = window.position;
    if (window.limit - start < 3 || data[start] < 0 || data[start + 1] != 0) {
      return 0;
    }
    int length = peekRunLength();
    window.position = start + 2;
    repeatedValue = readValue();
    return length;
  }

  private long readValue() {
    long value = readVarint();
    return signed ? decodeZigzag(value) : value;
  }
}
