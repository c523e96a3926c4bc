package io.nyala.transfer.load;

import io.nyala.cli.client.CommandException;
import io.nyala.cli.client.Printable;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.TypeKind;
import io.nyala.transfer.columnar.RowBatch;
import io.nyala.transfer.columnar.RowBatcher;
import io.nyala.transfer.detect.TableProfile;
import io.nyala.transfer.exported.RecordedTypes;
import io.nyala.transfer.read.ValueOptions;
import io.nyala.transfer.value.EpochUnit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Determines the target columns of an import and their types, and maps the columns of each file to
 * them.
 */
public final class ImportPlan {
  /**
   * The column options that the user has given. The column names are normalized by {@link
   * ColumnNames#normalize}.
   *
   * @param types the types, by column name, that replace the inferred types
   * @param skipped columns of the files that are not imported
   * @param storesZones whether a new table can have a TIMESTAMP WITH LOCAL TIME ZONE
   */
  public record ColumnChoices(
      Map<String, DataType> types, Set<String> skipped, boolean storesZones) {}

  private final List<IncomingFile> sources;
  private final ColumnChoices choices;

  /** The target columns, keyed by the normalized names that they have in the files. */
  private final Map<String, Column> columns = new LinkedHashMap<>();

  /**
   * Chooses the columns. May ask the user.
   *
   * @param table the columns of the existing table; empty if the table is to be created
   */
  public ImportPlan(ImportFiles files, List<Column> table, ColumnChoices choices) {
    this.sources = files.sources();
    this.choices = choices;
    Set<String> names = new LinkedHashSet<>();
    sources.forEach(source -> names.addAll(source.columnNames()));
    List<String> named = new ArrayList<>(choices.types().keySet());
    named.addAll(choices.skipped());
    files.valueOptions().namedColumns().forEach(name -> named.add(ColumnNames.normalize(name)));
    for (String name : named) {
      if (!names.contains(name)) {
        throw new CommandException(
            "An option names the column "
                + Printable.quoted(name)
                + ", but the columns are "
                + String.join(", ", names));
      }
    }
    names.removeAll(choices.skipped());
    if (names.isEmpty()) {
      throw new CommandException("There are no columns to import");
    }
    for (String name : names) {
      columns.put(
          name,
          table.isEmpty()
              ? new Column(name, storableType(name, typeForNewColumn(name)), "")
              : existingColumn(name, table));
      for (IncomingFile source : sources) {
        if (!source.columnNames().contains(name)) {
          source
              .fileConsole()
              .note("The file has no column " + name + ". Its rows get NULL in that column");
        }
      }
    }
    checkValueRules(files.valueOptions(), table.isEmpty());
  }

  /** Returns the currency signs that the files have in a column. */
  private List<String> currencies(String name) {
    return sources.stream()
        .filter(source -> source.columnNames().contains(name))
        .map(source -> source.currency(source.columnNames().indexOf(name)))
        .filter(sign -> !sign.isEmpty())
        .distinct()
        .toList();
  }

  /** Refuses options and files that would fill the columns with other values than were meant. */
  private void checkValueRules(ValueOptions options, boolean isNewTable) {
    columns.forEach(
        (name, column) -> {
          if (column.type().isNumeric() && currencies(name).size() > 1) {
            throw new CommandException(
                "Column "
                    + name
                    + " has amounts in "
                    + String.join(" and ", currencies(name))
                    + ", which a number cannot tell apart. Import the files separately, or add"
                    + " --type "
                    + name
                    + "=string");
          }
        });
    EpochUnit unit = options.rulesFor(name -> false).epoch();
    boolean hasDeclaredTime =
        columns.entrySet().stream()
            .filter(column -> !isNewTable || choices.types().containsKey(column.getKey()))
            .anyMatch(column -> TableProfile.isTemporal(column.getValue().type()));
    if (unit != null && !hasDeclaredTime) {
      throw new CommandException(
          "--epoch finds no column of numbers that is to become a timestamp. Name the column, as"
              + " in --epoch <column>="
              + unit.optionValue()
              + "; the columns are "
              + String.join(", ", columns.keySet()));
    }
  }

  /** Replaces instants by their time in UTC if the new table cannot store instants. */
  private DataType storableType(String name, DataType type) {
    DataType plain = choices.storesZones() ? type : RecordedTypes.withoutZones(type);
    if (!plain.equals(type)) {
      sources
          .get(0)
          .fileConsole()
          .note(
              "Column "
                  + name
                  + " gets its times in UTC as TIMESTAMP, because a Parquet table has no type with"
                  + " a zone. ORC and Iceberg tables have one");
    }
    return plain;
  }

  private DataType typeForNewColumn(String name) {
    if (choices.types().containsKey(name)) {
      return choices.types().get(name);
    }
    DataType type = DataType.VOID;
    for (IncomingFile source : sources) {
      int index = source.columnNames().indexOf(name);
      DataType proposed = index < 0 ? DataType.VOID : source.proposeType(index);
      DataType common = commonType(type, proposed);
      if (common.isCharacter()
          && type.kind() != TypeKind.VOID
          && proposed.kind() != TypeKind.VOID
          && !type.equals(proposed)) {
        source
            .fileConsole()
            .note(
                "Column "
                    + name
                    + " stays text, because it is "
                    + proposed
                    + " here and "
                    + type
                    + " in the earlier files");
      }
      type = common;
    }
    boolean isText =
        type.kind() == TypeKind.VOID || (type.kind() == TypeKind.DOUBLE && !fitsDouble(name));
    return isText ? DataType.STRING : type;
  }

  /**
   * Returns whether DOUBLE keeps all digits of the column in every file. The check is needed
   * because DOUBLE may have been chosen for the values of one file, while another file has values
   * with more digits.
   */
  private boolean fitsDouble(String name) {
    for (IncomingFile source : sources) {
      int index = source.columnNames().indexOf(name);
      if (index >= 0 && !source.fitsDouble(index)) {
        source
            .fileConsole()
            .note(
                "Column "
                    + name
                    + " stays text, because other files need DOUBLE, which keeps too few digits");
        return false;
      }
    }
    return true;
  }

  private static DataType commonType(DataType a, DataType b) {
    if (a.equals(b) || a.kind() == TypeKind.VOID || b.kind() == TypeKind.VOID) {
      return a.kind() == TypeKind.VOID ? b : a;
    }
    Set<TypeKind> kinds = EnumSet.of(a.kind(), b.kind());
    if (!a.isNumeric() || !b.isNumeric()) {
      return kinds.equals(EnumSet.of(TypeKind.DATE, TypeKind.TIMESTAMP))
          ? DataType.TIMESTAMP
          : DataType.STRING;
    }
    if (kinds.contains(TypeKind.DOUBLE) || kinds.contains(TypeKind.FLOAT)) {
      return DataType.DOUBLE;
    }
    return kinds.contains(TypeKind.DECIMAL)
        ? new DecimalType(DataType.MAX_DECIMAL_PRECISION, Math.max(scale(a), scale(b)))
        : DataType.BIGINT;
  }

  private static int scale(DataType type) {
    return type instanceof DecimalType decimal ? decimal.scale() : 0;
  }

  private Column existingColumn(String name, List<Column> table) {
    List<Column> matches = table.stream().filter(column -> column.name().equals(name)).toList();
    if (matches.isEmpty()) {
      matches =
          table.stream()
              .filter(column -> ColumnNames.normalize(column.name()).equals(name))
              .toList();
    }
    int position =
        ColumnNames.toDistinctNames(table.stream().map(Column::name).toList()).indexOf(name);
    if (matches.isEmpty()
        && position >= 0
        && ColumnNames.normalize(table.get(position).name()).isEmpty()) {
      matches = List.of(table.get(position)); // A heading such as # has become column_<position>.
    }
    if (matches.size() != 1) {
      throw new CommandException(
          "The table has no column "
              + name
              + "; its columns are "
              + table.stream().map(Column::name).collect(Collectors.joining(", "))
              + ". Rename the column in the file, or add --skip-column "
              + name);
    }
    Column column = matches.get(0);
    if (!choices.types().getOrDefault(name, column.type()).equals(column.type())) {
      throw new CommandException(
          "Column "
              + name
              + " of the table has the type "
              + column.type()
              + ", which --type cannot change");
    }
    return column;
  }

  /** Returns the columns of the rows that {@link #read} produces, with their names in the table. */
  public List<Column> columns() {
    return List.copyOf(columns.values());
  }

  /** Converts the rows of all files and passes them to the visitor. May ask the user. */
  public void read(Consumer<RowBatch> visitor) {
    List<String> names = List.copyOf(columns.keySet());
    for (IncomingFile source : sources) {
      List<IncomingFile.ColumnMapping> mappings = new ArrayList<>();
      for (int target = 0; target < names.size(); target++) {
        String name = names.get(target);
        int index = source.columnNames().indexOf(name);
        if (index >= 0) {
          mappings.add(
              new IncomingFile.ColumnMapping(
                  index, target, columns.get(name).type(), choices.types().containsKey(name)));
        }
      }
      Set<String> present = Set.copyOf(source.columnNames());
      int[] missing =
          IntStream.range(0, names.size()).filter(i -> !present.contains(names.get(i))).toArray();
      RowBatcher batcher = new RowBatcher(columns(), missing, visitor);
      ImportFiles.runReadStep(
          source.fileConsole(),
          () -> {
            source.read(mappings, batcher);
            batcher.flush();
          });
    }
  }
}
