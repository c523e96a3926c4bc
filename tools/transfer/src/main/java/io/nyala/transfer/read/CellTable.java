package io.nyala.transfer.read;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** The data rows of a CSV, JSON or Excel file. Titles, the header and totals are not included. */
public interface CellTable {
  /** Passes each data row to the visitor. Can be called several times. */
  void read(Consumer<RawRow> visitor) throws IOException;

  /**
   * Returns the column names as they appear in the file. A name may be empty or repeated. The list
   * is complete only after the first {@link #read}. Rows may have more cells than there are names.
   */
  List<String> headings();

  /** Prints what the last {@link #read} has made of each line or record. */
  default void printAccount() {}

  /** Returns the separator of a CSV file; 0 for other files. */
  default char separator() {
    return 0;
  }
}
