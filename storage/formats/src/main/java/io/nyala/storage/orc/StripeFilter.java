package io.nyala.storage.orc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.hadoop.hive.ql.io.sarg.SearchArgument;
import org.apache.orc.OrcProto;
import org.apache.orc.StripeInformation;
import org.apache.orc.StripeStatistics;
import org.apache.orc.impl.ReaderImpl;
import org.apache.orc.impl.RecordReaderImpl.SargApplier;
import org.apache.orc.impl.SchemaEvolution;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates a search argument (the scan's filter in ORC's form) against the statistics of a stripe.
 * These statistics are stored at the end of the file, so they are available before the stripe is
 * read. After this evaluation, the stripe's row index often need not be read. The index is needed
 * only if the stripe may have both matching and non-matching rows. Used by one thread at a time.
 */
final class StripeFilter {
  /**
   * The row group size that is passed to the ORC library (orc-core), which evaluates filters only
   * on row groups. The size exceeds the number of rows in any stripe, so that the library treats
   * each stripe as one row group.
   */
  private static final long WHOLE_STRIPE_GROUP_SIZE = 1L << 40;

  /**
   * Says how many rows of a stripe match the filter, according to the statistics. SOME is also used
   * if the statistics give no answer.
   */
  enum Coverage {
    NONE,
    SOME,
    /** All rows match, except possibly those in which a compared column is NULL. */
    ALL
  }

  private final ReaderImpl file;
  private final StatisticsTrustPolicy trustedStatistics;
  private final SearchArgumentWithColumns matchingRowsCondition;
  private final SearchArgumentWithColumns nonMatchingRowsCondition;

  /**
   * A placeholder encoding for each column of the file. The real encodings are in the stripe's
   * footer, which this class does not read.
   */
  private final List<OrcProto.ColumnEncoding> placeholderEncodings;

  /** The statistics by stripe and column; null until they are first needed. */
  private @Nullable List<List<OrcProto.ColumnStatistics>> statistics;

  /**
   * Creates a filter.
   *
   * @param argument selects the rows that the scan needs
   * @param negation selects the other rows
   */
  StripeFilter(
      ReaderImpl file,
      StatisticsTrustPolicy trustedStatistics,
      SchemaEvolution evolution,
      SearchArgument argument,
      SearchArgument negation) {
    this.file = file;
    this.trustedStatistics = trustedStatistics;
    this.matchingRowsCondition = new SearchArgumentWithColumns(file, evolution, argument);
    this.nonMatchingRowsCondition = new SearchArgumentWithColumns(file, evolution, negation);
    this.placeholderEncodings =
        Collections.nCopies(
            evolution.getFileIncluded().length, OrcProto.ColumnEncoding.getDefaultInstance());
  }

  /** A search argument, with flags that mark which of the file's columns the argument uses. */
  private static final class SearchArgumentWithColumns {
    private final SargApplier applier;
    private final boolean[] isColumnReferenced;

    SearchArgumentWithColumns(ReaderImpl file, SchemaEvolution evolution, SearchArgument argument) {
      this.applier =
          new SargApplier(
              argument,
              WHOLE_STRIPE_GROUP_SIZE,
              evolution,
              file.getWriterVersion(),
              true,
              file.writerUsedProlepticGregorian(),
              true);
      this.isColumnReferenced = new boolean[evolution.getFileIncluded().length];
      applier.setRowIndexCols(isColumnReferenced);
    }
  }

  /** Returns whether the statistics show that none, some or all of the stripe's rows match. */
  Coverage coverageOf(StripeInformation stripe) throws IOException {
    if (!trustedStatistics.areMergedStatisticsTrusted()) {
      return Coverage.SOME;
    }
    List<List<OrcProto.ColumnStatistics>> statisticsByStripe = statistics;
    if (statisticsByStripe == null) {
      statisticsByStripe = readStatistics();
      statistics = statisticsByStripe;
    }
    int number = (int) stripe.getStripeId();
    if (number >= statisticsByStripe.size()
        || statisticsByStripe.get(number).size() < placeholderEncodings.size()) {
      return Coverage.SOME; // some writers leave out the statistics of stripes
    }
    if (!mayMatch(matchingRowsCondition, stripe, statisticsByStripe.get(number))) {
      return Coverage.NONE;
    }
    return mayMatch(nonMatchingRowsCondition, stripe, statisticsByStripe.get(number))
        ? Coverage.SOME
        : Coverage.ALL;
  }

  /**
   * Returns the statistics by stripe and column. If there is only one stripe, its statistics equal
   * those of the whole file. They are then taken from the file's footer, which has already been
   * parsed.
   */
  private List<List<OrcProto.ColumnStatistics>> readStatistics() throws IOException {
    if (file.getStripes().size() == 1) {
      return List.of(file.getOrcProtoFileStatistics());
    }
    List<List<OrcProto.ColumnStatistics>> read = new ArrayList<>();
    for (StripeStatistics stripe : file.getStripeStatistics()) {
      List<OrcProto.ColumnStatistics> columns = new ArrayList<>(placeholderEncodings.size());
      for (int column = 0; column < placeholderEncodings.size(); column++) {
        columns.add(stripe.getColumn(column));
      }
      read.add(columns);
    }
    return read;
  }

  private boolean mayMatch(
      SearchArgumentWithColumns condition,
      StripeInformation stripe,
      List<OrcProto.ColumnStatistics> columns)
      throws IOException {
    OrcProto.RowIndex[] index = new OrcProto.RowIndex[columns.size()];
    for (int column = 0; column < condition.isColumnReferenced.length; column++) {
      if (condition.isColumnReferenced[column]) {
        index[column] =
            OrcProto.RowIndex.newBuilder()
                .addEntry(
                    StatisticsTrustPolicy.toRowIndexEntry(
                        columns.get(column), stripe.getNumberOfRows()))
                .build();
      }
    }
    boolean[] selectedGroups =
        condition.applier.pickRowGroups(
            stripe,
            index,
            new OrcProto.Stream.Kind[columns.size()],
            placeholderEncodings,
            null,
            false);
    return selectedGroups == null || selectedGroups[0];
  }
}
