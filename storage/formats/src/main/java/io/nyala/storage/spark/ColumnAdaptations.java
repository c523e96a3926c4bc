package io.nyala.storage.spark;

import io.nyala.semantics.pruning.PartitionPruner;
import io.nyala.semantics.type.NestedTypes;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.TimestampHolder;
import io.nyala.semantics.vector.FlatVectorBuilder;
import io.nyala.semantics.vector.Literals;
import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.SparkProperties;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.source.NestedColumnSelection;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.Selection;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.FileField;
import io.nyala.storage.format.FileScanChooser;
import io.nyala.storage.format.TextTruncation;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns the columns of one Parquet, ORC or Avro file into the values that Spark shows:
 *
 * <ul>
 *   <li>A column that the file lacks gets its default value.
 *   <li>ORC files hold a TIMESTAMP_NTZ as a BIGINT of microseconds.
 *   <li>Parquet and Avro files hold a TIMESTAMP as a point in time, which is shown in a time zone.
 *   <li>Spark does not cut CHAR and VARCHAR, so they are read as STRING, and a longer text fails.
 * </ul>
 *
 * <p>Conditions on such columns are kept from the file's reader, which sees other values. A
 * top-level VARCHAR is only checked, so it keeps its conditions and its dictionary.
 */
final class ColumnAdaptations implements FileScanChooser {
  private static final long MICROS_PER_SECOND = 1_000_000;

  private final ScanSpec scan;
  private final boolean isOrc;
  private final ZoneId zone;

  /** The columns that may need a change, by name. */
  private final Map<String, SparkColumn> candidates = new HashMap<>();

  // The changes, by position among the stored columns of the scan.
  private final Map<Integer, Literal> constants = new HashMap<>();
  private final Map<Integer, SparkColumn> conversions = new HashMap<>();
  private final Map<Integer, NestedColumnSelection> readParts = new HashMap<>();

  ColumnAdaptations(ScanSpec scan, boolean isOrc, ZoneId zone) {
    this.scan = scan;
    this.isOrc = isOrc;
    this.zone = zone.normalized();
    String schema = SparkProperties.schema(scan.tableParameters());
    // Most tables need no change, and their schema need not be parsed for each file.
    if (schema.contains("EXISTS_DEFAULT")
        || (isOrc ? schema.contains("timestamp_ntz") : shiftsInstants())) {
      for (SparkColumn column : SparkColumn.of(scan.tableParameters())) {
        if ((column.existenceDefault().isPresent() || isConverted(column.type()))
            && scan.outputColumns().stream().anyMatch(read -> isSame(read, column))) {
          candidates.put(column.lowerCaseName(), column);
        }
      }
    }
    for (ScanColumn read : scan.outputColumns()) {
      if (read.isStored() && hasLength(read.type())) {
        SparkType type = SparkType.withoutConversions(read.type(), isOrc);
        candidates.putIfAbsent(
            read.name(),
            new SparkColumn(read.name(), type, "", Optional.empty(), Optional.empty()));
      }
    }
  }

  private static boolean hasLength(DataType type) {
    return type.contains(TypeKind.CHAR) || type.contains(TypeKind.VARCHAR);
  }

  private static boolean isSame(ScanColumn read, SparkColumn column) {
    return read.isStored()
        && read.name().equals(column.lowerCaseName())
        && read.type().equals(column.type().type());
  }

  boolean isEmpty() {
    return candidates.isEmpty();
  }

  /** Returns whether an output column may have other values than the file's reader sees. */
  boolean mayChange(int output) {
    SparkColumn column = candidates.get(scan.outputColumns().get(output).name());
    return column != null && (column.existenceDefault().isPresent() || !isOnlyChecked(column));
  }

  private static boolean isOnlyChecked(SparkColumn column) {
    return column.type().type().kind() == TypeKind.VARCHAR;
  }

  boolean shiftsInstants() {
    return !isOrc && !zone.equals(ZoneOffset.UTC);
  }

  private boolean isConverted(SparkType type) {
    return isOrc ? type.hasLocalTimestamp() : shiftsInstants() && type.hasInstant();
  }

  @Override
  public ScanSpec choose(Supplier<List<FileField>> fields) {
    List<Column> fileColumns = new ArrayList<>(scan.fileColumns());
    List<ScanColumn> outputs = new ArrayList<>(scan.outputColumns());
    Set<Integer> changedOutputs = new HashSet<>();
    int position = -1;
    for (int i = 0; i < outputs.size(); i++) {
      ScanColumn read = outputs.get(i);
      position += read.isStored() ? 1 : 0;
      SparkColumn column = candidates.get(read.name());
      if (column == null) {
        continue;
      }
      if (column.existenceDefault().isPresent() && isMissing(read, fields.get())) {
        constants.put(position, new Literal(read.type(), SparkValues.existenceDefault(column)));
        changedOutputs.add(i);
      } else if (isConverted(column.type()) || hasLength(read.type())) {
        conversions.put(position, column);
        readParts.put(position, read.parts());
        if (!isOnlyChecked(column)) {
          changedOutputs.add(i);
        }
        DataType stored = storedType(column.type());
        fileColumns.set(read.ordinal(), new Column(read.name(), stored, ""));
        outputs.set(
            i, new ScanColumn(read.name(), stored, read.origin(), read.ordinal(), read.parts()));
      }
    }
    return new ScanSpec(
        fileColumns,
        outputs,
        scan.pushedConditions().stream()
            .filter(one -> Collections.disjoint(PartitionPruner.columnsOf(one), changedOutputs))
            .toList(),
        scan.tableParameters(),
        scan.buckets());
  }

  private boolean isMissing(ScanColumn column, List<FileField> fields) {
    // Old versions of Hive numbered the columns of ORC files.
    return isOrc && fields.stream().allMatch(field -> field.name().startsWith("_col"))
        ? column.ordinal() >= fields.size()
        : fields.stream().noneMatch(field -> field.name().equalsIgnoreCase(column.name()));
  }

  private DataType storedType(SparkType type) {
    List<DataType> children = type.children().stream().map(this::storedType).toList();
    return switch (type.type().kind()) {
      case ARRAY, MAP, STRUCT -> NestedTypes.withChildren(type.type(), children);
      case CHAR, VARCHAR -> DataType.STRING;
      default -> isOrc && type.isLocalTimestamp() ? DataType.BIGINT : type.type();
    };
  }

  /** Returns the table's values for a column of the file's reader. */
  Vector apply(int position, Vector read, int size) {
    Literal constant = constants.get(position);
    if (constant != null) {
      return Literals.toVector(constant, size);
    }
    SparkColumn column = conversions.get(position);
    if (column == null) {
      return read;
    }
    SparkType type = column.type();
    boolean allowsLongTexts = scan.allowsLongTexts();
    if (isOnlyChecked(column)) {
      return allowsLongTexts ? read : checkLazily(column, read, size);
    }
    return new LazyVector(
        size,
        type.type().physical(),
        () -> {
          FlatVectorBuilder converted = new FlatVectorBuilder(type.type(), size);
          VectorView source = VectorView.of(read);
          Conversion conversion =
              new Conversion(
                  column.name(), allowsLongTexts, new TimestampHolder(), new ByteRange());
          NestedColumnSelection parts = readParts.get(position);
          for (int row = 0; row < size; row++) {
            convert(type, parts, source, row, converted, row, conversion);
          }
          return converted.build();
        });
  }

  private static Vector checkLazily(SparkColumn column, Vector read, int size) {
    VectorBatch batch = new VectorBatch(size, new Vector[] {read});
    return new LazyVector(
        size,
        read.kind(),
        () -> check(column, batch),
        (rows, count) ->
            check(column, Selection.selectRowsWithPartialDecoding(batch, rows, count)));
  }

  /** Returns the batch's only column, decoded. Ignores the dictionary entries that no row uses. */
  private static Vector check(SparkColumn column, VectorBatch batch) {
    Vector texts = Selection.loadAllColumns(batch).column(0);
    VectorView view = VectorView.of(texts);
    ByteRange text = new ByteRange();
    DataType type = column.type().type();
    for (int row = 0; row < batch.size(); row++) {
      if (!view.isNull(row)) {
        view.read(row, text);
        var _ = SparkValues.uncutLength(column.name(), type, text.data, text.start, text.length);
      }
    }
    return texts;
  }

  /** The name of the column that is converted, and reusable holders of its values. */
  private record Conversion(
      String column, boolean allowsLongTexts, TimestampHolder time, ByteRange text) {}

  /** Parts that the scan does not need become NULL, because Avro's reader returns them too. */
  private void convert(
      SparkType type,
      @Nullable NestedColumnSelection parts,
      VectorView source,
      int from,
      FlatVectorBuilder target,
      int to,
      Conversion conversion) {
    TimestampHolder time = conversion.time();
    List<SparkType> children = type.children();
    if (parts == null || source.isNull(from)) {
      target.setNull(to);
    } else if (type.type() instanceof DataType.StructType) {
      for (int i = 0; i < children.size(); i++) {
        convert(
            children.get(i),
            parts.child(i),
            source.child(i),
            source.index(from),
            target.child(i),
            to,
            conversion);
      }
    } else if (!children.isEmpty()) {
      target.begin(to);
      for (int i = 0; i < children.size(); i++) {
        FlatVectorBuilder child = target.child(i);
        for (int k = 0; k < source.length(from); k++) {
          convert(
              children.get(i),
              parts.child(i),
              source.child(i),
              source.start(from) + k,
              child,
              child.add(),
              conversion);
        }
      }
      target.end(to);
    } else if (isOrc && type.isLocalTimestamp()) {
      long micros = source.getLong(from);
      time.set(
          Math.floorDiv(micros, MICROS_PER_SECOND),
          (int) Math.floorMod(micros, MICROS_PER_SECOND) * 1_000);
      target.set(to, time);
    } else if (!isOrc && type.isInstant()) {
      source.read(from, time);
      ZoneOffset offset = zone.getRules().getOffset(Instant.ofEpochSecond(time.seconds));
      time.set(time.seconds + offset.getTotalSeconds(), time.nanos);
      target.set(to, time);
    } else if (hasLength(type.type())) {
      ByteRange text = conversion.text();
      source.read(from, text);
      int length =
          conversion.allowsLongTexts()
              ? TextTruncation.truncatedLength(
                  text.data,
                  text.start,
                  text.length,
                  text.length,
                  type.type().kind() == TypeKind.CHAR)
              : SparkValues.uncutLength(
                  conversion.column(), type.type(), text.data, text.start, text.length);
      target.setBytes(to, text.data, text.start, length);
    } else {
      target.copy(to, source, from);
    }
  }
}
