package io.nyala.storage.text;

import io.nyala.spi.vector.Vector;

/** Converts lines to columns, with one row for each line. Used by one thread. */
interface LineFormat {
  /**
   * Parses a batch of lines and returns the projected columns.
   *
   * @param data the bytes of the lines. The returned vectors may refer to this array, so the caller
   *     must not change the array afterwards
   * @param starts position of the first byte of each line
   * @param ends position after the last byte of each line
   * @throws MalformedLineException if a line is not a valid row. Only some formats validate lines
   */
  Vector[] parseLines(byte[] data, int[] starts, int[] ends, int lineCount);
}
