package io.nyala.transfer.detect;

import io.nyala.cli.client.ConsolePrompter;
import io.nyala.transfer.read.ReadOptions;
import io.nyala.transfer.value.Cell;
import io.nyala.transfer.value.DateOrder;
import io.nyala.transfer.value.DecimalMark;
import io.nyala.transfer.value.WrittenDate;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the decimal mark, and the order of day, month and year in dates, for the columns of a
 * file. If a column's values are ambiguous, the option {@code --decimal} or {@code --date-order}
 * decides. Without that option, the column gets the notation of the other columns if they all
 * agree. Otherwise the user is asked.
 */
final class NotationChooser {
  private final List<ColumnProfile> columns;
  private final ReadOptions options;
  private final ConsolePrompter console;
  private @Nullable DecimalMark markChosenByUser;
  private @Nullable DateOrder dateOrderChosenByUser;

  /**
   * The first year of the 100-year range in which two-digit years lie; null until an option or the
   * user has given it.
   */
  private @Nullable Integer centuryWindowStart;

  NotationChooser(List<ColumnProfile> columns, ReadOptions options, ConsolePrompter console) {
    this.columns = columns;
    this.options = options;
    this.console = console;
    this.centuryWindowStart = options.centuryWindowStart;
  }

  DecimalMark chooseDecimalMark(String name, ColumnProfile column) {
    List<DecimalMark> possible = column.bestDecimalMarks();
    ExampleValue example = column.firstAmbiguousNumber;
    if (example == null) {
      return possible.get(0);
    }
    if (options.decimalMark != null) {
      return options.decimalMark;
    }
    if (possible.size() == 1) {
      return possible.get(0);
    }
    Set<DecimalMark> others = EnumSet.noneOf(DecimalMark.class);
    for (ColumnProfile other : columns) {
      if (other.hasOnlyNumbers() && other.bestDecimalMarks().size() == 1) {
        others.addAll(other.bestDecimalMarks());
      }
    }
    if (others.size() == 1) {
      DecimalMark mark = others.iterator().next();
      console.note(
          "Column "
              + name
              + ": "
              + example
              + " is read as "
              + plainNumber(example, mark)
              + ", because other columns have a decimal "
              + optionValue(mark)
              + ". Use --decimal to change that");
      return mark;
    }
    if (markChosenByUser == null) {
      markChosenByUser =
          console.ask(
              "Column " + name + ": " + example + " is ambiguous",
              possible.stream()
                  .map(
                      mark ->
                          new ConsolePrompter.Choice<>(
                              "it means " + plainNumber(example, mark),
                              "--decimal " + optionValue(mark),
                              mark))
                  .toList());
    }
    return markChosenByUser;
  }

  private static String plainNumber(ExampleValue example, DecimalMark mark) {
    return CellClassifier.parseNumberWithEachMark(Cell.withoutTypeHint(example.text()))
        .get(mark)
        .toPlainString();
  }

  private static String optionValue(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  DateOrder chooseDateOrder(String name, DateProfile dates) {
    List<DateOrder> possible = dates.possibleOrders();
    ExampleValue example = dates.firstDependingOnOrder;
    if (example == null) {
      return DateOrder.DMY;
    }
    if (options.dateOrder != null) {
      return options.dateOrder;
    }
    if (possible.isEmpty()) {
      throw console.error(
          "Column "
              + name
              + " has no order of day and month that fits both "
              + dates.firstInvalidValueByOrder.get(DateOrder.DMY)
              + " and "
              + dates.firstInvalidValueByOrder.get(DateOrder.MDY)
              + ". Correct the file, or add --type "
              + name
              + "=string");
    }
    // With two-digit years, one mistyped date such as 31.04.24 (31 April) leaves year-month-day as
    // the only valid order. That order is probably wrong, so the user must confirm it.
    if (possible.equals(List.of(DateOrder.YMD))) {
      throw console.error(
          "Column "
              + name
              + ": "
              + dates.firstInvalidValueByOrder.get(DateOrder.DMY)
              + " is not a date with the day first, and the only order that fits all dates has"
              + " the year first."
              + " Correct the value, or add --date-order ymd");
    }
    if (possible.size() == 1 || (!dates.hasAmbiguousForm && possible.contains(DateOrder.DMY))) {
      return possible.get(0);
    }
    Set<DateOrder> others = EnumSet.noneOf(DateOrder.class);
    for (ColumnProfile other : columns) {
      if (other.hasOnlyDates()
          && other.dates.hasAmbiguousForm
          && other.dates.possibleOrders().size() == 1) {
        others.addAll(other.dates.possibleOrders());
      }
    }
    if (others.size() == 1 && possible.containsAll(others)) {
      DateOrder order = others.iterator().next();
      console.note(
          "Column "
              + name
              + ": "
              + example
              + " is read as "
              + describeOrder(order)
              + ", like the dates in other columns. Use --date-order to change that");
      return order;
    }
    if (dateOrderChosenByUser == null || !possible.contains(dateOrderChosenByUser)) {
      dateOrderChosenByUser =
          console.ask(
              "Column " + name + ": the order of day and month in " + example + " is ambiguous",
              possible.stream()
                  .map(
                      order ->
                          new ConsolePrompter.Choice<>(
                              describeOrder(order), "--date-order " + optionValue(order), order))
                  .toList());
    }
    return dateOrderChosenByUser;
  }

  private static String describeOrder(DateOrder order) {
    return switch (order) {
      case DMY -> "day, month, year";
      case MDY -> "month, day, year";
      case YMD -> "year, month, day";
    };
  }

  /**
   * Returns the first year of the 100-year range in which two-digit years lie. Asks the user if the
   * column has such years and the range is not known yet.
   */
  int centuryWindowStart(String name, DateProfile dates) {
    if (centuryWindowStart == null && dates.firstWithShortYear != null) {
      centuryWindowStart =
          console.ask(
              "Column " + name + ": the century of " + dates.firstWithShortYear + " is ambiguous",
              Stream.of(2000, 1950, 1930, 1900)
                  .map(
                      year ->
                          new ConsolePrompter.Choice<>(
                              year + " to " + (year + 99), "--first-year " + year, year))
                  .toList());
    }
    return centuryWindowStart == null ? WrittenDate.UNKNOWN_CENTURY : centuryWindowStart;
  }
}
