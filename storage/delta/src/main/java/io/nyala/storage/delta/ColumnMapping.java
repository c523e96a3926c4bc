package io.nyala.storage.delta;

import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.spi.wire.WireReader;
import io.nyala.spi.wire.WireWriter;
import io.nyala.storage.delta.DeltaSchema.Field;
import io.nyala.storage.format.FileField;
import io.nyala.storage.format.RowNumbers;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Tells an executor where the files of a scan store its columns. The mapping travels in the format
 * of the splits, which is sent only once for all splits of a task.
 *
 * @param fields one for each stored column of the scan's output, partition columns included
 * @param partitionColumns as in {@link DeltaSchema}
 */
record ColumnMapping(List<Field> fields, List<Integer> partitionColumns, boolean matchesById) {
  private static final String PROPERTY = "mapping";

  /** No file has a field of this name, so the reader returns NULL for it. */
  private static final String ABSENT_NAME = "\0absent";

  static ColumnMapping of(DeltaSchema schema, ScanSpec scan) {
    return new ColumnMapping(
        scan.outputColumns().stream()
            .filter(ScanColumn::isStored)
            .map(column -> schema.fields().get(column.ordinal()))
            .toList(),
        schema.partitionColumns(),
        schema.matchesById());
  }

  StorageFormat toFormat() {
    WireWriter out = new WireWriter();
    out.writeList(fields, ColumnMapping::writeField);
    out.writeList(partitionColumns, (list, position) -> list.writeSignedLong(position));
    out.writeBoolean(matchesById);
    return new StorageFormat(
        StorageFormat.Kind.PARQUET,
        "",
        "",
        "",
        Map.of(PROPERTY, Base64.getEncoder().encodeToString(out.toByteArray())));
  }

  private static void writeField(WireWriter out, Field field) {
    out.writeString(field.physicalName());
    out.writeSignedLong(field.id());
    out.writeList(field.children(), ColumnMapping::writeField);
  }

  static ColumnMapping fromFormat(StorageFormat format) {
    WireReader in =
        new WireReader(Base64.getDecoder().decode(format.serdeProperties().get(PROPERTY)));
    return new ColumnMapping(
        in.readList(ColumnMapping::readField),
        in.readList(WireReader::readSignedInt),
        in.readBoolean());
  }

  private static Field readField(WireReader in) {
    return new Field(
        "", in.readString(), in.readSignedInt(), in.readList(ColumnMapping::readField));
  }

  /**
   * Returns the scan with its partition columns marked, so that their values are taken from the
   * split.
   */
  ScanSpec withPartitionKeys(ScanSpec scan) {
    List<ScanColumn> columns = new ArrayList<>();
    for (ScanColumn column : scan.outputColumns()) {
      int key = column.isStored() ? partitionColumns.indexOf(column.ordinal()) : -1;
      columns.add(key < 0 ? column : new ScanColumn(column.name(), column.type(), true, key));
    }
    return new ScanSpec(
        scan.fileColumns(), columns, scan.pushedConditions(), Map.of(), Optional.empty());
  }

  /**
   * Returns the scan of one file, with the names that the file uses.
   *
   * @param scan a result of {@link #withPartitionKeys}
   * @param stored supplies the file's schema
   */
  ScanSpec forFile(ScanSpec scan, Supplier<List<FileField>> stored, boolean withRowNumbers) {
    List<FileField> inFile = matchesById ? stored.get() : List.of();
    if (matchesById && inFile.stream().allMatch(field -> field.id() == FileField.NO_FIELD_ID)) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "A file of a Delta Lake table with column mapping by id has no field ids. Rewrite the table in Spark");
    }
    Iterator<Field> remaining = fields.iterator();
    List<ScanColumn> columns = new ArrayList<>();
    for (ScanColumn column : scan.outputColumns()) {
      Field field = column.isStored() || column.isPartitionKey() ? remaining.next() : null;
      if (field != null && column.isStored()) {
        StructType.Field read = locate(field, column.type(), inFile);
        columns.add(
            new ScanColumn(
                read.name(),
                read.type(),
                ScanColumn.Origin.STORED,
                column.ordinal(),
                column.parts()));
      } else {
        columns.add(column);
      }
    }
    if (withRowNumbers) {
      columns.add(RowNumbers.COLUMN);
    }
    return new ScanSpec(
        scan.fileColumns(), columns, scan.pushedConditions(), Map.of(), Optional.empty());
  }

  private StructType.Field locate(Field field, DataType type, List<FileField> siblings) {
    if (!matchesById) {
      return new StructType.Field(field.physicalName(), typeInFile(field, type, List.of()));
    }
    Optional<FileField> found =
        siblings.stream().filter(sibling -> sibling.id() == field.id()).findFirst();
    return new StructType.Field(
        found.map(FileField::name).orElse(ABSENT_NAME + field.id()),
        typeInFile(field, type, found.map(FileField::children).orElse(List.of())));
  }

  /** Renames the fields of structs. The files store an instant as a TIMESTAMP in UTC. */
  private DataType typeInFile(Field field, DataType type, List<FileField> stored) {
    IntFunction<DataType> part =
        i ->
            typeInFile(
                field.children().get(i),
                type.children().get(i),
                i < stored.size() ? stored.get(i).children() : List.of());
    return switch (type.kind()) {
      case TIMESTAMPLOCALTZ -> DataType.TIMESTAMP;
      case ARRAY -> new DataType.ArrayType(part.apply(0));
      case MAP -> new DataType.MapType(part.apply(0), part.apply(1));
      case STRUCT ->
          new StructType(
              IntStream.range(0, field.children().size())
                  .mapToObj(i -> locate(field.children().get(i), type.children().get(i), stored))
                  .toList());
      default -> type;
    };
  }
}
