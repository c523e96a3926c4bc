package io.nyala.storage.parquet.page;

/**
 * Reads the non-NULL values of one page, in order. Results are written to the beginning of the
 * given arrays. There is a subclass for each encoding. A subclass overrides only the methods for
 * the types that its encoding supports. Not thread-safe.
 */
abstract class PageValueDecoder {
  /** Reads BOOLEAN (as 0 and 1), INT32 and INT64. */
  void readLongs(long[] target, int count) {
    throw unsupportedEncodingError("integers");
  }

  /** Reads FLOAT and DOUBLE. */
  void readDoubles(double[] target, int count) {
    throw unsupportedEncodingError("floating-point numbers");
  }

  /** Reads BINARY, FIXED_LEN_BYTE_ARRAY and INT96. */
  void readBytes(ByteValues target, int count) {
    throw unsupportedEncodingError("byte strings");
  }

  abstract void skip(int count);

  private CorruptPageException unsupportedEncodingError(String valueKind) {
    return new CorruptPageException(
        "the encoding of a page ("
            + getClass().getSimpleName()
            + ") does not support "
            + valueKind);
  }
}
