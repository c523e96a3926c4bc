package io.nyala.server.schedule.fill;

import io.nyala.planner.parser.FillPartitions;
import io.nyala.planner.parser.FillPartitions.PeriodUnit;
import io.nyala.planner.parser.InspectionStatement.ShowPartitions;
import io.nyala.planner.parser.Statement;
import io.nyala.planner.parser.Statement.Insert;
import io.nyala.planner.parser.Statement.PartitionKey;
import io.nyala.server.ddl.partition.PartitionSpecs;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.partition.PartitionValues;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Builds the INSERT and the AFTER clause of a FILL PARTITIONS statement for a given period (hour,
 * day or month), by replacing the references to the period in their text. The AFTER clause names
 * the partitions that must exist before a period is filled.
 *
 * @param parser parses a statement with the settings of the session
 */
record FillTemplate(FillPartitions fill, Periods periods, Function<String, Statement> parser) {
  /**
   * An arbitrary fixed time from which sample partition values are computed. These values become
   * part of a name that is stored with the table (see {@link #markName}), so this constant must
   * never change.
   */
  private static final LocalDateTime REFERENCE_TIME = LocalDateTime.of(2001, 2, 3, 16, 0);

  String insertText(long period) {
    return periods.substitute(fill.insert(), period);
  }

  Insert insert(long period) {
    if (parser.apply(insertText(period)) instanceof Insert insert && insert.overwrite()) {
      return insert;
    }
    throw unsuitableInsertError();
  }

  /**
   * Returns the entries of the AFTER clause for a period, each of the form {@code table PARTITION
   * (…)}.
   */
  List<String> inputTexts(long period) {
    return fill.inputs().stream().map(input -> periods.substitute(input, period)).toList();
  }

  ShowPartitions parseInput(String text) {
    return (ShowPartitions) parser.apply("show partitions " + text);
  }

  /**
   * Returns the name under which the table stores the list of filled periods. Statements that fill
   * the same partitions get the same name. Editing a statement's SELECT or its range of periods
   * therefore does not cause filled periods to be filled again.
   */
  String markName() {
    Insert insert = insert(periods.periodContaining(REFERENCE_TIME));
    return "fill/"
        + fill.unit()
        + insert.branch().map(branch -> "/" + branch).orElse("")
        + "/"
        + staticPartitionValues(insert);
  }

  /**
   * Requires that each period writes its own partition, so that no period overwrites the rows of
   * another period.
   *
   * @param columns columns of the target. A column's type can make different values equal:
   *     VARCHAR(7), for example, truncates all days of a month to the same text
   */
  void requireDistinctTargets(List<Column> columns) {
    List<Long> samples =
        Stream.of(
                REFERENCE_TIME,
                REFERENCE_TIME.plusHours(fill.unit() == PeriodUnit.HOUR ? 1 : 0),
                REFERENCE_TIME.plusDays(1),
                REFERENCE_TIME.plusMonths(1),
                REFERENCE_TIME.plusYears(1))
            .map(periods::periodContaining)
            .distinct()
            .toList();
    List<Insert> inserts = samples.stream().map(this::insert).toList();
    if (inserts.stream().map(insert -> typedPartitionValues(insert, columns)).distinct().count()
            < inserts.size()
        || inserts.stream().map(FillTemplate::targetName).distinct().count() > 1) {
      throw unsuitableInsertError();
    }
  }

  private static Map<String, Object> typedPartitionValues(Insert insert, List<Column> columns) {
    Map<String, Object> values = new TreeMap<>(staticPartitionValues(insert));
    for (Column column : columns) {
      values.computeIfPresent(
          column.name(), (name, text) -> PartitionValues.parse(column.type(), (String) text));
    }
    return values;
  }

  private static String targetName(Insert insert) {
    return insert.target().resolve("default") + "." + insert.branch().orElse("");
  }

  private static Map<String, String> staticPartitionValues(Insert insert) {
    Map<String, String> values = new TreeMap<>();
    for (PartitionKey key : insert.partition()) {
      key.value()
          .ifPresent(value -> values.put(key.column().name(), PartitionSpecs.constantText(value)));
    }
    return values;
  }

  private static NyalaException unsuitableInsertError() {
    return HiveErrors.semanticError(
        "FILL PARTITIONS needs one INSERT OVERWRITE TABLE that writes a different partition of the"
            + " same table for each period. Write for example PARTITION (day = '${period}'),"
            + " with a partition column whose type holds that value");
  }
}
