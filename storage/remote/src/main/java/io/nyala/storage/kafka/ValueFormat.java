package io.nyala.storage.kafka;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.RemoteTable;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.SourceContext;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.avro.AvroMessageCodec;
import io.nyala.storage.avro.schema.AvroTableSchema;
import io.nyala.storage.avro.schema.AvroWriteSchema;
import io.nyala.storage.format.RecordDecoder;
import io.nyala.storage.format.RecordEncoder;
import io.nyala.storage.format.SerdeClasses;
import io.nyala.storage.metastore.model.KafkaColumns;
import io.nyala.storage.text.TextFiles;
import io.nyala.storage.text.TextRecords;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.avro.Schema;

/**
 * The format of the record values in the topic of a Kafka table: JSON, CSV, delimited text or Avro.
 */
final class ValueFormat {

  /** The table property that says which header precedes the Avro data in each record value. */
  static final String AVRO_HEADER_TYPE_KEY = "avro.serde.type";

  private static final String CALENDAR_PROPERTY = "kafka.avro.calendar";
  private static final String SKIP_BYTES_PROPERTY = "avro.serde.skip.bytes";

  /** Confluent's header is a zero byte, followed by the schema's id as a big-endian int. */
  private static final int CONFLUENT_HEADER_BYTES = 5;

  private static final Map<String, StorageFormat.Kind> KIND_BY_SERDE =
      Map.of(
          "org.apache.hadoop.hive.serde2.JsonSerDe",
          StorageFormat.Kind.JSON,
          "org.apache.hive.hcatalog.data.JsonSerDe",
          StorageFormat.Kind.JSON,
          SerdeClasses.OPEN_CSV_SERDE,
          StorageFormat.Kind.CSV,
          SerdeClasses.LAZY_SIMPLE_SERDE,
          StorageFormat.Kind.TEXT,
          KafkaColumns.AVRO_SERDE,
          StorageFormat.Kind.AVRO);

  private final KafkaTable table;
  private final StorageFormat storageFormat;
  private final Optional<SchemaRegistry> registry;

  ValueFormat(KafkaTable table, Optional<SchemaRegistry> registry) {
    RemoteTable definition = table.definition();
    String serde =
        definition
            .property(KafkaColumns.SERDE_KEY)
            .orElse(KafkaTable.DEFAULTS.get(KafkaColumns.SERDE_KEY));
    StorageFormat.Kind kind = KIND_BY_SERDE.get(serde);
    if (kind == null) {
      throw definition.invalidPropertyError(
          KafkaColumns.SERDE_KEY,
          "is not supported. Use one of "
              + String.join(", ", new TreeSet<>(KIND_BY_SERDE.keySet())));
    }
    if (registry.isPresent() && kind != StorageFormat.Kind.AVRO) {
      throw definition.invalidPropertyError(
          SchemaRegistry.URL_KEY,
          "is supported only for Avro. Set '"
              + KafkaColumns.SERDE_KEY
              + "'='"
              + KafkaColumns.AVRO_SERDE
              + "'");
    }
    if (kind == StorageFormat.Kind.AVRO
        && AvroTableSchema.hasSchemaUrlButNoLiteral(definition.properties(), Map.of())) {
      throw definition.invalidPropertyError(
          AvroTableSchema.SCHEMA_URL_KEY,
          "is not supported for Kafka. Set "
              + AvroTableSchema.SCHEMA_LITERAL_KEY
              + " to the text of the schema");
    }
    this.table = table;
    this.storageFormat = new StorageFormat(kind, "", "", serde, definition.properties());
    this.registry = registry;
  }

  boolean isDelimited() {
    return !isAvro() && storageFormat.kind() != StorageFormat.Kind.JSON;
  }

  boolean isAvro() {
    return storageFormat.kind() == StorageFormat.Kind.AVRO;
  }

  /**
   * Checks that the format's properties are valid, and that the format supports the types of the
   * table's columns.
   */
  void validate() {
    TextFiles.requireSupportedProperties(storageFormat);
    for (Column column : table.valueColumns()) {
      if (column.type().kind() == TypeKind.UNSUPPORTED
          || !storageFormat.kind().supports(column.type())) {
        throw new NyalaException(
            ErrorCode.NOT_SUPPORTED,
            "Column "
                + column.name()
                + " of table "
                + table.definition().name()
                + " has the type "
                + column.type().hiveName()
                + ", which "
                + storageFormat.serdeLibrary()
                + " does not support. Choose another type");
      }
    }
    if (isAvro()) {
      var unusedSchema = avroSchema();
      var unusedHeader = headerBytes();
      var unusedCalendar = isJulian();
    }
  }

  Schema avroSchema() {
    return AvroWriteSchema.of(
        table.definition().name(), table.valueColumns(), storageFormat.serdeProperties());
  }

  private boolean isJulian() {
    return table.choiceProperty(CALENDAR_PROPERTY, "ISO", "JULIAN").equals("JULIAN");
  }

  private int headerBytes() {
    String type = table.choiceProperty(AVRO_HEADER_TYPE_KEY, "NONE", "SKIP", "CONFLUENT");
    if (registry.isPresent() || type.equals("CONFLUENT")) {
      return CONFLUENT_HEADER_BYTES;
    }
    return type.equals("SKIP") ? table.intProperty(SKIP_BYTES_PROPERTY, 0, 1 << 16) : 0;
  }

  /** Creates a decoder for a scan of value columns. */
  RecordDecoder decoder(ScanSpec scan, SourceContext context) {
    if (!isAvro()) {
      return TextRecords.decoder(scan, storageFormat, context.constants().zone());
    }
    Optional<Schema> tableSchema = Optional.of(avroSchema());
    return new AvroMessageCodec(
        scan.outputColumns(),
        tableSchema.get(),
        headerBytes(),
        registry.isEmpty() ? message -> tableSchema : new WriterSchemaLookup(registry.get()),
        isJulian());
  }

  /**
   * Finds the schema that a message's header names. Remembers the last schema, because consecutive
   * messages usually share it.
   */
  private static final class WriterSchemaLookup implements Function<byte[], Optional<Schema>> {
    private final SchemaRegistry registry;
    private final Map<Integer, Optional<Schema>> schemasById = new HashMap<>();
    private int lastId = -1;
    private Optional<Schema> lastSchema = Optional.empty();

    WriterSchemaLookup(SchemaRegistry registry) {
      this.registry = registry;
    }

    @Override
    public Optional<Schema> apply(byte[] message) {
      int id =
          message[1] << 24
              | (message[2] & 0xff) << 16
              | (message[3] & 0xff) << 8
              | (message[4] & 0xff);
      if (message[0] != 0 || id < 0) {
        return Optional.empty();
      }
      if (id != lastId) {
        lastSchema = schemasById.computeIfAbsent(id, registry::schemaById);
        lastId = id;
      }
      return lastSchema;
    }
  }

  /**
   * Returns the bytes with which each written value begins. With a registry, registers the table's
   * schema for the topic.
   */
  byte[] prepareHeader() {
    if (!isAvro() || headerBytes() == 0) {
      return new byte[0];
    }
    SchemaRegistry target =
        registry.orElseThrow(() ->
            table
                .definition()
                .invalidPropertyError(
                    AVRO_HEADER_TYPE_KEY,
                    "requires a header in each record value, which Nyala can write only with"
                        + " a schema registry. Set "
                        + SchemaRegistry.URL_KEY));
    return ByteBuffer.allocate(CONFLUENT_HEADER_BYTES)
        .put((byte) 0)
        .putInt(target.register(table.topic(), avroSchema()))
        .array();
  }

  RecordEncoder encoder(byte[] header) {
    return isAvro()
        ? AvroMessageCodec.createEncoder(
            table.definition().name(), table.valueColumns(), avroSchema(), header, isJulian())
        : TextRecords.encoder(table.definition().name(), table.valueColumns(), storageFormat);
  }
}
