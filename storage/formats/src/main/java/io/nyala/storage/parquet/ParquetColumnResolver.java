package io.nyala.storage.parquet;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.DataType;
import io.nyala.storage.format.FileField;
import io.nyala.storage.format.FileField.Shape;
import io.nyala.storage.parquet.page.NestedTypeNode;
import io.nyala.storage.parquet.page.PageArrays;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.parquet.hadoop.metadata.ColumnPath;
import org.apache.parquet.hadoop.metadata.ParquetMetadata;
import org.apache.parquet.schema.GroupType;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.ListLogicalTypeAnnotation;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.PrimitiveType;
import org.apache.parquet.schema.Type;
import org.apache.parquet.schema.Type.Repetition;
import org.jspecify.annotations.Nullable;

/**
 * Finds the columns of a table in a Parquet file. As in Hive, columns are found by name regardless
 * of case, or by position if the table parameter {@code parquet.column.index.access} is true.
 */
final class ParquetColumnResolver {
  private static final String MATCH_BY_POSITION_PROPERTY = "parquet.column.index.access";

  private ParquetColumnResolver() {}

  /**
   * Finds the scan's stored columns in the file, and returns them in the scan's order. Partition
   * keys and virtual columns are not stored columns.
   *
   * @param footer the file's footer, with only the row groups that will be read
   * @throws NyalaException NOT_SUPPORTED if the type of a column cannot be converted
   */
  static List<FileColumn> resolveColumns(
      ParquetMetadata footer,
      ScanSpec scan,
      WriterTimeRules timeRules,
      String path,
      PageArrays arrays) {
    MessageType schema = footer.getFileMetaData().getSchema();
    List<FileColumn> columns = new ArrayList<>();
    for (ScanColumn column : scan.outputColumns()) {
      if (column.isStored()) {
        Type field = fieldOf(schema, scan, column);
        if (checksOrder(scan)
            && !isInPlace(schema, column.ordinal(), column.name(), column.type())) {
          throw new NyalaException(
              ErrorCode.NOT_SUPPORTED,
              "Cannot read a table of the query in the dialect impala: "
                  + ScanSpec.OTHER_COLUMN_ORDER);
        }
        columns.add(
            field == null || ParquetTypeMapping.isAlwaysNull(field)
                ? new FileColumn(column, List.of(), null)
                : resolveColumn(footer, column, field, timeRules, path, arrays));
      }
    }
    return columns;
  }

  /** Returns a value that is equal for scans that match, or refuse, the same fields. */
  static Object matchingRules(ScanSpec scan) {
    return List.of(matchesByPosition(scan), checksOrder(scan));
  }

  private static boolean checksOrder(ScanSpec scan) {
    return scan.tableParameters()
        .getOrDefault(ScanSpec.IMPALA_PARAMETER, "")
        .contains(ScanSpec.CHECKS_COLUMN_ORDER);
  }

  /** Returns whether the name and the position find the same field, also within a struct. */
  private static boolean isInPlace(GroupType group, int position, String name, DataType type) {
    Type field = fieldNamed(group, name);
    if (!Objects.equals(field, fieldAt(group, position))) {
      return false;
    }
    if (field == null || field.isPrimitive() || !(type instanceof DataType.StructType struct)) {
      return true;
    }
    List<DataType.StructType.Field> parts = struct.fields();
    return IntStream.range(0, parts.size())
        .allMatch(i -> isInPlace(field.asGroupType(), i, parts.get(i).name(), parts.get(i).type()));
  }

  private static boolean matchesByPosition(ScanSpec scan) {
    return "true".equalsIgnoreCase(scan.tableParameters().get(MATCH_BY_POSITION_PROPERTY));
  }

  /** Returns the file's field for a stored column of a scan; null if the file has none. */
  static @Nullable Type fieldOf(MessageType schema, ScanSpec scan, ScanColumn column) {
    return matchesByPosition(scan)
        ? fieldAt(schema, column.ordinal())
        : fieldNamed(schema, column.name());
  }

  private static @Nullable Type fieldAt(GroupType schema, int position) {
    return position < schema.getFieldCount() ? schema.getType(position) : null;
  }

  static @Nullable Type fieldNamed(GroupType group, String name) {
    if (group.containsField(name)) {
      return group.getType(name);
    }
    Type found = null;
    for (Type field : group.getFields()) {
      found = field.getName().equalsIgnoreCase(name) ? field : found;
    }
    return found;
  }

  private static FileColumn resolveColumn(
      ParquetMetadata footer,
      ScanColumn column,
      Type field,
      WriterTimeRules timeRules,
      String path,
      PageArrays arrays) {
    LeafColumnResolver leaves =
        new LeafColumnResolver(footer.getFileMetaData().getSchema(), timeRules, arrays);
    NestedTypeNode nesting = leaves.resolveNesting(field, column.type(), column.parts());
    if (nesting == null && hasOnlyNulls(footer, field)) {
      return new FileColumn(column, List.of(), null);
    }
    if (nesting == null) {
      throw conversionError(column, field, path);
    }
    return new FileColumn(column, leaves.leaves(), column.type().isNested() ? nesting : null);
  }

  /**
   * Returns whether a column contains only NULLs. Such a column can be read as any type. For
   * example, fastparquet writes an all-NULL column of Python objects with the type BINARY.
   */
  private static boolean hasOnlyNulls(ParquetMetadata footer, Type field) {
    ColumnPath path = ColumnPath.get(field.getName());
    return field.isPrimitive()
        && footer.getBlocks().stream()
            .flatMap(block -> block.getColumns().stream())
            .filter(chunk -> chunk.getPath().equals(path))
            .allMatch(chunk ->
                chunk.getStatistics() != null
                    && chunk.getStatistics().getNumNulls() == chunk.getValueCount());
  }

  private static NyalaException conversionError(ScanColumn column, Type field, String path) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED,
        "Column "
            + column.name()
            + " is "
            + column.type().hiveName()
            + " in the table but '"
            + field.toString().replaceAll("\\s+", " ")
            + "' in the file "
            + path
            + "; this conversion is not supported. Change the column's type in the table, or"
            + " rewrite the file");
  }

  /**
   * Describes the fields of a Parquet group, including their field ids. Fields that are nested
   * deeper than {@link FileField#MAX_DEPTH} are omitted.
   */
  static List<FileField> describeFields(GroupType group, int depth) {
    return depth > FileField.MAX_DEPTH
        ? List.of()
        : group.getFields().stream().map(field -> describeField(field, depth)).toList();
  }

  private static FileField describeField(Type field, int depth) {
    return field.isRepetition(Repetition.REPEATED)
        ? new FileField(
            field.getName(), fieldId(field), Shape.LIST, List.of(describeValue(field, depth)))
        : describeValue(field, depth);
  }

  private static FileField describeValue(Type field, int depth) {
    if (field.isPrimitive()) {
      return new FileField(
          field.getName(),
          fieldId(field),
          Shape.VALUE,
          List.of(),
          valueType(field.asPrimitiveType()));
    }
    GroupType group = field.asGroupType();
    if (group.getLogicalTypeAnnotation() == null
        || group.getFieldCount() != 1
        || !group.getType(0).isRepetition(Repetition.REPEATED)) {
      return new FileField(
          field.getName(), fieldId(field), Shape.STRUCT, describeFields(group, depth + 1));
    }
    Type repeated = group.getType(0);
    boolean list = group.getLogicalTypeAnnotation() instanceof ListLogicalTypeAnnotation;
    List<FileField> children =
        repeated.isPrimitive()
                || (list && LeafColumnResolver.isRepeatedFieldTheElement(group, repeated))
            ? List.of(describeValue(repeated, depth + 1))
            : describeFields(repeated.asGroupType(), depth + 1);
    return new FileField(field.getName(), fieldId(field), list ? Shape.LIST : Shape.MAP, children);
  }

  private static DataType valueType(PrimitiveType field) {
    LogicalTypeAnnotation logical = field.getLogicalTypeAnnotation();
    if (logical instanceof LogicalTypeAnnotation.DecimalLogicalTypeAnnotation decimal) {
      return FileField.decimalType(decimal.getPrecision(), decimal.getScale());
    }
    if (logical instanceof LogicalTypeAnnotation.TimestampLogicalTypeAnnotation time) {
      return time.getUnit() == LogicalTypeAnnotation.TimeUnit.NANOS
          ? FileField.OTHER_TYPE
          : DataType.TIMESTAMP;
    }
    if (logical instanceof LogicalTypeAnnotation.TimeLogicalTypeAnnotation time
        && time.getUnit() == LogicalTypeAnnotation.TimeUnit.MICROS) {
      return FileField.TIME_MICROS;
    }
    if (logical instanceof LogicalTypeAnnotation.DateLogicalTypeAnnotation) {
      return DataType.DATE;
    }
    boolean isPlain =
        logical == null
            || (logical instanceof LogicalTypeAnnotation.IntLogicalTypeAnnotation integer
                && integer.isSigned());
    return switch (field.getPrimitiveTypeName()) {
      case BOOLEAN -> DataType.BOOLEAN;
      case INT32 -> isPlain ? DataType.INT : FileField.OTHER_TYPE;
      case INT64 -> isPlain ? DataType.BIGINT : FileField.OTHER_TYPE;
      case INT96 -> DataType.TIMESTAMP;
      case FLOAT -> DataType.FLOAT;
      case DOUBLE -> DataType.DOUBLE;
      case BINARY -> isPlain ? DataType.BINARY : DataType.STRING;
      case FIXED_LEN_BYTE_ARRAY -> isPlain ? DataType.BINARY : FileField.OTHER_TYPE;
    };
  }

  private static int fieldId(Type field) {
    return field.getId() == null ? FileField.NO_FIELD_ID : field.getId().intValue();
  }
}
