package io.nyala.storage.format;

import java.io.IOException;

/** Writes one file with blocking calls. The calls run on I/O threads, one at a time. */
public interface FileWriter {
  /**
   * Appends rows. The first {@code count} entries of {@code rows} give the positions, within {@code
   * columns}, of the rows to append.
   */
  void write(ColumnView[] columns, int[] rows, int count) throws IOException;

  /** Returns the heap bytes that the writer holds at present. */
  long bufferBytes();

  /**
   * Writes buffered rows to the file, so that {@link #bufferBytes} decreases. Does nothing if the
   * format cannot write rows before the file is completed, or if so few rows would make the file
   * slow to read.
   */
  void flush() throws IOException;

  /** Returns the number of rows appended so far. */
  long rows();

  /**
   * Returns the number of bytes that have reached the file, or 0 if the writer does not count them.
   */
  default long writtenBytes() {
    return 0;
  }

  /** Completes the file and returns its length. */
  long finish() throws IOException;

  /** Stops writing without completing the file, which may remain in any state. */
  void abandon();
}
