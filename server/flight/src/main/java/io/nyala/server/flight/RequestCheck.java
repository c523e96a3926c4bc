package io.nyala.server.flight;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.grpc.ServerCall;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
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

  /** The body of an action can be a message of any depth that Flight defines. */
  private static final int ACTION_DEPTH = 6;

  /** A packed command has these bytes after the tag and the length of its first field. */
  private static final ByteString COMMAND_PREFIX = ByteString.copyFromUtf8("type.googleapis.com/");

  private static final int MAX_SCHEMA_DEPTH = 64;
  private static final long MAX_SCHEMA_BYTES = 16 << 20;

  /** The estimated heap of a column with its empty vector. */
  private static final int BYTES_PER_COLUMN = 512;

  private static final int BYTES_PER_TEXT = 64;
  private static final int MAX_BATCH_PARTS = 100_000;

  /** Arrow reads each dictionary before a batch in one more frame of the stack. */
  private static final int MAX_DICTIONARIES_IN_A_ROW = 2_000;

  /** NULLs and structs take no bytes in a message, but Arrow allocates memory for each of them. */
  private static final int MAX_VALUES_WITHOUT_BYTES = 1 << 21;

  /** The message of this exception is for the client. */
  static final class RefusedRequestException extends IOException {
    private static final long serialVersionUID = 1L;

    RefusedRequestException(String problem) {
      super("The request is refused: " + problem + ".");
    }
  }

  private final boolean isUpload;
  private final boolean isAction;

  private @Nullable Schema schema;
  private int dictionariesInARow;
  private int protobufFields;
  private long schemaBytes;

  RequestCheck(ServerCall<?, ?> call) {
    this.isUpload = isUpload(call);
    this.isAction = "DoAction".equals(call.getMethodDescriptor().getBareMethodName());
  }

  /** Returns whether the client of a call sends Arrow's batches. */
  static boolean isUpload(ServerCall<?, ?> call) {
    String method = call.getMethodDescriptor().getBareMethodName();
    return "DoPut".equals(method) || "DoExchange".equals(method);
  }

  /** Returns the size of the message's buffers of values, which only an upload has. */
  int accept(byte[] message) throws IOException {
    protobufFields = 0;
    countFields(
        UnsafeByteOperations.unsafeWrap(message), isAction ? ACTION_DEPTH : isUpload ? 1 : 0, true);
    if (isUpload) {
      FlightData data = FlightData.parseFrom(message);
      require(
          message.length - data.getDataBody().size() <= CallResources.MAX_REQUEST_BYTES,
          "its command, schema or metadata has more than 16 MiB");
      checkHeader(data.getDataHeader(), data.getDataBody().size());
      return data.getDataBody().size();
    }
    return 0;
  }

  boolean hasSchema() {
    return schema != null;
  }

  /** Returns the columns of an upload as they were sent; none before its schema. */
  List<org.apache.arrow.vector.types.pojo.Field> columns() {
    return schema == null
        ? List.of()
        : org.apache.arrow.vector.types.pojo.Schema.convertSchema(schema).getFields();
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
   * Counts the fields that a parser would find before it fails.
   *
   * @param depth how many levels of nested bytes may be messages
   * @param mayHoldCommand whether nested bytes are either a packed command, or SQL text
   */
  private void countFields(ByteString message, int depth, boolean mayHoldCommand)
      throws RefusedRequestException {
    CodedInputStream in = message.newCodedInput();
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        require(++protobufFields <= MAX_PROTOBUF_FIELDS, "it has too many fields");
        int type = WireFormat.getTagWireType(tag);
        if (type == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
          int length = in.readRawVarint32();
          in.skipRawBytes(length);
          ByteString nested =
              message.substring(in.getTotalBytesRead() - length, in.getTotalBytesRead());
          if (mayHoldCommand && length > 2 && nested.substring(2).startsWith(COMMAND_PREFIX)) {
            countFields(nested, 1, false);
          } else if (depth > 0
              && !(isUpload
                  && mayHoldCommand
                  && WireFormat.getTagFieldNumber(tag)
                      != FlightData.FLIGHT_DESCRIPTOR_FIELD_NUMBER)) {
            countFields(nested, depth - 1, mayHoldCommand);
          }
        } else if (type != WireFormat.WIRETYPE_START_GROUP
            && type != WireFormat.WIRETYPE_END_GROUP) {
          in.skipField(tag);
        }
      }
    } catch (RefusedRequestException e) {
      throw e;
    } catch (IOException notAMessage) {
      // A parser stops here too.
    }
  }

  void checkHeader(ByteString header, int bodyBytes) throws RefusedRequestException {
    if (header.isEmpty()) {
      return;
    }
    Message message = Message.getRootAsMessage(ByteBuffer.wrap(header.toByteArray()));

    switch (message.headerType()) {
      case MessageHeader.Schema -> {
        require(!hasSchema(), "the upload has two schemas");
        schema = (Schema) message.header(new Schema());
        chargeMetadata(schema.customMetadataLength(), schema::customMetadata);
        chargeColumns(schema.fieldsLength(), schema::fields, 0);
      }
      case MessageHeader.RecordBatch -> {
        dictionariesInARow = 0;
        checkBatch((RecordBatch) message.header(new RecordBatch()), bodyBytes);
      }
      case MessageHeader.DictionaryBatch -> {
        DictionaryBatch dictionary = (DictionaryBatch) message.header(new DictionaryBatch());
        // Arrow would replace the dictionary by the delta, and rows would get wrong values.
        require(!dictionary.isDelta(), "it has a delta of a dictionary; send whole dictionaries");
        require(++dictionariesInARow <= MAX_DICTIONARIES_IN_A_ROW, "it has too many dictionaries");
        checkBatch(dictionary.data(), bodyBytes);
      }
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
    require(hasSchema(), "a batch comes before the schema");
    require(batch.compression() == null, "its batch is compressed; turn compression off");
    requireWithin(batch.length(), Integer.MAX_VALUE);
    requireWithin(batch.nodesLength(), MAX_BATCH_PARTS);
    requireWithin(batch.buffersLength(), MAX_BATCH_PARTS);
    requireWithin(batch.variadicBufferCountsLength(), MAX_BATCH_PARTS);
    long values = 0;
    for (int i = 0; i < batch.nodesLength(); i++) {
      FieldNode node = batch.nodes(i);
      requireWithin(node.length(), Integer.MAX_VALUE);
      requireWithin(node.nullCount(), node.length());
      values += node.length();
    }
    require(
        Math.max(values, batch.length()) <= MAX_VALUES_WITHOUT_BYTES + (long) Byte.SIZE * bodyBytes,
        "its batch has too many values for its size; send fewer rows at a time");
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

  static void require(boolean condition, String problem) throws RefusedRequestException {
    if (!condition) {
      throw new RefusedRequestException(problem);
    }
  }
}
