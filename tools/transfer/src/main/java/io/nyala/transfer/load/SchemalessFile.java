package io.nyala.transfer.load;

import io.nyala.cli.client.ConsolePrompter;
import io.nyala.cli.client.Printable;
import io.nyala.spi.type.DataType;
import io.nyala.transfer.columnar.RowBatcher;
import io.nyala.transfer.detect.TableProfile;
import io.nyala.transfer.layout.GridTable;
import io.nyala.transfer.plain.PlainCell;
import io.nyala.transfer.plain.PlainConverter;
import io.nyala.transfer.read.CellGrid;
import io.nyala.transfer.read.CellTable;
import io.nyala.transfer.read.InputFile;
import io.nyala.transfer.read.RawRow;
import io.nyala.transfer.read.ReadOptions;
import io.nyala.transfer.value.Cell;
import io.nyala.transfer.value.ColumnRules;
import io.nyala.transfer.value.HiveCollections;
import io.nyala.transfer.value.Notation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An imported CSV, JSON or Excel file. Such a file declares no column types, so the types are
 * inferred from its values.
 */
final class SchemalessFile implements IncomingFile {
  private final CellTable table;
  private final boolean isHiveText;
  private final TableProfile profile;
  private final ConsolePrompter console;
  private final List<DataType> recordedTypes;
  private final List<String> names = new ArrayList<>();

  /**
   * For each entry of {@code names}, the index of that column in the file's rows. Columns that have
   * neither a heading nor values are left out.
   */
  private final List<Integer> fileColumnIndexes = new ArrayList<>();

  /**
   * Reads all rows once, to find the column names and to collect the statistics for inferring the
   * types.
   */
  SchemalessFile(CellTable table, ReadOptions options, ConsolePrompter console) throws IOException {
    this(table, profileOf(table, options, console), options, console);
  }

  /** Opens a CSV file. Mostly, one pass finds both its data rows and their types. */
  static SchemalessFile ofCsv(CellGrid grid, ReadOptions options, ConsolePrompter console)
      throws IOException {
    // Options for single columns need the headings, which are known only after that pass.
    if (!options.values.namedColumns().isEmpty()) {
      return new SchemalessFile(new GridTable(grid, options, console), options, console);
    }
    TableProfile profile =
        new TableProfile(options, index -> options.values.rulesFor(name -> false), console);
    GridTable table = new GridTable(grid, options, console, profile::add);
    return new SchemalessFile(
        table,
        table.hasVisitedData() ? profile : profileOf(table, options, console),
        options,
        console);
  }

  private static TableProfile profileOf(
      CellTable table, ReadOptions options, ConsolePrompter console) throws IOException {
    TableProfile profile =
        new TableProfile(options, index -> rulesOf(table, index, options), console);
    table.read(profile::add);
    return profile;
  }

  private SchemalessFile(
      CellTable table, TableProfile profile, ReadOptions options, ConsolePrompter console) {
    this.table = table;
    this.isHiveText = options.isHiveText;
    this.console = console;
    this.recordedTypes = options.recordedTypes;
    this.profile = profile;
    List<String> headings = new ArrayList<>(table.headings());
    boolean hasHeader = !headings.isEmpty();
    headings.addAll(Collections.nCopies(Math.max(0, profile.columnCount() - headings.size()), ""));
    List<String> all = ColumnNames.toDistinctNames(headings);
    profile.finish(all, table.separator());
    for (int i = 0; i < all.size(); i++) {
      String heading = headings.get(i);
      if (heading.isBlank() && profile.isEmpty(i)) {
        continue;
      }
      names.add(all.get(i));
      fileColumnIndexes.add(i);
      if (hasHeader && !all.get(i).equals(ColumnNames.normalize(heading))) {
        console.note(
            "Column "
                + (i + 1)
                + " is named "
                + all.get(i)
                + ", because its heading "
                + (heading.isBlank()
                    ? "is empty"
                    : Printable.quoted(heading) + " is repeated or has no letters or digits"));
      }
    }
    if (profile.rowCount() == 0) {
      console.note("The file has no data rows");
    }
  }

  /** Returns the rules for a column while the file is read, when later headings may be unknown. */
  private static ColumnRules rulesOf(CellTable table, int index, ReadOptions options) {
    if (options.values.namedColumns().isEmpty()) {
      return options.values.rulesFor(name -> false);
    }
    List<String> headings = new ArrayList<>(table.headings());
    headings.addAll(Collections.nCopies(Math.max(0, index + 1 - headings.size()), ""));
    return ColumnNames.rulesFor(ColumnNames.toDistinctNames(headings).get(index), options);
  }

  @Override
  public String currency(int column) {
    return profile.currency(fileColumnIndexes.get(column));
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
    if (recordedTypes.size() == names.size()) {
      return recordedTypes.get(column);
    }
    return profile.proposeType(fileColumnIndexes.get(column), names.get(column));
  }

  @Override
  public boolean fitsDouble(int column) {
    return (recordedTypes.size() == names.size()
            && recordedTypes.get(column).equals(DataType.DOUBLE))
        || profile.fitsDouble(fileColumnIndexes.get(column), names.get(column));
  }

  @Override
  public void read(List<ColumnMapping> mappings, RowBatcher target) throws IOException {
    ColumnConversion[] conversions = new ColumnConversion[mappings.size()];
    for (int i = 0; i < conversions.length; i++) {
      ColumnMapping mapping = mappings.get(i);
      int column = mapping.source();
      Notation notation =
          profile.chooseNotation(
              fileColumnIndexes.get(column),
              names.get(column),
              mapping.type(),
              mapping.isTypeGiven());
      conversions[i] = new ColumnConversion(mapping, notation, target);
    }
    long[] rowCount = {0};
    table.read(
        raw -> {
          for (ColumnConversion conversion : conversions) {
            conversion.add(raw);
          }
          rowCount[0]++;
          target.endRow();
        });
    if (rowCount[0] != profile.rowCount()) {
      throw console.error(InputFile.CHANGED);
    }
    table.printAccount();
  }

  /** Converts the cells of one column. Plain cells take a short way. */
  private final class ColumnConversion {
    private final ColumnMapping mapping;
    private final Notation notation;
    private final RowBatcher target;
    private final int fileColumn;
    private final PlainConverter plainConverter;
    private final PlainCell plain = new PlainCell();

    ColumnConversion(ColumnMapping mapping, Notation notation, RowBatcher target) {
      this.mapping = mapping;
      this.notation = notation;
      this.target = target;
      this.fileColumn = fileColumnIndexes.get(mapping.source());
      this.plainConverter = new PlainConverter(mapping.type(), notation);
    }

    void add(RawRow row) {
      if (!profile.findPlainCell(row, fileColumn, plain)
          || !plainConverter.convert(plain, target.builder(mapping.target()), target.position())) {
        Cell cell = profile.cellOrNull(row, fileColumn);
        target.set(
            mapping.target(),
            isHiveText && mapping.type().isNested()
                ? convertCollection(cell, row)
                : convert(cell, mapping, notation, "line", row.line()));
      }
    }

    private @Nullable Object convertCollection(@Nullable Cell cell, RawRow row) {
      if (cell == null || cell.kind() == Cell.Kind.NULL) {
        return null;
      }
      try {
        return HiveCollections.convert(cell.text(), mapping.type());
      } catch (IllegalArgumentException e) {
        throw typeMismatchError(cell.text(), mapping, "line", row.line(), e);
      }
    }
  }
}
