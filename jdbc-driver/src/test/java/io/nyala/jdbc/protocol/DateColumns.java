package io.nyala.jdbc.protocol;

/** Creates columns of dates for the tests of other packages. */
public final class DateColumns {
  private DateColumns() {}

  public static ColumnData.Dates of(int... epochDays) {
    return new ColumnData.Dates(new byte[0], epochDays);
  }
}
