package io.nyala.storage.avro;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.vector.Vector;
import io.nyala.storage.format.ByteOutputBuffer;
import io.nyala.storage.format.RecordDecoder;
import io.nyala.storage.format.RecordEncoder;
import java.io.IOException;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.avro.Schema;

/**
 * Reads and writes rows that are separate Avro messages instead of records of a container file.
 * Timestamps are in UTC.
 */
public final class AvroMessageCodec implements RecordDecoder {
  private final List<ScanColumn> columns;
  private final RowDecoder rowDecoder;
  private final MessageDecoder messageDecoder = new MessageDecoder();
  private final int headerBytes;
  private final Function<byte[], Optional<Schema>> writerSchemaOf;

  /**
   * Maps each writer schema seen so far to the reason why it cannot be read. The reason is an empty
   * string if the schema is readable.
   */
  private final IdentityHashMap<Schema, String> problemBySchema = new IdentityHashMap<>();

  /**
   * Creates a decoder.
   *
   * @param tableSchema supplies the default values of fields that a message lacks
   * @param headerBytes the number of bytes before the Avro data in each message
   * @param writerSchemaOf returns the schema with which a message was written; empty if the
   *     message's header names no known schema. For a given schema, the function must always return
   *     the same object
   * @param isJulian whether dates before 1582 are in the Julian calendar, as Hive writes them,
   *     instead of the ISO calendar of Avro's specification
   */
  public AvroMessageCodec(
      List<ScanColumn> columns,
      Schema tableSchema,
      int headerBytes,
      Function<byte[], Optional<Schema>> writerSchemaOf,
      boolean isJulian) {
    this.columns = columns;
    this.rowDecoder = new RowDecoder(columns, tableSchema.toString());
    this.headerBytes = headerBytes;
    this.writerSchemaOf = writerSchemaOf;
    rowDecoder.setWriterZoneAndCalendar(null, isJulian, null);
    rowDecoder.enableUnionBranchCheck(
        column -> new NyalaException(ErrorCode.CORRUPT_FILE, conversionProblem(column)));
  }

  @Override
  public Vector[] decode(List<byte[]> messages) {
    rowDecoder.beginBatch();
    for (int i = 0; i < messages.size(); i++) {
      byte[] message = messages.get(i);
      Schema schema =
          message.length < headerBytes ? null : writerSchemaOf.apply(message).orElse(null);
      if (schema == null) {
        throw new MalformedRecordException(
            i,
            "it does not begin with the header that the table expects, or its header names an"
                + " unknown schema");
      }
      String problem = problemBySchema.get(schema);
      if (problem == null) {
        problem = describeSchemaProblem(schema);
        problemBySchema.put(schema, problem);
      }
      if (!problem.isEmpty()) {
        throw new MalformedRecordException(i, problem);
      }
      rowDecoder.setSchema(schema);
      messageDecoder.reset(message, headerBytes);
      decodeRow(i);
    }
    return rowDecoder.buildColumnVectors();
  }

  private void decodeRow(int index) {
    try {
      var unused = rowDecoder.read(null, messageDecoder);
    } catch (NyalaException e) {
      throw e.code() == ErrorCode.CORRUPT_FILE
          ? new MalformedRecordException(index, String.valueOf(e.getMessage()))
          : e;
    } catch (IOException | IndexOutOfBoundsException | StackOverflowError e) {
      // StackOverflowError is caught because a message can nest a recursive record thousands of
      // times.
      throw new MalformedRecordException(index, "its bytes do not match the Avro schema");
    }
  }

  private String describeSchemaProblem(Schema schema) {
    if (schema.getType() != Schema.Type.RECORD) {
      return "its Avro schema is not a record";
    }
    for (ScanColumn column : columns) {
      Schema.Field field = rowDecoder.findField(schema, column);
      if (field != null && !rowDecoder.isConvertibleInSomeBranches(field.schema(), column.type())) {
        return conversionProblem(column);
      }
    }
    return "";
  }

  private static String conversionProblem(ScanColumn column) {
    return "its Avro field "
        + column.name()
        + " cannot be converted to "
        + column.type().hiveName();
  }

  /**
   * Creates an encoder.
   *
   * @param schema a record with one field for each column, in the same order
   * @param header the bytes with which each message begins
   */
  public static RecordEncoder createEncoder(
      TableName table, List<Column> columns, Schema schema, byte[] header, boolean isJulian) {
    ByteOutputBuffer buffer = new ByteOutputBuffer();
    ValueEncoder[] fields = new ValueEncoder[columns.size()];
    for (int i = 0; i < fields.length; i++) {
      Column column = columns.get(i);
      fields[i] =
          new ValueEncoder(
              table + "." + column.name(),
              schema.getFields().get(i).schema(),
              column.type(),
              buffer,
              isJulian ? ValueEncoder.TimeEncoding.HIVE : ValueEncoder.TimeEncoding.ISO);
    }
    return (values, row) -> {
      buffer.reset();
      buffer.write(header, 0, header.length);
      for (int i = 0; i < fields.length; i++) {
        fields[i].write(values[i].values(), values[i].position(row));
      }
      return Arrays.copyOf(buffer.array(), buffer.size());
    };
  }
}
