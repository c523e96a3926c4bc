package io.nyala.transfer.value;

/**
 * The notation of the numbers and dates in one column of an imported file.
 *
 * @param currency the currency sign that numbers may carry; empty for none
 * @param centuryWindowStart the start of the 100-year range for two-digit years; 1950 means 1950 to
 *     2049
 * @param acceptsSerialDates whether a plain number is accepted as a date, in the way spreadsheets
 *     store dates as a count of days
 */
public record Notation(
    DecimalMark decimalMark,
    String currency,
    DateOrder dateOrder,
    int centuryWindowStart,
    boolean acceptsSerialDates) {
  /**
   * The notation that {@link ValueText} writes: a decimal point, no currency sign, and
   * year-month-day dates.
   */
  public static final Notation STANDARD =
      new Notation(DecimalMark.POINT, "", DateOrder.YMD, WrittenDate.UNKNOWN_CENTURY, false);
}
