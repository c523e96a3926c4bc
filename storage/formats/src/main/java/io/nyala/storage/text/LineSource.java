package io.nyala.storage.text;

import java.io.Closeable;
import java.io.IOException;
import java.util.function.IntFunction;

/**
 * Supplies the lines of a split. After a call of {@link #nextLines}, {@link #buffer} contains each
 * of the returned lines in full. Reading more data allocates a new buffer and never overwrites the
 * old one, so vectors may keep references to the old buffer. Used by one thread at a time.
 */
interface LineSource extends Closeable {
  /**
   * Finds the next lines, at most {@code maxLines}. Returns how many were found, or 0 at the end of
   * the split. {@code starts} receives the position of each line's first byte in {@link #buffer}.
   * {@code ends} receives the position after each line's last byte.
   */
  int nextLines(int maxLines, int[] starts, int[] ends) throws IOException;

  byte[] buffer();

  /**
   * Converts a position in the buffer to a byte offset in the file, or in the decompressed text of
   * a compressed file. Returns -1 if the lines are not stored as continuous text, as in a
   * SequenceFile.
   */
  long offset(int position);

  /**
   * Returns a function that describes a position in the current buffer for error messages. The
   * function stays valid after the buffer has been replaced.
   */
  IntFunction<String> positionDescriber();

  long bytesRead();
}
