package io.nyala.storage.parquet;

import java.io.EOFException;
import java.io.IOException;

/**
 * Distinguishes damaged Parquet files from storage failures. The Parquet library reports both as
 * IOException when it reads page headers.
 */
final class ThriftErrors {
  private ThriftErrors() {}

  /**
   * Returns whether an exception was caused by an invalid or truncated Thrift structure instead of
   * an I/O failure. An {@link EOFException} also counts as corruption. The file's length is known
   * in advance, so a read past its end means that an offset or size stored in the file is wrong.
   */
  static boolean isFileCorruption(IOException problem) {
    if (problem instanceof EOFException) {
      return true;
    }
    Throwable cause = problem.getCause();
    if (cause == null) {
      return false;
    }
    while (cause != null) {
      if (cause instanceof IOException && !(cause instanceof EOFException)) {
        return false;
      }
      cause = cause.getCause();
    }
    return true;
  }
}
