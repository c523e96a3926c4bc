package io.nyala.transfer.load;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.type.DataType;
import io.nyala.transfer.TransferFormat;
import io.nyala.transfer.exported.ExportedColumn;
import io.nyala.transfer.exported.WorkbookMark;
import io.nyala.transfer.layout.GridTable;
import io.nyala.transfer.read.CellTable;
import io.nyala.transfer.read.CsvGrid;
import io.nyala.transfer.read.EncodingDetector;
import io.nyala.transfer.read.ExportedCsv;
import io.nyala.transfer.read.InputFile;
import io.nyala.transfer.read.RawRow;
import io.nyala.transfer.read.ReadOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Recognizes the files that {@code nyala export} wrote, so that they are read as with {@code
 * --no-guess}. A workbook says so in its properties. A CSV file counts if it has the form of an
 * export, and either that form is distinctive or the file has the columns of the existing table.
 */
final class ExportRecognizer {
  private static final String EMPTY_JSON_ARRAY = "[\n]\n";

  private final List<Column> table;
  private final boolean overwrites;

  /** The types that the table or the user dictates, by normalized name. */
  private final Map<String, DataType> targetTypes;

  /**
   * @param table the columns of the existing table; empty for a new table
   * @param givenTypes the types of {@code --type}, by normalized name
   */
  ExportRecognizer(List<Column> table, Map<String, DataType> givenTypes, boolean overwrites) {
    this.table = table;
    this.overwrites = overwrites;
    this.targetTypes = new HashMap<>(givenTypes);
    table.forEach(column -> targetTypes.put(ColumnNames.normalize(column.name()), column.type()));
  }

  /**
   * Returns the columns of the existing table without rows, if the file is JSON without rows. A
   * file without any byte never empties a table, because it may be the result of a failure.
   */
  Optional<CellTable> findEmptyJson(Path file, String name) throws IOException {
    TransferFormat format = TransferFormat.fromFileName(name).orElse(TransferFormat.CSV);
    long size = Files.size(file);
    boolean isEmpty =
        format == TransferFormat.JSONL
            ? size == 0 && !overwrites
            : size == EMPTY_JSON_ARRAY.length()
                && Files.readString(file, StandardCharsets.ISO_8859_1).equals(EMPTY_JSON_ARRAY);
    return isEmpty && !table.isEmpty()
        ? Optional.of(new NoRows(table.stream().map(Column::name).toList()))
        : Optional.empty();
  }

  private record NoRows(List<String> headings) implements CellTable {
    @Override
    public void read(Consumer<RawRow> visitor) {}
  }

  /** Returns the options with which to read a file. May ask the user. */
  ReadOptions optionsFor(InputFile file, TransferFormat format, ReadOptions given)
      throws IOException {
    if (given.contradictsExport()) {
      return given;
    }
    return switch (format) {
      case XLSX -> forWorkbook(WorkbookMark.readXlsx(file.uncompressedFile()), given);
      case XLS -> forWorkbook(WorkbookMark.readXls(file.uncompressedFile()), given);
      case CSV, TSV -> forCsv(file, format, given);
      default -> given;
    };
  }

  private static ReadOptions forWorkbook(List<Column> recorded, ReadOptions given) {
    if (recorded.isEmpty() || given.extraRows == ReadOptions.ExtraRows.SKIP) {
      return given;
    }
    ReadOptions options = given.copy();
    options.guessesNothing = true;
    options.recordedTypes = recorded.stream().map(Column::type).toList();
    return options;
  }

  private ReadOptions forCsv(InputFile file, TransferFormat format, ReadOptions given)
      throws IOException {
    ReadOptions options = given.copy();
    options.encoding = EncodingDetector.detect(file, given);
    ExportedCsv csv = ExportedCsv.find(file, format, options).orElse(null);
    if (csv == null) {
      return options;
    }
    boolean isForExcel =
        csv.separator() == '\t' && StandardCharsets.UTF_16.equals(options.encoding);
    boolean hasTableColumns = hasTableColumns(csv);
    if (!hasTableColumns
        && !(csv.isDistinctive() && !needsConversionOfText(csv))
        && !(given.guessesNothing && (isForExcel || csv.isDistinctive()))) {
      return options;
    }
    options.isExport = true;
    boolean mayAsk = !given.guessesNothing && !hasTableColumns;
    if (mayAsk && csv.mayHaveThousands() && !given.values.givesDecimalMark()) {
      return options;
    }
    ReadOptions exact = options.copy();
    exact.guessesNothing = true;
    exact.separator = String.valueOf(csv.separator());
    // Other programs write the same form, so totals are a question even if the file fits the table.
    exact.asksAboutTotals = given.extraRows == null && !given.guessesNothing;
    boolean isExport =
        given.extraRows != ReadOptions.ExtraRows.SKIP
            || new GridTable(new CsvGrid(file, format, exact), exact, file.fileConsole())
                .skipsOnlyTotals();
    return isExport ? exact : options;
  }

  private boolean hasTableColumns(ExportedCsv csv) {
    return IntStream.range(0, csv.headings().size())
        .allMatch(i ->
            table.stream()
                .anyMatch(column ->
                    column.name().equalsIgnoreCase(csv.headings().get(i))
                        && csv.columns().get(i).fits(column.type())));
  }

  /** Returns whether text goes into a column of numbers or dates, for which it needs a notation. */
  private boolean needsConversionOfText(ExportedCsv csv) {
    for (int i = 0; i < csv.headings().size(); i++) {
      DataType type = targetTypes.get(ColumnNames.normalize(csv.headings().get(i)));
      ExportedColumn column = csv.columns().get(i);
      if (type != null && column.isText() && !column.fits(type)) {
        return true;
      }
      if (type != null && column.isNumeric() && !type.isNumeric() && !type.isCharacter()) {
        return true;
      }
    }
    return false;
  }
}
