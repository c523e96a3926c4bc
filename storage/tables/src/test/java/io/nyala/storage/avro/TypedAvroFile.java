package io.nyala.storage.avro;

import io.nyala.storage.format.testing.TypePairs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.avro.Schema;
import org.apache.avro.file.DataFileWriter;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.DecoderFactory;

/** A file with one column of a type of Avro's, as {@code avro/types/files.txt} lists them. */
record TypedAvroFile(String name, String schema, List<String> values)
    implements TypePairs.TypedColumn {
  static TypedAvroFile parse(String line) {
    String[] parts = line.split("\\|");
    return new TypedAvroFile(parts[0], parts[1], List.of(parts[2].split(";")));
  }

  /** Writes the values, and a NULL behind them if the column can have it. */
  @Override
  public void write(Path file) throws IOException {
    Schema row =
        new Schema.Parser()
            .parse(
                "{\"type\":\"record\",\"name\":\"r\",\"fields\":[{\"name\":\"c\",\"type\":%s}]}"
                    .formatted(schema));
    Schema column = row.getField("c").schema();
    try (DataFileWriter<GenericRecord> writer =
        new DataFileWriter<>(new GenericDatumWriter<>(row))) {
      writer.create(row, file.toFile());
      for (String value : values) {
        GenericRecord record = new GenericData.Record(row);
        record.put(
            "c",
            new GenericDatumReader<>(column)
                .read(null, DecoderFactory.get().jsonDecoder(column, value)));
        writer.append(record);
      }
      if (column.isNullable()) {
        writer.append(new GenericData.Record(row));
      }
    }
  }
}
