package io.nyala.storage.parquet;

import io.nyala.storage.format.testing.TypePairs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.SimpleGroupFactory;
import org.apache.parquet.hadoop.ParquetWriter;
import org.apache.parquet.hadoop.example.ExampleParquetWriter;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.schema.ColumnOrder;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;
import org.apache.parquet.schema.PrimitiveType;

/** A file with one column of a type of Parquet's, as {@code parquet/types/files.txt} lists them. */
record TypedFile(String name, String field, List<String> values) implements TypePairs.TypedColumn {
  static TypedFile parse(String line) {
    String[] parts = line.split("\\|", -1);
    return new TypedFile(
        parts[0], parts[1], parts[2].isEmpty() ? List.of() : List.of(parts[2].split(";")));
  }

  /** Writes the values, and a NULL behind them. */
  @Override
  public void write(Path file) throws IOException {
    MessageType parsed = MessageTypeParser.parseMessageType("message m { " + field + "; }");
    PrimitiveType column = parsed.getType(0).asPrimitiveType();
    MessageType schema =
        switch (column.getPrimitiveTypeName()) {
          // the order that readers before Parquet 1.18 know
          case FLOAT, DOUBLE ->
              new MessageType("m", List.of(column.withColumnOrder(ColumnOrder.typeDefined())));
          default -> parsed;
        };
    try (ParquetWriter<Group> writer =
        ExampleParquetWriter.builder(new org.apache.hadoop.fs.Path(file.toUri()))
            .withType(schema)
            .build()) {
      SimpleGroupFactory groups = new SimpleGroupFactory(schema);
      for (String value : values) {
        Group group = groups.newGroup();
        switch (column.getPrimitiveTypeName()) {
          case BOOLEAN -> group.add(0, Boolean.parseBoolean(value));
          case INT32 -> group.add(0, Integer.parseInt(value));
          case INT64 -> group.add(0, Long.parseLong(value));
          case FLOAT -> group.add(0, Float.parseFloat(value));
          case DOUBLE -> group.add(0, Double.parseDouble(value));
          default -> group.add(0, Binary.fromConstantByteArray(HexFormat.of().parseHex(value)));
        }
        writer.write(group);
      }
      writer.write(groups.newGroup());
    }
  }
}
