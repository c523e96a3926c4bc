package io.nyala.transfer.load;

import io.nyala.cli.client.ConsolePrompter;
import io.nyala.cli.client.Printable;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.expression.ByteString;
import io.nyala.spi.type.DataType;
import io.nyala.transfer.columnar.ColumnarFile;
import io.nyala.transfer.columnar.RowBatcher;
import io.nyala.transfer.detect.TableProfile;
import io.nyala.transfer.read.ReadOptions;
import io.nyala.transfer.value.Cell;
import io.nyala.transfer.value.CellConverter;
import io.nyala.transfer.value.ColumnRules;
import io.nyala.transfer.value.DateOrder;
import io.nyala.transfer.value.DatePattern;
import io.nyala.transfer.value.DecimalMark;
import io.nyala.transfer.value.Notation;
import io.nyala.transfer.value.ValueText;
import io.nyala.transfer.value.WrittenDate;
import io.nyala.transfer.value.WrittenNumber;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An imported ORC, Parquet or Avro file. Such a file declares the types of its columns, so they
 * need not be inferred.
 */
final class FileWithSchema implements IncomingFile {
  private final ColumnarFile file;
  private final ConsolePrompter console;
  private final List<String> names;
  private final List<DataType> types;
  private final List<ColumnRules> rules;
  private final int centuryWindowStart;
  private final Set<String> nullTextsOfAllColumns;
  private long rowNumber;

  FileWithSchema(ColumnarFile file, ReadOptions options, ConsolePrompter console) {
    this.file = file;
    this.console = console;
    this.names = ColumnNames.toDistinctNames(file.columns().stream().map(Column::name).toList());
    this.types =
        file.columns().stream().map(column -> ColumnNames.normalizeFields(column.type())).toList();
    this.rules = names.stream().map(name -> ColumnNames.rulesFor(name, options)).toList();
    this.nullTextsOfAllColumns = options.nullTexts;
    this.centuryWindowStart =
        Objects.requireNonNullElse(options.centuryWindowStart, WrittenDate.UNKNOWN_CENTURY);
  }

  @Override
  public ConsolePrompter fileConsole() {
    return console;
  }

  @Override
  public List<String> columnNames() {
    return names;
  }

  @Override
  public DataType proposeType(int column) {
    ColumnRules own = rules.get(column);
    if (!own.isNamed() || TableProfile.isTemporal(types.get(column))) {
      return types.get(column);
    }
    return own.epoch() == null && own.datePatterns().stream().noneMatch(DatePattern::hasTime)
        ? DataType.DATE
        : DataType.TIMESTAMP;
  }

  /**
   * Returns false only for a DECIMAL column whose precision is too high for DOUBLE. Integer columns
   * are not checked here. Each integer is checked later, when it is converted.
   */
  @Override
  public boolean fitsDouble(int column) {
    return !(types.get(column) instanceof DataType.DecimalType decimal)
        || decimal.precision() <= WrittenNumber.DIGITS_OF_DOUBLE;
  }

  @Override
  public void read(List<ColumnMapping> mappings, RowBatcher target) throws IOException {
    checkOptions(mappings);
    rowNumber = 0;
    file.read(
        values -> {
          rowNumber++;

          for (ColumnMapping mapping : mappings) {
            Object value = values[mapping.source()];
            DataType type = types.get(mapping.source());
            Set<String> nullTexts = rules.get(mapping.source()).nullTexts();
            if (value != null
                && !nullTexts.isEmpty()
                && nullTexts.contains(ValueText.of(type, value))) {
              value = null;
            }
            target.set(
                mapping.target(),
                value == null || type.equals(mapping.type())
                    ? value
                    : convertValue(value, type, mapping));
          }
          target.endRow();
        });
    console.note("Read " + Printable.countWithNoun(rowNumber, "record") + ": all as rows");
  }

  /** Tells the user about options that would have no effect. */
  private void checkOptions(List<ColumnMapping> mappings) {
    if (!nullTextsOfAllColumns.isEmpty()) {
      console.note(
          "--null does not apply to Parquet, ORC and Avro files. Use --null-in <column>=<text>");
    }
    boolean hasTime =
        mappings.stream().anyMatch(mapping -> TableProfile.isTemporal(mapping.type()));
    for (ColumnMapping mapping : mappings) {
      ColumnRules own = rules.get(mapping.source());
      if (own.isNamed()) {
        TableProfile.requireTemporal(names.get(mapping.source()), mapping.type(), console);
      } else if (!hasTime && !own.datePatterns().isEmpty()) {
        throw console.error(
            "The file declares the types of its columns, and has no dates. Name the column, as in --date-pattern <column>=<pattern>");
      }
    }
  }

  /**
   * Converts a value to another type. Some programs write their strings as bytes. Conversions
   * between text and bytes therefore use UTF-8, as CAST does.
   */
  private @Nullable Object convertValue(Object value, DataType type, ColumnMapping mapping) {
    if (value instanceof String text && mapping.type().equals(DataType.BINARY)) {
      return new ByteString(text.getBytes(StandardCharsets.UTF_8));
    }
    Cell cell = ValueText.toCell(type, value);
    ColumnRules own = rules.get(mapping.source());
    try {
      if (TableProfile.isTemporal(mapping.type()) && (type.isCharacter() || type.isNumeric())) {
        requireKnownOrder(cell, own);
        return CellConverter.convert(cell, mapping.type(), dateNotation(own, type));
      }
      if (type.isCharacter() && mapping.type().isNumeric() && own.decimalMark() != null) {
        return CellConverter.convert(
            cell, mapping.type(), Notation.ofNumbers(own.decimalMark(), ""));
      }
      return CellConverter.convertInStandardNotation(
          value instanceof ByteString bytes ? Cell.ofText(decode(bytes)) : cell, mapping.type());
    } catch (IllegalArgumentException e) {
      throw typeMismatchError(cell.text(), mapping, "row", rowNumber, e);
    }
  }

  /** Refuses a date such as 01/02/24 if the options give its century, but not its order. */
  private void requireKnownOrder(Cell cell, ColumnRules own) {
    if (centuryWindowStart != WrittenDate.UNKNOWN_CENTURY
        && own.dateOrder() == null
        && own.datePatterns().isEmpty()) {
      WrittenDate date = WrittenDate.parse(cell.strippedText());
      if (date != null && date.dependsOnOrder()) {
        throw new IllegalArgumentException("needs --date-order");
      }
    }
  }

  private Notation dateNotation(ColumnRules own, DataType type) {
    return new Notation(
        DecimalMark.POINT,
        "",
        Objects.requireNonNullElse(own.dateOrder(), DateOrder.YMD),
        centuryWindowStart,
        own.isNamed() || type.isCharacter() || own.epoch() == null ? own.datePatterns() : List.of(),
        own.epoch());
  }

  private static String decode(ByteString bytes) {
    try {
      return StandardCharsets.UTF_8
          .newDecoder()
          .decode(ByteBuffer.wrap(bytes.toByteArray()))
          .toString();
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("(in Base64) is not text in UTF-8", e);
    }
  }
}
