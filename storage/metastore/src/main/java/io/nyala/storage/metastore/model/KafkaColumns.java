package io.nyala.storage.metastore.model;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.type.DataType;
import io.nyala.storage.avro.schema.AvroTableSchema;
import io.nyala.storage.format.SerdeClasses;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Determines the declared columns of a Kafka table, which depend on the format of the Kafka message
 * values.
 */
public final class KafkaColumns {
  /** The table property that holds the class name of the SerDe that decodes the message values. */
  public static final String SERDE_KEY = "kafka.serde.class";

  public static final String AVRO_SERDE = "org.apache.hadoop.hive.serde2.avro.AvroSerDe";

  private KafkaColumns() {}

  /**
   * Returns the Avro schema that defines the columns; empty if the table is not an Avro table or
   * has no schema literal.
   */
  public static Optional<String> avroSchema(Map<String, String> properties) {
    return AVRO_SERDE.equals(properties.getOrDefault(SERDE_KEY, "").strip())
        ? AvroTableSchema.findSchemaLiteral(properties, Map.of())
        : Optional.empty();
  }

  /**
   * Returns the columns as Hive derives them: an Avro schema replaces the stored columns, and
   * OpenCSVSerde makes each column a STRING.
   *
   * @throws IllegalArgumentException if the Avro schema is invalid
   */
  public static List<Column> derive(List<Column> stored, Map<String, String> properties) {
    if (SerdeClasses.OPEN_CSV_SERDE.equals(properties.getOrDefault(SERDE_KEY, "").strip())) {
      return stored.stream()
          .map(column -> new Column(column.name(), DataType.STRING, column.comment()))
          .toList();
    }
    return avroSchema(properties).map(AvroTableSchema::columns).orElse(stored);
  }

  /**
   * Like {@link #derive}, but keeps the stored columns if the schema is invalid, so that the table
   * can still be loaded and its schema corrected.
   */
  public static List<Column> deriveOrKeepStored(
      List<Column> stored, Map<String, String> properties) {
    try {
      return derive(stored, properties);
    } catch (IllegalArgumentException e) {
      return stored;
    }
  }
}
