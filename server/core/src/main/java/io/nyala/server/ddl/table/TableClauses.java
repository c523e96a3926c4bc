package io.nyala.server.ddl.table;

import io.nyala.planner.parser.AlterStatement.SetSkew;
import io.nyala.planner.parser.DefinitionStatement.BucketDefinition;
import io.nyala.planner.parser.DefinitionStatement.ColumnDefinition;
import io.nyala.planner.parser.DefinitionStatement.StorageClause;
import io.nyala.spi.catalog.BucketSpec;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.format.FileFormat;
import io.nyala.storage.format.FormatClasses;
import io.nyala.storage.format.SerdeClasses;
import io.nyala.storage.jsonserde.JsonSerde;
import io.nyala.storage.metastore.model.HiveProperty;
import io.nyala.storage.metastore.model.NewTable;
import io.nyala.storage.text.TextFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Translates and checks the clauses that CREATE TABLE and ALTER TABLE have in common: formats,
 * buckets, skew, and the types of columns.
 */
public final class TableClauses {
  private TableClauses() {}

  public static Column toColumn(ColumnDefinition definition) {
    return new Column(definition.name().name(), definition.type(), definition.comment().orElse(""));
  }

  public static List<Column> toColumns(List<ColumnDefinition> definitions) {
    return definitions.stream().map(TableClauses::toColumn).toList();
  }

  public static Optional<Column> findColumn(List<Column> columns, String name) {
    return columns.stream().filter(column -> column.name().equals(name)).findFirst();
  }

  public static NyalaException invalidColumnError(String name) {
    return HiveErrors.semanticError(
        ErrorCode.INVALID_COLUMN_REFERENCE, "Invalid column reference " + name);
  }

  /**
   * Returns the storage format that the clauses ROW FORMAT and STORED AS describe.
   *
   * @throws NyalaException NOT_SUPPORTED if Nyala does not support the format
   */
  public static StorageFormat toStorageFormat(StorageClause clause) {
    FileFormat files = formatOfFiles(clause);
    StorageFormat usual = files.toStorageFormat(clause.serdeProperties());
    // The files of RCFileInputFormat do not tell which of two SerDes wrote them.
    boolean hasAmbiguousSerde = files == FileFormat.RCFILE && clause.inputFormat().isPresent();
    String serde =
        clause.serde().orElse(hasAmbiguousSerde ? SerdeClasses.LAZY_SIMPLE_SERDE : files.serde());
    String input = clause.inputFormat().orElse(files.inputFormat());
    StorageFormat format =
        new StorageFormat(
            FileFormat.kindOf(input, serde),
            input,
            FormatClasses.storedOutputFormat(clause.outputFormat().orElse(files.outputFormat())),
            serde,
            usual.serdeProperties());
    if (format.kind() == StorageFormat.Kind.UNSUPPORTED) {
      throw FormatClasses.ofSerde(serde).isEmpty()
          ? unknownSerdeError(serde)
          : new NyalaException(
              ErrorCode.NOT_SUPPORTED,
              "ROW FORMAT SERDE '"
                  + serde
                  + "' with the input format "
                  + input
                  + " is not supported, because the SerDe cannot read such files. Use STORED AS "
                  + files
                  + " without a SerDe");
    }
    JsonSerde.requireKnownProperties(format, HiveProperty::isKnown);
    return format;
  }

  private static FileFormat formatOfFiles(StorageClause clause) {
    if (clause.inputFormat().isPresent()) {
      String input = clause.inputFormat().get();
      return FormatClasses.ofInputFormat(input)
          .orElseThrow(() -> unknownFormatError("The input format " + input));
    }
    if (clause.fileFormat().isEmpty() && clause.serde().isPresent()) {
      String serde = clause.serde().get();
      return FormatClasses.ofSerde(serde).orElseThrow(() -> unknownSerdeError(serde));
    }
    String keyword = clause.fileFormat().orElse("TEXTFILE");
    return FileFormat.fromKeyword(keyword)
        .orElseThrow(() -> unknownFormatError("STORED AS " + keyword));
  }

  private static NyalaException unknownFormatError(String format) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED,
        format + " is not supported; use one of " + FileFormat.storedAsKeywords());
  }

  private static NyalaException unknownSerdeError(String serde) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED,
        "ROW FORMAT SERDE '"
            + serde
            + "' is not supported, because Nyala loads no SerDes from jars."
            + " Use ROW FORMAT DELIMITED, OpenCSVSerde, JsonSerDe or RegexSerDe, or convert the files"
            + " with Hive");
  }

  /**
   * Checks a CLUSTERED BY clause against the table's columns, and converts it to a bucket
   * specification.
   *
   * @throws NyalaException INVALID_COLUMN_REFERENCE, NOT_SUPPORTED
   */
  public static BucketSpec toBucketSpec(BucketDefinition definition, List<Column> columns) {
    List<String> names = definition.columns().stream().map(column -> column.name()).toList();
    List<BucketSpec.SortColumn> sortColumns =
        definition.sortColumns().stream()
            .map(column -> new BucketSpec.SortColumn(column.column().name(), column.descending()))
            .toList();
    List<String> referencedNames = new ArrayList<>(names);
    sortColumns.forEach(column -> referencedNames.add(column.name()));
    for (String name : referencedNames) {
      if (findColumn(columns, name).isEmpty()) {
        throw invalidColumnError(name);
      }
    }
    return new BucketSpec(names, sortColumns, definition.count(), 2);
  }

  /**
   * Checks a SKEWED BY clause against the table's columns, and converts it to the form that the
   * catalog stores.
   */
  public static NewTable.Skew toSkew(SetSkew skewClause, List<Column> tableColumns) {
    List<String> columns = skewClause.columns().stream().map(column -> column.name()).toList();
    for (String column : columns) {
      if (tableColumns.stream().noneMatch(other -> other.name().equals(column))) {
        throw HiveErrors.semanticError(
            ErrorCode.INVALID_SKEW_COLUMN, "Invalid skewed column name: " + column + " ");
      }
    }
    if (skewClause.values().stream().anyMatch(value -> value.size() != columns.size())) {
      throw HiveErrors.semanticError(
          "Each entry in the ON list of SKEWED BY must have one value for each of the "
              + columns.size()
              + " skewed columns");
    }
    return new NewTable.Skew(columns, skewClause.values());
  }

  /**
   * Checks that files of a format can store a column.
   *
   * @throws NyalaException NOT_SUPPORTED if the format does not support the column
   */
  public static void requireStorable(Column column, StorageFormat storage) {
    TextFiles.requireReadableColumn(column, storage);
    if (!SerdeClasses.rowKindOf(storage).supports(column.type())) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Column "
              + column.name()
              + ": "
              + SerdeClasses.rowKindOf(storage)
              + " files cannot store the type "
              + column.type().hiveName()
              + "; use ORC or TEXTFILE");
    }
  }

  /**
   * Checks that a table can be partitioned by a column.
   *
   * @throws NyalaException PARTITION_COLUMN_TYPE if the column has a nested type
   */
  public static void requirePartitionColumnType(Column column) {
    if (column.type().isNested()) {
      throw HiveErrors.semanticError(
          ErrorCode.PARTITION_COLUMN_TYPE,
          "Partition column must be of primitive type. Found "
              + column.name()
              + " of type: "
              + column.type().hiveName());
    }
  }
}
