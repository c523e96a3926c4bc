package io.nyala.storage.iceberg.files;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.expression.ByteString;
import io.nyala.spi.source.SinkReport;
import io.nyala.spi.wire.WireReader;
import io.nyala.spi.wire.WireWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.Metrics;
import org.apache.iceberg.PartitionData;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.types.Conversions;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.ByteBuffers;
import org.roaringbitmap.RoaringBitmap;

/**
 * The combined results of the tasks (sinks) that wrote to an Iceberg table, decoded from {@link
 * SinkReport#commitRecords}. Each record describes a new data file, the changed rows of an existing
 * data file, or the number of rows that MERGE inserts.
 */
public record WriteReport(List<DataFile> dataFiles, ChangedRowPositions changedPositions) {
  // The first byte of a record is one of these record kinds.
  private static final int DATA_FILE_RECORD = 0;
  private static final int CHANGED_POSITIONS_RECORD = 1;
  private static final int INSERTED_ROW_COUNT_RECORD = 2;

  static ByteString encode(DataFile file, PartitionSpec spec) {
    WireWriter out = new WireWriter();
    out.writeByte(DATA_FILE_RECORD);
    out.writeString(file.location());
    out.writeString(file.format().name());
    out.writeSignedLong(file.fileSizeInBytes());
    List<Types.NestedField> fields = spec.partitionType().fields();
    for (int i = 0; i < fields.size(); i++) {
      Object value = file.partition().get(i, Object.class);
      out.writeBoolean(value != null);
      if (value != null) {
        writeBuffer(out, Conversions.toByteBuffer(fields.get(i).type(), value));
      }
    }
    out.writeSignedLong(file.recordCount());
    writeValuesByFieldId(out, file.valueCounts(), WireWriter::writeSignedLong);
    writeValuesByFieldId(out, file.nullValueCounts(), WireWriter::writeSignedLong);
    writeValuesByFieldId(out, file.nanValueCounts(), WireWriter::writeSignedLong);
    writeValuesByFieldId(out, file.lowerBounds(), WriteReport::writeBuffer);
    writeValuesByFieldId(out, file.upperBounds(), WriteReport::writeBuffer);
    return new ByteString(out.toByteArray());
  }

  static ByteString encode(byte[] path, ChangedRowPositions.FileRowPositions positions) {
    WireWriter out = new WireWriter();
    out.writeByte(CHANGED_POSITIONS_RECORD);
    out.writeBytes(path);
    for (RoaringBitmap bitmap : List.of(positions.matched(), positions.removed())) {
      bitmap.runOptimize();
      ByteBuffer bytes = ByteBuffer.allocate(bitmap.serializedSizeInBytes());
      bitmap.serialize(bytes);
      out.writeBytes(bytes.array());
    }
    return new ByteString(out.toByteArray());
  }

  static ByteString encodeInsertedRowCount(long count) {
    WireWriter out = new WireWriter();
    out.writeByte(INSERTED_ROW_COUNT_RECORD);
    out.writeSignedLong(count);
    return new ByteString(out.toByteArray());
  }

  private static void writeBuffer(WireWriter out, ByteBuffer bytes) {
    out.writeBytes(ByteBuffers.toByteArray(bytes));
  }

  private static <T> void writeValuesByFieldId(
      WireWriter out, Map<Integer, T> values, BiConsumer<WireWriter, T> writeValue) {
    out.writeCount(values.size());
    values.forEach(
        (fieldId, value) -> {
          out.writeSignedLong(fieldId);
          writeValue.accept(out, value);
        });
  }

  /**
   * Decodes the records of all sinks.
   *
   * @param spec the partition spec with which the files were written
   * @throws NyalaException MERGE_CARDINALITY if two sinks have matched the same row
   */
  public static WriteReport decode(TableName table, PartitionSpec spec, SinkReport report) {
    List<DataFile> files = new ArrayList<>();
    ChangedRowPositions positions = new ChangedRowPositions(table);
    for (ByteString record : report.commitRecords()) {
      WireReader in = new WireReader(record.toByteArray());
      switch (in.readByte()) {
        case DATA_FILE_RECORD -> files.add(readDataFile(in, spec));
        case CHANGED_POSITIONS_RECORD ->
            positions.merge(
                in.readBytes(),
                new ChangedRowPositions.FileRowPositions(readBitmap(in), readBitmap(in)));
        case INSERTED_ROW_COUNT_RECORD -> positions.addInsertedRows(in.readSignedLong());
        default ->
            throw WireReader.malformedMessageError(
                "an Iceberg record in the report of a table writer has an unknown kind");
      }
      in.requireEnd();
    }
    return new WriteReport(files, positions);
  }

  private static DataFile readDataFile(WireReader in, PartitionSpec spec) {
    DataFiles.Builder file =
        DataFiles.builder(spec)
            .withPath(in.readString())
            .withFormat(in.readString())
            .withFileSizeInBytes(in.readSignedLong());
    List<Types.NestedField> fields = spec.partitionType().fields();
    PartitionData partition = new PartitionData(spec.partitionType());
    for (int i = 0; i < fields.size(); i++) {
      Object value =
          in.readBoolean()
              ? Conversions.fromByteBuffer(fields.get(i).type(), readBuffer(in))
              : null;
      partition.set(i, value instanceof CharSequence string ? string.toString() : value);
    }
    if (!fields.isEmpty()) {
      file.withPartition(partition);
    }
    return file.withMetrics(
            new Metrics(
                in.readSignedLong(),
                null,
                readValuesByFieldId(in, WireReader::readSignedLong),
                readValuesByFieldId(in, WireReader::readSignedLong),
                readValuesByFieldId(in, WireReader::readSignedLong),
                readValuesByFieldId(in, WriteReport::readBuffer),
                readValuesByFieldId(in, WriteReport::readBuffer)))
        .build();
  }

  private static ByteBuffer readBuffer(WireReader in) {
    return ByteBuffer.wrap(in.readBytes());
  }

  private static <T> Map<Integer, T> readValuesByFieldId(
      WireReader in, Function<WireReader, T> readValue) {
    Map<Integer, T> values = new HashMap<>();
    for (int remaining = in.readCount(); remaining > 0; remaining--) {
      values.put(in.readSignedInt(), readValue.apply(in));
    }
    return values;
  }

  private static RoaringBitmap readBitmap(WireReader in) {
    RoaringBitmap bitmap = new RoaringBitmap();
    try {
      bitmap.deserialize(readBuffer(in));
    } catch (IOException e) {
      throw WireReader.malformedMessageError("a bitmap of row positions cannot be decoded");
    }
    return bitmap;
  }
}
