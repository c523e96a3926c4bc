package io.nyala.server.flight;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.grpc.ServerCall;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;
import org.apache.arrow.flatbuf.Buffer;
import org.apache.arrow.flatbuf.DictionaryBatch;
import org.apache.arrow.flatbuf.Field;
import org.apache.arrow.flatbuf.FieldNode;
import org.apache.arrow.flatbuf.KeyValue;
import org.apache.arrow.flatbuf.Message;
import org.apache.arrow.flatbuf.MessageHeader;
import org.apache.arrow.flatbuf.RecordBatch;
import org.apache.arrow.flatbuf.Schema;
import org.apache.arrow.flatbuf.Timestamp;
import org.apache.arrow.flatbuf.Type;
import org.apache.arrow.flatbuf.Union;
import org.apache.arrow.flight.impl.Flight.FlightData;
import org.apache.arrow.flight.impl.Flight.FlightDescriptor.DescriptorType;
import org.jspecify.annotations.Nullable;

/**
 * Checks the requests of one call before Arrow parses them. Arrow trusts its peer: a small message
 * can expand to more objects than the heap holds. Reading a malformed header may throw any runtime
 * exception. Not thread-safe.
 */
final class RequestCheck {
  /** Protocol Buffers keeps each unknown field in objects of 50 times its size. */
  private static final int MAX_PROTOBUF_FIELDS = 20_000;

  /** An action holds an Any, which holds a command, which holds a map of options. */
  private static final int MAX_PROTOBUF_DEPTH = 6;

  private static final int MAX_SCHEMA_DEPTH = 64;
  private static final long MAX_SCHEMA_BYTES = 16 << 20;

  /** The estimated heap of a column with its empty vector. */
  private static final int BYTES_PER_COLUMN = 512;

  private static final int BYTES_PER_TEXT = 64;
  private static final int MAX_BATCH_PARTS = 100_000;

  /** The message of this exception is for the client. */
  static final class RefusedRequestException extends IOException {
    private static final long serialVersionUID = 1L;

    RefusedRequestException(String problem) {
      super("The request is refused: " + problem + ".");
    }
  }

  private final boolean isUpload;

  private boolean hasSchema;
  private int protobufFields;
  private long schemaBytes;

  RequestCheck(ServerCall<?, ?> call) {
    this.isUpload = isUpload(call);
  }

  /** Returns whether the client of a call sends Arrow's batches. */
  static boolean isUpload(ServerCall<?, ?> call) {
    String method = call.getMethodDescriptor().getBareMethodName();
    return "DoPut".equals(method) || "DoExchange".equals(method);
  }

  void accept(byte[] message) throws IOException {
    protobufFields = 0;
    CodedInputStream in = CodedInputStream.newInstance(message);
    countFields(in, 0);
    require(protobufFields <= MAX_PROTOBUF_FIELDS, "it has too many fields");
    if (!isUpload) {
      return;
    }
    FlightData data = FlightData.parseFrom(message);
    checkHeader(data.getDataHeader(), data.getDataBody().size());
  }

  /** Returns a message with only the descriptor of an upload's first message. */
  static byte[] descriptorOf(byte[] first) throws IOException {
    FlightData data = FlightData.parseFrom(first);
    DescriptorType type = data.getFlightDescriptor().getType();
    require(
        type == DescriptorType.CMD || type == DescriptorType.PATH,
        "the first message has no descriptor");
    return FlightData.newBuilder()
        .setFlightDescriptor(data.getFlightDescriptor())
        .build()
        .toByteArray();
  }

  /**
   * Counts the fields that a parser could find. Commands are nested as bytes, so all bytes count as
   * a message until they fail to parse.
   */
  private void countFields(CodedInputStream in, int depth) {
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (++protobufFields > MAX_PROTOBUF_FIELDS) {
          return;
        }
        int type = WireFormat.getTagWireType(tag);
        boolean isArrowData = isUpload && depth == 0 && WireFormat.getTagFieldNumber(tag) != 1;
        if (type == WireFormat.WIRETYPE_LENGTH_DELIMITED
            && depth < MAX_PROTOBUF_DEPTH
            && !isArrowData) {
          int limit = in.pushLimit(in.readRawVarint32());
          countFields(in, depth + 1);
          in.skipRawBytes(in.getBytesUntilLimit());
          in.popLimit(limit);
        } else if (type != WireFormat.WIRETYPE_START_GROUP
            && type != WireFormat.WIRETYPE_END_GROUP) {
          in.skipField(tag);
        }
      }
    } catch (IOException notAMessage) {
      // A parser would stop here too.
    }
  }

  private void checkHeader(ByteString header, int bodyBytes) throws RefusedRequestException {
    if (header.isEmpty()) {
      return;
    }
    Message message = Message.getRootAsMessage(ByteBuffer.wrap(header.toByteArray()));

    switch (message.headerType()) {
      case MessageHeader.Schema -> {
        require(!hasSchema, "the upload has two schemas");
        hasSchema = true;
        Schema schema = (Schema) message.header(new Schema());
        chargeMetadata(schema.customMetadataLength(), schema::customMetadata);
        chargeColumns(schema.fieldsLength(), schema::fields, 0);
      }
      case MessageHeader.RecordBatch ->
          checkBatch((RecordBatch) message.header(new RecordBatch()), bodyBytes);
      case MessageHeader.DictionaryBatch ->
          checkBatch(((DictionaryBatch) message.header(new DictionaryBatch())).data(), bodyBytes);
      default -> throw new RefusedRequestException("it is neither a schema nor a batch");
    }
  }

  /** Adds up the expanded size of columns, which can share their parts within the message. */
  private void chargeColumns(int count, IntFunction<Field> columns, int depth)
      throws RefusedRequestException {
    require(count == 0 || depth < MAX_SCHEMA_DEPTH, "its schema is nested too deeply");
    for (int i = 0; i < count; i++) {
      Field column = columns.apply(i);
      charge(BYTES_PER_COLUMN);
      chargeText(column.nameAsByteBuffer());
      chargeMetadata(column.customMetadataLength(), column::customMetadata);
      if (column.typeType() == Type.Timestamp) {
        chargeText(((Timestamp) column.type(new Timestamp())).timezoneAsByteBuffer());
      } else if (column.typeType() == Type.Union) {
        charge(4L * Integer.toUnsignedLong(((Union) column.type(new Union())).typeIdsLength()));
      }
      chargeColumns(column.childrenLength(), column::children, depth + 1);
    }
  }

  private void chargeMetadata(int count, IntFunction<KeyValue> entries)
      throws RefusedRequestException {
    for (int i = 0; i < count; i++) {
      KeyValue entry = entries.apply(i);
      chargeText(entry.keyAsByteBuffer());
      chargeText(entry.valueAsByteBuffer());
    }
  }

  private void chargeText(@Nullable ByteBuffer text) throws RefusedRequestException {
    charge(BYTES_PER_TEXT + (text == null ? 0L : text.remaining()));
  }

  private void charge(long bytes) throws RefusedRequestException {
    schemaBytes += bytes;
    require(schemaBytes <= MAX_SCHEMA_BYTES, "its schema is too large");
  }

  private void checkBatch(RecordBatch batch, int bodyBytes) throws RefusedRequestException {
    require(hasSchema, "a batch comes before the schema");
    require(batch.compression() == null, "its batch is compressed; turn compression off");
    requireWithin(batch.length(), Integer.MAX_VALUE);
    requireWithin(batch.nodesLength(), MAX_BATCH_PARTS);
    requireWithin(batch.buffersLength(), MAX_BATCH_PARTS);
    requireWithin(batch.variadicBufferCountsLength(), MAX_BATCH_PARTS);
    for (int i = 0; i < batch.nodesLength(); i++) {
      FieldNode node = batch.nodes(i);
      requireWithin(node.length(), Integer.MAX_VALUE);
      requireWithin(node.nullCount(), node.length());
    }
    for (int i = 0; i < batch.buffersLength(); i++) {
      Buffer buffer = batch.buffers(i);
      requireWithin(buffer.offset(), bodyBytes);
      requireWithin(buffer.length(), bodyBytes - buffer.offset());
    }
    for (int i = 0; i < batch.variadicBufferCountsLength(); i++) {
      requireWithin(batch.variadicBufferCounts(i), MAX_BATCH_PARTS);
    }
  }

  private static void requireWithin(long value, long max) throws RefusedRequestException {
    require(value >= 0 && value <= max, "a length or offset in its batch is out of range");
  }

  private static void require(boolean condition, String problem) throws RefusedRequestException {
    if (!condition) {
      throw new RefusedRequestException(problem);
    }
  }
}
