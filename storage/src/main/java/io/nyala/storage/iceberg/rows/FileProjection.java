package io.nyala.storage.iceberg.rows;

import io.nyala.semantics.vector.Literals;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.source.FieldId;
import io.nyala.spi.source.IcebergFile;
import io.nyala.spi.source.ReadParts;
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
 * Translates a scan of a table's columns into a scan of one file's own columns, which are found by
 * field id. The format's reader then sees only names and positions of the file. So its statistics
 * and its cache act on the right column, whatever was renamed, moved or dropped since the file was
 * written.
 */
final class FileProjection {
  /** Both parameters make a reader find columns by position. */
  private static final Map<String, String> BY_POSITION =
      Map.of("orc.force.positional.evolution", "true", "parquet.column.index.access", "true");

  /**
   * How a value is read.
   *
   * @param type the type that the format's reader is asked for
   * @param change turns the reader's vector into the table's; null if they are the same
   */
  private record Reading(DataType type, @Nullable UnaryOperator<Vector> change) {}

  private final String path;
  private final StorageFormat.Kind format;
  private final IcebergFile file;
  private final List<FileField> fields;
  private final boolean hasIds;

  private final List<Column> fileColumns = new ArrayList<>();
  private final List<ScanColumn> output = new ArrayList<>();
  private final List<@Nullable UnaryOperator<Vector>> changes = new ArrayList<>();

  /** Positions in {@link #output} of the columns by which the reader must not skip rows. */
  private final BitSet withoutConditions = new BitSet();

  /**
   * Creates a projection without columns.
   *
   * @param fields the file's own columns
   * @throws NyalaException NOT_SUPPORTED if the file has no ids and the table no name mapping
   */
  FileProjection(Split split, List<FileField> fields) {
    this.path = split.path();
    this.format = split.storage().kind();
    this.file = split.iceberg().orElseThrow();
    this.fields = fields;
    this.hasIds = fields.stream().anyMatch(field -> field.id() != FileField.NO_ID);
    if (!hasIds && !file.hasNameMapping()) {
      throw refused("it has no field ids. Set the table's property schema.name-mapping.default");
    }
    for (FileField field : fields) {
      // ORC parses the names in conditions, so it gets plain ones
      String name = format == StorageFormat.Kind.ORC ? "column" + fileColumns.size() : field.name();
      fileColumns.add(new Column(name, DataType.STRING, ""));
    }
  }

  /** Keeps the place of a column that is not read, so that conditions keep their references. */
  void skip(ScanColumn column) {
    withoutConditions.set(output.size(), column.dependsOnRowPosition());
    output.add(column);
  }

  /** Returns whether the file stores a column. */
  boolean has(FieldId id) {
    return find(id, fields) >= 0;
  }

  /** Adds a column. Returns its position among the vectors that the reader returns. */
  int add(FieldId id, DataType type, ReadParts parts) {
    int position = find(id, fields);
    Reading reading;
    ReadParts read = parts;
    if (position < 0) {
      position = fileColumns.size();
      fileColumns.add(new Column(absentName(id, fields), type, ""));
      reading = absent(id, type);
      withoutConditions.set(output.size());
    } else {
      reading = reading(id, type, fields.get(position));
      boolean narrower = reading.type().kind() == TypeKind.FLOAT && type.kind() == TypeKind.DOUBLE;
      withoutConditions.set(output.size(), narrower || type.isNested());
      read = reading.change() == null ? parts : ReadParts.WHOLE;
    }
    String name = fileColumns.get(position).name();
    fileColumns.set(position, new Column(name, reading.type(), ""));
    output.add(new ScanColumn(name, reading.type(), ScanColumn.Origin.STORED, position, read));
    changes.add(reading.change());
    return changes.size() - 1;
  }

  /**
   * Returns the scan for the format's reader.
   *
   * @param pushed conditions over the columns in the order in which they were added or skipped
   * @param numbered whether {@link RowNumbers} follow the columns
   */
  ScanSpec scan(List<Expression> pushed, boolean numbered) {
    List<ScanColumn> all = new ArrayList<>(output);
    if (numbered) {
      all.add(RowNumbers.COLUMN);
    }
    return new ScanSpec(
        fileColumns,
        all,
        pushed.stream().filter(this::isUsable).toList(),
        BY_POSITION,
        Optional.empty());
  }

  /**
   * Adds a column whose stored values are not final, so that conditions must not be applied to
   * them.
   */
  int addWithoutConditions(FieldId id, DataType type) {
    int position = add(id, type, ReadParts.WHOLE);
    withoutConditions.set(output.size() - 1);
    return position;
  }

  private boolean isUsable(Expression condition) {
    return condition instanceof ColumnReference column
        ? !withoutConditions.get(column.index())
        : condition.children().stream().allMatch(this::isUsable);
  }

  /** Returns the number of columns that were added. */
  int size() {
    return changes.size();
  }

  /** Turns a vector that the reader returns into the values of the table's column. */
  Vector values(int column, Vector read) {
    UnaryOperator<Vector> change = changes.get(column);
    return change == null ? read : change.apply(read);
  }

  private int find(FieldId id, List<FileField> among) {
    for (int i = 0; i < among.size(); i++) {
      FileField field = among.get(i);
      if (hasIds ? field.id() == id.id() : id.mappedNames().contains(field.name())) {
        requireUniqueName(field, among);
        return i;
      }
    }
    return -1;
  }

  /** Readers find nested fields, and all fields of Avro, by name and without regard to case. */
  private void requireUniqueName(FileField field, List<FileField> among) {
    if (among.stream().filter(other -> other.name().equalsIgnoreCase(field.name())).count() > 1) {
      throw refused("it has two fields whose names differ only in case");
    }
  }

  /** Returns a name that none of the fields has, so that the reader returns NULLs. */
  private static String absentName(FieldId id, List<FileField> among) {
    int longest = among.stream().mapToInt(field -> field.name().length()).max().orElse(0);
    return "_".repeat(longest + 1) + id.id();
  }

  private Reading absent(FieldId id, DataType type) {
    Literal constant = file.constants().get(id.id());
    if (constant == null) {
      return new Reading(type, null);
    }
    FlatVector value = Literals.toVector(constant);
    return new Reading(type, nulls -> new ConstantVector(nulls.size(), value));
  }

  private Reading reading(FieldId id, DataType type, FileField stored) {
    List<FileField> parts = stored.children();
    if (type instanceof StructType struct && stored.shape() == Shape.STRUCT) {
      return struct(id, struct, parts);
    }
    if (type.kind() == TypeKind.ARRAY && stored.shape() == Shape.LIST && parts.size() == 1) {
      Reading element = part(id, type, 0, parts);
      return nested(new DataType.ArrayType(element.type()), List.of(element));
    }
    if (type.kind() == TypeKind.MAP && stored.shape() == Shape.MAP && parts.size() == 2) {
      Reading key = part(id, type, 0, parts);
      Reading value = part(id, type, 1, parts);
      return nested(new DataType.MapType(key.type(), value.type()), List.of(key, value));
    }
    if (type.kind() == TypeKind.MAP && isListOfPairs(stored)) {
      return pairs(id, type, parts.get(0).children());
    }
    if (type.isNested() || !parts.isEmpty()) {
      throw refused("its field " + id.id() + " is not nested as in the table's schema");
    }
    if (stored.shape() == Shape.FLOAT && type.kind() == TypeKind.DOUBLE) {
      return new Reading(DataType.FLOAT, null); // vectors hold a FLOAT as the same DOUBLE
    }
    // Parquet and Avro store an instant as the time in UTC
    boolean utc = type.kind() == TypeKind.TIMESTAMPLOCALTZ && format != StorageFormat.Kind.ORC;
    return new Reading(utc ? DataType.TIMESTAMP : type, null);
  }

  private Reading part(FieldId id, DataType type, int part, List<FileField> stored) {
    return reading(id.children().get(part), type.children().get(part), stored.get(part));
  }

  private Reading struct(FieldId id, StructType type, List<FileField> stored) {
    List<StructType.Field> read = new ArrayList<>();
    List<Reading> parts = new ArrayList<>();
    for (int i = 0; i < type.fields().size(); i++) {
      FieldId child = id.children().get(i);
      DataType wanted = type.fields().get(i).type();
      int found = find(child, stored);
      Reading part = found < 0 ? absent(child, wanted) : reading(child, wanted, stored.get(found));
      parts.add(part);
      read.add(
          new StructType.Field(
              found < 0 ? absentName(child, stored) : stored.get(found).name(), part.type()));
    }
    return nested(new StructType(read), parts);
  }

  private static boolean isListOfPairs(FileField stored) {
    return stored.shape() == Shape.LIST
        && stored.children().size() == 1
        && stored.children().get(0).shape() == Shape.STRUCT
        && stored.children().get(0).children().size() == 2;
  }

  /** Reads a map that is stored as a list of key and value, as Avro needs it for most keys. */
  private Reading pairs(FieldId id, DataType type, List<FileField> pair) {
    Reading key = part(id, type, 0, pair);
    Reading value = part(id, type, 1, pair);
    StructType entry =
        new StructType(
            List.of(
                new StructType.Field(pair.get(0).name(), key.type()),
                new StructType.Field(pair.get(1).name(), value.type())));
    UnaryOperator<Vector> parts = nested(type, List.of(key, value)).change();
    return new Reading(
        new DataType.ArrayType(entry),
        list -> parts == null ? NestedVectors.asMap(list) : parts.apply(NestedVectors.asMap(list)));
  }

  private static Reading nested(DataType type, List<Reading> parts) {
    if (parts.stream().allMatch(part -> part.change() == null)) {
      return new Reading(type, null);
    }
    List<UnaryOperator<Vector>> changes =
        parts.stream()
            .map(part -> part.change() == null ? UnaryOperator.<Vector>identity() : part.change())
            .toList();
    return new Reading(type, vector -> NestedVectors.changeParts(vector, changes));
  }

  private NyalaException refused(String reason) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED, "File " + path + " of an Iceberg table cannot be read: " + reason);
  }
}
