package io.nyala.storage.orc;

import java.util.List;
import org.apache.orc.OrcFile.WriterVersion;
import org.apache.orc.OrcProto;
import org.apache.orc.OrcProto.ColumnStatistics;
import org.apache.orc.impl.ReaderImpl;
import org.jspecify.annotations.Nullable;

/**
 * Decides which statistics and Bloom filters of one ORC file may be used to skip data. All code
 * that skips stripes or row groups must use this class. Statistics that are missing, incomplete or
 * known to be wrong are ignored, so the rows that they describe are read.
 *
 * <table>
 * <caption>Known bugs of ORC writers</caption>
 * <tr><th>writer</th><th>what is wrong</th></tr>
 * <tr><td>ORC Java without row index (orc.create.index=false, orc.row.index.stride=0)</td>
 * <td>stripe and file statistics lack the value count and the NULL flag</td></tr>
 * <tr><td>Hive 0.11 to 0.14 (writer version ORIGINAL)</td>
 * <td>HIVE-8732: stripe and file statistics may have a wrong maximum</td></tr>
 * <tr><td>ORC C++ before 1.5.3</td>
 * <td>ORC-415: the NULL flag reflects only the last batch that was written</td></tr>
 * <tr><td>ORC C++ 1.6.0 to 1.6.11 and 1.7.0</td>
 * <td>ORC-1024: Bloom filters hash numbers differently from ORC Java</td></tr>
 * <tr><td>cuDF</td><td>ORC-1482: statistics of numeric columns lack the minimum and maximum</td></tr>
 * <tr><td>Presto, Trino</td><td>string statistics may lack the minimum or the maximum, because long values are omitted</td></tr>
 * </table>
 *
 * <p>The ORC library (orc-core) itself handles two more bugs: wrong timestamp statistics from
 * writers without the fix for ORC-135, and wrong decimal statistics from writers without the fix
 * for ORC-517.
 */
final class StatisticsTrustPolicy {
  /** The number by which a file's footer identifies the ORC C++ writer. */
  private static final int CPP_WRITER_ID = 1;

  /**
   * The versions of ORC C++ that write wrong Bloom filters, as listed in orc-core's
   * RecordReaderImpl. Older releases of ORC C++ do not record their version in the file, so the
   * Bloom filters of ORC C++ files without a version are not trusted either.
   */
  private static final List<String> BAD_BLOOM_FILTER_VERSIONS =
      List.of(
          "1.6.0", "1.6.1", "1.6.2", "1.6.3", "1.6.4", "1.6.5", "1.6.6", "1.6.7", "1.6.8", "1.6.9",
          "1.6.10", "1.6.11", "1.7.0");

  private final boolean stripeAndFileStatisticsTrusted;
  private final boolean bloomFiltersTrusted;
  private final long fileRowCount;
  private final List<ColumnStatistics> fileStatistics;

  StatisticsTrustPolicy(ReaderImpl file) {
    this(
        file.getWriterVersion(),
        file.getFileTail().getFooter(),
        file.getNumberOfRows(),
        file.getOrcProtoFileStatistics());
  }

  StatisticsTrustPolicy(
      WriterVersion version,
      OrcProto.Footer footer,
      long rows,
      List<ColumnStatistics> fileStatistics) {
    this.stripeAndFileStatisticsTrusted = version != WriterVersion.ORIGINAL;
    this.bloomFiltersTrusted = !hasWrongBloomFilters(footer);
    this.fileRowCount = rows;
    this.fileStatistics = fileStatistics;
  }

  private static boolean hasWrongBloomFilters(OrcProto.Footer footer) {
    if (footer.getWriter() != CPP_WRITER_ID) {
      return false;
    }
    String version = footer.getSoftwareVersion();
    int suffix = version.indexOf('-');
    return version.isEmpty()
        || BAD_BLOOM_FILTER_VERSIONS.contains(suffix < 0 ? version : version.substring(0, suffix));
  }

  /**
   * Returns whether the merged statistics can be trusted. These are the statistics of stripes and
   * of the whole file, which the writer computes by merging the statistics of row groups.
   */
  boolean areMergedStatisticsTrusted() {
    return stripeAndFileStatisticsTrusted;
  }

  /** Returns whether Bloom filters can be trusted. */
  boolean areBloomFiltersTrusted() {
    return bloomFiltersTrusted;
  }

  /**
   * Returns whether orc-core may use the row index of a column to skip row groups. orc-core uses
   * the statistics of row groups without validating them. This method therefore checks that the
   * writer collected statistics at all: the column's file-level statistics must be complete (see
   * {@link #isComplete}).
   */
  boolean isRowIndexTrusted(int column) {
    return column < fileStatistics.size() && isComplete(fileStatistics.get(column), fileRowCount);
  }

  /**
   * Wraps statistics in a row index entry. Returns an empty entry if the statistics do not cover
   * all {@code rows} rows.
   */
  static OrcProto.RowIndexEntry toRowIndexEntry(ColumnStatistics statistics, long rows) {
    return isComplete(statistics, rows)
        ? OrcProto.RowIndexEntry.newBuilder().setStatistics(statistics).build()
        : OrcProto.RowIndexEntry.getDefaultInstance();
  }

  /**
   * Returns the row index of a column in one stripe, in a form that is safe for evaluating a search
   * argument. The result has an entry for each row group; entries with missing or incomplete
   * statistics are empty.
   *
   * @param index the row index as stored in the file; null if the stripe has no row index
   */
  static OrcProto.RowIndex sanitizedRowIndex(
      OrcProto.@Nullable RowIndex index, long rowsInStripe, int rowsPerGroup) {
    int groups = Math.toIntExact((rowsInStripe + rowsPerGroup - 1) / rowsPerGroup);
    OrcProto.RowIndex.Builder sanitized = OrcProto.RowIndex.newBuilder();
    for (int group = 0; group < groups; group++) {
      boolean hasEntry = index != null && group < index.getEntryCount();
      long rows = Math.min(rowsPerGroup, rowsInStripe - (long) group * rowsPerGroup);
      sanitized.addEntry(
          hasEntry
              ? toRowIndexEntry(index.getEntry(group).getStatistics(), rows)
              : OrcProto.RowIndexEntry.getDefaultInstance());
    }
    return sanitized.build();
  }

  /**
   * Returns a copy of {@code filters} that keeps only the columns with a Bloom filter for every row
   * group. The entries of the other columns are null.
   */
  static OrcProto.BloomFilterIndex[] keepCompleteBloomFilters(
      OrcProto.BloomFilterIndex[] filters, int groups) {
    OrcProto.BloomFilterIndex[] complete = filters.clone();
    for (int column = 0; column < complete.length; column++) {
      if (complete[column] != null && complete[column].getBloomFilterCount() < groups) {
        complete[column] = null;
      }
    }
    return complete;
  }

  /**
   * Returns whether the statistics of a top-level column cover all its rows. If the column has
   * values, both bounds must be present.
   */
  static boolean isComplete(ColumnStatistics statistics, long rows) {
    long values = statistics.getNumberOfValues();
    // If the writer did not store the hasNull flag, a value count of 0 could mean that the writer
    // did not count. In that case only a positive count is accepted.
    boolean isCounted =
        statistics.hasHasNull()
            ? statistics.getHasNull() ? values <= rows : values == rows
            : values > 0 && values <= rows;
    return isCounted && (values == 0 || hasBounds(statistics));
  }

  private static boolean hasBounds(ColumnStatistics statistics) {
    if (statistics.hasIntStatistics()) {
      var integers = statistics.getIntStatistics();
      return integers.hasMinimum() && integers.hasMaximum();
    }
    if (statistics.hasDoubleStatistics()) {
      var doubles = statistics.getDoubleStatistics();
      return doubles.hasMinimum()
          && doubles.hasMaximum()
          && doubles.getMinimum() <= doubles.getMaximum(); // false if a bound is NaN
    }
    if (statistics.hasStringStatistics()) {
      var strings = statistics.getStringStatistics();
      return (strings.hasMinimum() || strings.hasLowerBound())
          && (strings.hasMaximum() || strings.hasUpperBound());
    }
    if (statistics.hasDecimalStatistics()) {
      var decimals = statistics.getDecimalStatistics();
      return decimals.hasMinimum() && decimals.hasMaximum();
    }
    if (statistics.hasDateStatistics()) {
      var dates = statistics.getDateStatistics();
      return dates.hasMinimum() && dates.hasMaximum();
    }
    return true; // other types need no bounds, because orc-core only checks them for NULLs
  }
}
