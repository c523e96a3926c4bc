package io.nyala.storage.iceberg.rows;

import io.nyala.semantics.vector.Literals;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.source.FieldId;
import io.nyala.spi.source.FieldId.TextForm;
import io.nyala.spi.source.IcebergFile;
import io.nyala.spi.source.NestedColumnSelection;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.Split;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.spi.type.TypeKind;
import io.nyala.spi.vector.ConstantVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.Vector;
import io.nyala.storage.format.FileField;
import io.nyala.storage.format.FileField.Shape;
import io.nyala.storage.format.RowNumbers;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Translates a scan of an Iceberg table into a scan of one data file, by matching the table's
 * columns to the file's columns by field id. The ORC, Parquet or Avro reader then works only with
 * the file's column names and positions. The reader's predicate pushdown and cache therefore use
 * the right column, even if columns were renamed, reordered or dropped after the file was written.
 */
final class FileProjection {
  /** Table parameters that make the ORC and Parquet readers match columns by position. */
  private static final Map<String, String> MATCH_BY_POSITION_PARAMETERS =
      Map.of("orc.force.positional.evolution", "true", "parquet.column.index.access", "true");

  /**
   * Describes how to read one column or nested field.
   *
   * @param type the type to request from the file reader
   * @param conversion converts the file reader's vector to the table's type; null if no conversion
   *     is needed
   */
  private record ReadPlan(DataType type, @Nullable UnaryOperator<Vector> conversion) {}

  private final String path;
  private final StorageFormat.Kind format;
  private final IcebergFile icebergReadSpec;

  /** The columns of the schema that is stored in the file. */
  private final List<FileField> fieldsInFile;

  private final boolean hasFieldIds;

  /**
   * The schema that is passed to the file reader: the file's columns, followed by the requested
   * columns that the file lacks.
   */
  private final List<Column> fileColumns = new ArrayList<>();

  /**
   * The output columns in the order in which they were added. The list also has placeholders for
   * the scan's columns that are not read from the file, such as virtual columns.
   */
  private final List<ScanColumn> outputColumns = new ArrayList<>();

  /** The conversion of each column that is read; null for a column that needs none. */
  private final List<@Nullable UnaryOperator<Vector>> conversions = new ArrayList<>();

  /**
   * Positions in {@link #outputColumns} of the columns whose conditions must not be pushed down to
   * the file reader.
   */
  private final BitSet columnsWithoutPushdown = new BitSet();

  /**
   * Creates a projection without columns.
   *
   * @param fields the columns of the schema stored in the file
   * @throws NyalaException NOT_SUPPORTED if the file has no field ids and the table has no name
   *     mapping
   */
  FileProjection(Split split, List<FileField> fields) {
    this.path = split.path();
    this.format = split.storage().kind();
    this.icebergReadSpec = (IcebergFile) split.details();
    this.fieldsInFile = fields;
    this.hasFieldIds = fields.stream().anyMatch(field -> field.id() != FileField.NO_FIELD_ID);
    if (!hasFieldIds && !icebergReadSpec.hasNameMapping()) {
      throw unreadableFileError(
          "it has no field ids. Set the table property schema.name-mapping.default, which maps"
              + " column names to field ids");
    }
    for (FileField field : fields) {
      // The ORC library parses the column names in pushed-down predicates (search arguments), so
      // use generated names without special characters.
      String name = format == StorageFormat.Kind.ORC ? "column" + fileColumns.size() : field.name();
      fileColumns.add(new Column(name, DataType.STRING, ""));
    }
  }

  /**
   * Adds a placeholder for a column that is not read from the file, so that the column indexes in
   * pushed-down conditions stay valid.
   */
  void addPlaceholder(ScanColumn column) {
    columnsWithoutPushdown.set(outputColumns.size(), column.dependsOnRowPosition());
    outputColumns.add(column);
  }

  /** Returns whether the file stores the column with the given field id. */
  boolean containsField(FieldId id) {
    return indexOfField(id, fieldsInFile) >= 0;
  }

  /**
   * Adds a table column to the projection. Returns the column's position in the file reader's
   * batches.
   */
  int addColumn(FieldId id, DataType type, NestedColumnSelection parts) {
    int position = indexOfField(id, fieldsInFile);
    ReadPlan reading;
    NestedColumnSelection read = parts;
    if (position < 0) {
      position = fileColumns.size();
      fileColumns.add(new Column(nameForAbsentField(id, fieldsInFile), type, ""));
      reading = planAbsentField(id, type);
      columnsWithoutPushdown.set(outputColumns.size());
    } else {
      reading = planField(id, type, fieldsInFile.get(position));
      boolean isWidenedFloat =
          reading.type().kind() == TypeKind.FLOAT && type.kind() == TypeKind.DOUBLE;
      columnsWithoutPushdown.set(
          outputColumns.size(), isWidenedFloat || type.isNested() || reading.conversion() != null);
      read = reading.conversion() == null ? parts : NestedColumnSelection.WHOLE;
    }
    String name = fileColumns.get(position).name();
    fileColumns.set(position, new Column(name, reading.type(), ""));
    outputColumns.add(
        new ScanColumn(name, reading.type(), ScanColumn.Origin.STORED, position, read));
    conversions.add(reading.conversion());
    return conversions.size() - 1;
  }

  /**
   * Returns the scan to pass to the file reader.
   *
   * @param pushedConditions the pushed-down conditions. Their column indexes follow the order of
   *     the calls to {@link #addColumn} and {@link #addPlaceholder}
   * @param withRowNumbers whether to append the {@link RowNumbers} column, which holds each row's
   *     position in the file
   */
  ScanSpec toFileScan(List<Expression> pushedConditions, boolean withRowNumbers) {
    List<ScanColumn> all = new ArrayList<>(outputColumns);
    if (withRowNumbers) {
      all.add(RowNumbers.COLUMN);
    }
    return new ScanSpec(
        fileColumns,
        all,
        pushedConditions.stream().filter(this::canPushDown).toList(),
        MATCH_BY_POSITION_PARAMETERS,
        Optional.empty());
  }

  /**
   * Adds a column and disables predicate pushdown for it. Pushdown would be wrong for columns whose
   * stored values are modified after they have been read.
   */
  int addWithoutPushdown(FieldId id, DataType type) {
    int position = addColumn(id, type, NestedColumnSelection.WHOLE);
    columnsWithoutPushdown.set(outputColumns.size() - 1);
    return position;
  }

  private boolean canPushDown(Expression condition) {
    return condition.columnIndexes().noneMatch(columnsWithoutPushdown::get);
  }

  /**
   * Returns how many table columns this projection reads. Columns added with {@link
   * #addPlaceholder} are not counted.
   */
  int columnCount() {
    return conversions.size();
  }

  /** Converts a vector from the file reader to the values of the table's column. */
  Vector convertToTableType(int column, Vector read) {
    UnaryOperator<Vector> change = conversions.get(column);
    return change == null ? read : change.apply(read);
  }

  /**
   * Finds a table field among the file's fields at the same nesting level ({@code siblings}), and
   * returns its index or -1. Matches by field id, or by the table's name mapping if the file has no
   * field ids.
   */
  private int indexOfField(FieldId id, List<FileField> siblings) {
    for (int i = 0; i < siblings.size(); i++) {
      FileField field = siblings.get(i);
      if (hasFieldIds ? field.id() == id.id() : id.mappedNames().contains(field.name())) {
        requireUniqueName(field, siblings);
        return i;
      }
    }
    return -1;
  }

  /**
   * Checks that no sibling field has the same name, ignoring case. The file readers match nested
   * fields, and all Avro fields, by case-insensitive name.
   */
  private void requireUniqueName(FileField field, List<FileField> siblings) {
    if (siblings.stream().filter(other -> other.name().equalsIgnoreCase(field.name())).count()
        > 1) {
      throw unreadableFileError("it has two fields whose names differ only in case");
    }
  }

  /**
   * Returns the name under which to request a field that the file lacks. The name differs from the
   * names of all siblings, so the file reader finds no such field and returns NULLs.
   */
  private static String nameForAbsentField(FieldId id, List<FileField> siblings) {
    int longest = siblings.stream().mapToInt(field -> field.name().length()).max().orElse(0);
    return "_".repeat(longest + 1) + id.id();
  }

  /**
   * Describes how to read a field that the file lacks: as the constant that the split provides for
   * the field, or else as NULL.
   */
  private ReadPlan planAbsentField(FieldId id, DataType type) {
    Literal constant = icebergReadSpec.constantsByFieldId().get(id.id());
    if (constant == null) {
      return new ReadPlan(type, null);
    }
    FlatVector value = Literals.toVector(constant);
    return new ReadPlan(type, nulls -> new ConstantVector(nulls.size(), value));
  }

  private ReadPlan planField(FieldId id, DataType type, FileField stored) {
    List<FileField> parts = stored.children();
    if (type instanceof StructType struct && stored.shape() == Shape.STRUCT) {
      return planStruct(id, struct, parts);
    }
    if (type.kind() == TypeKind.ARRAY && stored.shape() == Shape.LIST && parts.size() == 1) {
      ReadPlan element = planChild(id, type, 0, parts);
      return combineChildPlans(new DataType.ArrayType(element.type()), List.of(element));
    }
    if (type.kind() == TypeKind.MAP && stored.shape() == Shape.MAP && parts.size() == 2) {
      ReadPlan key = planChild(id, type, 0, parts);
      ReadPlan value = planChild(id, type, 1, parts);
      return combineChildPlans(new DataType.MapType(key.type(), value.type()), List.of(key, value));
    }
    if (type.kind() == TypeKind.MAP && isListOfPairs(stored)) {
      return planMapFromPairs(id, type, parts.get(0).children());
    }
    if (type.isNested() || !parts.isEmpty()) {
      throw unreadableFileError(
          "the nested structure of the field with id "
              + id.id()
              + " differs from the table's schema");
    }
    if (id.textForm() != TextForm.NONE) {
      return planText(id, stored.valueType());
    }
    if (stored.shape() == Shape.FLOAT && type.kind() == TypeKind.DOUBLE) {
      // A vector of type FLOAT already stores its values as Java doubles, so no conversion is
      // needed.
      return new ReadPlan(DataType.FLOAT, null);
    }
    // Parquet and Avro store TIMESTAMP WITH LOCAL TIME ZONE in UTC, so read it as TIMESTAMP.
    boolean isStoredAsUtcTimestamp =
        type.kind() == TypeKind.TIMESTAMPLOCALTZ && format != StorageFormat.Kind.ORC;
    return new ReadPlan(isStoredAsUtcTimestamp ? DataType.TIMESTAMP : type, null);
  }

  private ReadPlan planText(FieldId id, DataType stored) {
    boolean isTime = id.textForm() == TextForm.TIME;
    if (isTime && !stored.equals(DataType.BIGINT) && !stored.equals(FileField.TIME_MICROS)) {
      throw unreadableFileError(
          "it does not store the time with the id " + id.id() + " as microseconds");
    }
    return new ReadPlan(
        isTime ? DataType.BIGINT : DataType.BINARY,
        values -> TextForms.toTexts(id.textForm(), values));
  }

  private ReadPlan planChild(FieldId id, DataType type, int part, List<FileField> stored) {
    return planField(id.children().get(part), type.children().get(part), stored.get(part));
  }

  private ReadPlan planStruct(FieldId id, StructType type, List<FileField> stored) {
    List<StructType.Field> read = new ArrayList<>();
    List<ReadPlan> parts = new ArrayList<>();
    for (int i = 0; i < type.fields().size(); i++) {
      FieldId child = id.children().get(i);
      DataType wanted = type.fields().get(i).type();
      int found = indexOfField(child, stored);
      ReadPlan part =
          found < 0 ? planAbsentField(child, wanted) : planField(child, wanted, stored.get(found));
      parts.add(part);
      read.add(
          new StructType.Field(
              found < 0 ? nameForAbsentField(child, stored) : stored.get(found).name(),
              part.type()));
    }
    return combineChildPlans(new StructType(read), parts);
  }

  private static boolean isListOfPairs(FileField stored) {
    return stored.shape() == Shape.LIST
        && stored.children().size() == 1
        && stored.children().get(0).shape() == Shape.STRUCT
        && stored.children().get(0).children().size() == 2;
  }

  /**
   * Describes how to read a map that is stored as a list of key-value structs. Iceberg stores maps
   * with non-string keys this way in Avro files.
   */
  private ReadPlan planMapFromPairs(FieldId id, DataType type, List<FileField> pair) {
    ReadPlan key = planChild(id, type, 0, pair);
    ReadPlan value = planChild(id, type, 1, pair);
    StructType entry =
        new StructType(
            List.of(
                new StructType.Field(pair.get(0).name(), key.type()),
                new StructType.Field(pair.get(1).name(), value.type())));
    UnaryOperator<Vector> parts = combineChildPlans(type, List.of(key, value)).conversion();
    return new ReadPlan(
        new DataType.ArrayType(entry),
        list ->
            parts == null
                ? NestedVectors.pairListsToMaps(list)
                : parts.apply(NestedVectors.pairListsToMaps(list)));
  }

  private static ReadPlan combineChildPlans(DataType type, List<ReadPlan> parts) {
    if (parts.stream().allMatch(part -> part.conversion() == null)) {
      return new ReadPlan(type, null);
    }
    List<UnaryOperator<Vector>> conversions =
        parts.stream()
            .map(
                part ->
                    part.conversion() == null
                        ? UnaryOperator.<Vector>identity()
                        : part.conversion())
            .toList();
    return new ReadPlan(type, vector -> NestedVectors.transformChildren(vector, conversions));
  }

  private NyalaException unreadableFileError(String reason) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED, "File " + path + " of an Iceberg table cannot be read: " + reason);
  }
}
