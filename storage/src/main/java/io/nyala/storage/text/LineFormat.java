package io.nyala.storage.text;

import io.nyala.spi.vector.Vector;

/** Converts lines to columns, with one row for each line. Used by one thread. */
interface LineFormat {
  /**
   * Parses a batch of lines and returns the projected columns.
   *
   * @param data the vectors may keep this array, so it must not be changed afterwards
   * @param starts position of the first byte of each line
   * @param ends position after the last byte of each line
   * @throws MalformedLineException for a line that is not a valid row, in formats that check this
   */
  Vector[] read(byte[] data, int[] starts, int[] ends, int lines);
}
