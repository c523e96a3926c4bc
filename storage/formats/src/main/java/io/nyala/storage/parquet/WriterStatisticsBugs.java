package io.nyala.storage.parquet;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Describes the known bugs in the statistics of a Parquet file. The bugs depend on the writer,
 * which is the program that wrote the file. The affected statistics are ignored, because a reader
 * that trusted them would skip matching rows.
 *
 * <table>
 * <caption>Known bugs of Parquet writers</caption>
 * <tr><th>writer</th><th>what is wrong</th></tr>
 * <tr><td>parquet-mr before 1.10, parquet-cpp, Arrow C++ before 6</td>
 * <td>the count of NULLs is too low (apache/doris#67573)</td></tr>
 * <tr><td>Polars</td><td>the count of NULLs is too high, because NULLs are counted again for
 * each page (pola-rs/polars#29321)</td></tr>
 * <tr><td>parquet-cpp (PARQUET-1655), parquet-go (#592), ClickHouse before 25.8 (#83754),
 * Polars (#29347)</td>
 * <td>decimals that are stored as bytes are compared without their sign</td></tr>
 * <tr><td>parquet-rs before 5.2</td>
 * <td>strings are compared by their length first (apache/arrow-rs#643)</td></tr>
 * </table>
 *
 * <p>The numbers after # refer to the projects' GitHub trackers. Old versions of parquet-mr also
 * wrote corrupt string bounds (PARQUET-251). That bug is not listed, because the Parquet library
 * itself ignores those bounds.
 *
 * @param nullCountsTooLow whether the counts of NULLs are too low
 * @param nullCountsTooHigh whether the counts of NULLs are too high
 * @param wrongDecimalBounds whether the bounds (minimum and maximum) are wrong for decimals that
 *     are stored as bytes
 * @param wrongStringBounds whether the bounds of strings are wrong
 */
record WriterStatisticsBugs(
    boolean nullCountsTooLow,
    boolean nullCountsTooHigh,
    boolean wrongDecimalBounds,
    boolean wrongStringBounds) {
  private static final Pattern CREATED_BY_PATTERN =
      Pattern.compile("(.*?)(?:\\s+version\\s+(?:v?(\\d+)(?:\\.(\\d+))?)?.*)?", Pattern.DOTALL);

  /**
   * Returns the known bugs of a writer.
   *
   * @param createdBy the {@code created_by} string of the file, null if there is none
   */
  static WriterStatisticsBugs of(@Nullable String createdBy) {
    Matcher matcher = CREATED_BY_PATTERN.matcher(createdBy == null ? "" : createdBy);
    if (!matcher.matches()) {
      throw new IllegalStateException(
          "The pattern for the created_by field must match every string, but did not match");
    }
    // Major and minor version as one number: 1.10 becomes 1_010.
    int version = 1_000 * parseVersionPart(matcher.group(2)) + parseVersionPart(matcher.group(3));
    String writer = matcher.group(1);
    return switch (writer) {
      case "parquet-mr" -> new WriterStatisticsBugs(version < 1_010, false, false, false);
      case "parquet-cpp" -> new WriterStatisticsBugs(true, false, true, false);
      case "parquet-cpp-arrow" -> new WriterStatisticsBugs(version < 6_000, false, false, false);
      case "parquet-rs" -> new WriterStatisticsBugs(false, false, false, version < 5_002);
      case "Polars" -> new WriterStatisticsBugs(false, true, true, false);
      case "ClickHouse" -> new WriterStatisticsBugs(false, false, version < 25_008, false);
      default -> new WriterStatisticsBugs(false, false, writer.endsWith("parquet-go"), false);
    };
  }

  private static int parseVersionPart(@Nullable String digits) {
    return digits == null || digits.length() > 5 ? 0 : Integer.parseInt(digits);
  }
}
