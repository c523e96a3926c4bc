package io.nyala.transfer.detect;

import io.nyala.cli.client.ConsolePrompter;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import io.nyala.transfer.plain.PlainCell;
import io.nyala.transfer.read.RawRow;
import io.nyala.transfer.read.ReadOptions;
import io.nyala.transfer.value.Cell;
import io.nyala.transfer.value.DateOrder;
import io.nyala.transfer.value.DecimalMark;
import io.nyala.transfer.value.Notation;
import io.nyala.transfer.value.WrittenDate;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Looks at every value of a file, and proposes for each column a type that holds all its values. If
 * a column looks like numbers, dates or booleans but must stay text, a note shows the user the
 * value that prevents the conversion.
 */
public final class TableProfile {
  private static final Pattern DATE_COLUMN_NAME =
      Pattern.compile(".*(date|datum|time|_at|_on)|(date|day)(_.*)?");
  private static final Pattern NUMBER_WITH_UNIT =
      Pattern.compile("[-+]?\\d[\\d.,]*(\\h?%|\\h\\p{L}{1,4})|[A-Z]{3}\\h[-+]?\\d[\\d.,]*");

  /**
   * Spreadsheets store a date as a count of days. For the years 1927 to 2173, that count has five
   * digits.
   */
  private static final int DIGITS_OF_SPREADSHEET_DAY_NUMBER = 5;

  private final List<ColumnProfile> columns = new ArrayList<>();
  private final ReadOptions options;
  private final ConsolePrompter console;
  private final NotationChooser notationChooser;
  private long rowCount;

  /**
   * Whether the file distinguishes text from other values, as JSON does with quotes. A number in
   * quotes is then meant as text.
   */
  private boolean fileDistinguishesText;

  public TableProfile(ReadOptions options, ConsolePrompter console) {
    this.options = options;
    this.console = console;
    this.notationChooser = new NotationChooser(columns, options, console);
  }

  public void add(RawRow row) {
    rowCount++;
    for (int i = 0; i < row.cells().size(); i++) {
      Cell cell = cellOrNull(row, i);
      if (cell != null) {
        column(i).add(row.line(), cell);
        fileDistinguishesText |= cell.kind() == Cell.Kind.TEXT && !cell.text().isEmpty();
      }
    }
  }

  /**
   * Returns a cell of a row; null if the cell is empty, or if the option {@code --null} declares
   * its text to mean NULL.
   */
  public @Nullable Cell cellOrNull(RawRow row, int column) {
    Cell cell = row.cell(column);
    return cell != null
            && !options.nullTexts.isEmpty()
            && options.nullTexts.contains(cell.strippedText())
        ? null
        : cell;
  }

  /** Like {@link RawRow#findPlainCell}, but also declines a cell that an option may make NULL. */
  public boolean findPlainCell(RawRow row, int column, PlainCell cell) {
    return options.nullTexts.isEmpty() && row.findPlainCell(column, cell);
  }

  private ColumnProfile column(int index) {
    while (columns.size() <= index) {
      columns.add(new ColumnProfile());
    }
    return columns.get(index);
  }

  public long rowCount() {
    return rowCount;
  }

  /** Returns the number of columns, counting up to the last column that has a value. */
  public int columnCount() {
    return columns.size();
  }

  public boolean isEmpty(int index) {
    return index >= columns.size() || columns.get(index).isEmpty;
  }

  /** Returns the type for a column; VOID if it has no values. May ask the user. */
  public DataType proposeType(int index, String name) {
    ColumnProfile column = column(index);
    if (column.valueCount == 0) {
      return DataType.VOID;
    }
    boolean isMarkedText = fileDistinguishesText && column.quotedCount == column.valueCount;
    if (column.hasOnlyDates()) {
      return dateType(name, column.dates);
    }
    if (isMarkedText && (column.hasOnlyNumbers() || column.firstNonBoolean == null)) {
      DataType type =
          column.hasOnlyNumbers()
              ? column.numberProfile(column.bestDecimalMarks().get(0)).type()
              : DataType.BOOLEAN;
      return keepAsText(
          name,
          "the file marks its values as text, such as " + column.firstValue,
          typeOptionAdvice(name, type));
    }
    if (column.firstNonBoolean == null) {
      return DataType.BOOLEAN;
    }
    if (column.hasOnlyNumbers()) {
      return numberType(name, column);
    }
    explainWhyText(name, column);
    return DataType.STRING;
  }

  /** Returns whether DOUBLE keeps all digits of a column of numbers. */
  public boolean fitsDouble(int index, String name) {
    ColumnProfile column = column(index);
    return column.numberProfile(notationChooser.chooseDecimalMark(name, column)).fitsDouble();
  }

  private DataType dateType(String name, DateProfile dates) {
    if (dates.firstWithZone != null && dates.firstWithoutZone != null) {
      return keepAsText(
          name,
          dates.firstWithZone + " has a time zone, and " + dates.firstWithoutZone + " has none",
          ". Use --type " + name + "=timestamp to read both in UTC");
    }
    return dates.type();
  }

  private DataType numberType(String name, ColumnProfile column) {
    // A column of codes, such as postal codes, stays text with either decimal mark, so the user is
    // not asked for the mark.
    boolean isCode =
        column.bestDecimalMarks().stream()
            .allMatch(mark -> column.numberProfile(mark).reasonToKeepAsText() != null);
    NumberProfile numbers =
        column.numberProfile(
            isCode
                ? column.bestDecimalMarks().get(0)
                : notationChooser.chooseDecimalMark(name, column));
    if (numbers.firstInvalidValue() != null) {
      throw console.error(
          "Column "
              + name
              + ": "
              + numbers.firstInvalidValue()
              + " does not have the decimal mark of --decimal. Leave the option out");
    }
    DataType type = numbers.type();
    if (type == null || numbers.reasonToKeepAsText() != null) {
      return keepAsText(name, numbers.reasonToKeepAsText(), typeOptionAdvice(name, type));
    }
    if (numbers.integerDigits() == DIGITS_OF_SPREADSHEET_DAY_NUMBER
        && DATE_COLUMN_NAME.matcher(name).matches()) {
      String dateType = type.isInteger() ? "date" : "timestamp";
      console.note(
          "Column "
              + name
              + " has numbers such as "
              + column.firstValue
              + ". If these numbers are spreadsheet dates, use --type "
              + name
              + "="
              + dateType);
    }
    return type;
  }

  private static String typeOptionAdvice(String name, @Nullable DataType type) {
    return type == null ? "" : ". Use --type '" + name + "=" + type.hiveName() + "' to change that";
  }

  private void explainWhyText(String name, ColumnProfile column) {
    NumberProfile numbers = column.numberProfile(column.bestDecimalMarks().get(0));
    String advice = ". Correct the value, or use --null or --skip-line";
    if (column.nestedCount > 0) {
      console.note(
          "Column "
              + name
              + " has arrays or objects, which become JSON text. Use --type to give it a "
              + "nested type");
    } else if (numbers.count() * 2 >= column.valueCount && column.quotedCount < column.valueCount) {
      keepAsText(name, numbers.firstInvalidValue() + " is not a number like the others", advice);
    } else if (column.dates.dateCount * 2 >= column.valueCount) {
      keepAsText(name, column.dates.firstNonDate + " is not a valid date", advice);
    } else if (column.booleanCount * 2 >= column.valueCount) {
      keepAsText(name, column.firstNonBoolean + " is neither true nor false", advice);
    } else if (column.firstValue != null
        && NUMBER_WITH_UNIT.matcher(column.firstValue.text()).matches()) {
      keepAsText(name, column.firstValue + " has a unit", "");
    } else if (numbers.count() * 2 >= column.valueCount && !fileDistinguishesText) {
      keepAsText(name, numbers.firstInvalidValue() + " is not a number like the others", advice);
    }
  }

  private DataType keepAsText(String name, @Nullable String reason, String advice) {
    console.note("Column " + name + " stays text, because " + reason + advice);
    return DataType.STRING;
  }

  /**
   * Returns the notation (decimal mark, currency and date order) for parsing a column's values as
   * {@code type}. May ask the user.
   *
   * @param isTypeGiven whether the user gave the type for this column with an option
   */
  public Notation chooseNotation(int index, String name, DataType type, boolean isTypeGiven) {
    ColumnProfile column = column(index);
    if (column.firstNullWord != null && !type.isCharacter()) {
      console.note(
          "Column " + name + ": values such as " + column.firstNullWord + " are read as NULL");
    }
    if (type.isNumeric()) {
      DecimalMark mark = notationChooser.chooseDecimalMark(name, column);
      String currency = column.numberProfile(mark).currency();
      if (!currency.isEmpty()) {
        console.note(
            "Column " + name + ": the amounts are imported without the currency sign " + currency);
      }
      return new Notation(mark, currency, DateOrder.YMD, WrittenDate.UNKNOWN_CENTURY, false);
    }
    if (type.kind() != TypeKind.DATE
        && type.kind() != TypeKind.TIMESTAMP
        && type.kind() != TypeKind.TIMESTAMPLOCALTZ) {
      return Notation.STANDARD;
    }
    DateProfile dates = column.dates;
    ExampleValue mismatch =
        type.kind() == TypeKind.TIMESTAMPLOCALTZ ? dates.firstWithoutZone : dates.firstWithZone;
    if (mismatch != null) {
      console.note(
          "Column "
              + name
              + " is "
              + type.hiveName()
              + ", so values such as "
              + mismatch
              + " are read in UTC");
    }
    return new Notation(
        isTypeGiven ? notationChooser.chooseDecimalMark(name, column) : DecimalMark.POINT,
        "",
        notationChooser.chooseDateOrder(name, dates),
        notationChooser.centuryWindowStart(name, dates),
        isTypeGiven);
  }
}
