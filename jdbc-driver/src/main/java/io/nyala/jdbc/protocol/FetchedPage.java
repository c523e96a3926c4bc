package io.nyala.jdbc.protocol;

import java.util.List;

/** The rows that one fetch from the server returns, stored by column. Immutable. */
public final class FetchedPage {
  private final int rowCount;
  private final ColumnData[] columns;

  public FetchedPage(int rowCount, List<ColumnData> columns) {
    this.rowCount = rowCount;
    this.columns = columns.toArray(new ColumnData[0]);
  }

  public int rowCount() {
    return rowCount;
  }

  public ColumnData column(int index) {
    return columns[index];
  }
}
