package io.nyala.storage.text;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.vector.Vector;
import io.nyala.storage.format.ByteOutputBuffer;
import io.nyala.storage.format.RecordDecoder;
import io.nyala.storage.format.RecordEncoder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;

/**
 * Reads and writes text rows that arrive as separate messages, such as Kafka records, instead of as
 * lines of a file. A message may contain line breaks. The formats are JSON, CSV and delimited text.
 */
public final class TextRecords {
  private TextRecords() {}

  /** Creates a decoder for the output columns of a scan. */
  public static RecordDecoder decoder(ScanSpec scan, StorageFormat storage, ZoneId zone) {
    LineFormat format =
        storage.kind() == StorageFormat.Kind.JSON
            ? new JsonLineFormat(scan.outputColumns(), List.of(), storage.serdeProperties(), true)
            : new DelimitedLineFormat(scan, scan.outputColumns(), storage, zone);
    Charset charset = TextEncoding.charsetOf(storage);
    return messages ->
        parse(
            format,
            charset == null
                ? messages
                : messages.stream()
                    .map(bytes -> new String(bytes, charset).getBytes(StandardCharsets.UTF_8))
                    .toList());
  }

  private static Vector[] parse(LineFormat format, List<byte[]> messages) {
    int[] starts = new int[messages.size()];
    int[] ends = new int[starts.length];
    int length = 0;
    for (int i = 0; i < starts.length; i++) {
      starts[i] = length;
      ends[i] = length + messages.get(i).length;
      length = ends[i] + 1;
    }
    byte[] data = new byte[length + Long.BYTES];
    for (int i = 0; i < starts.length; i++) {
      System.arraycopy(messages.get(i), 0, data, starts[i], ends[i] - starts[i]);
      data[ends[i]] = '\n';
    }
    try {
      return format.parseLines(data, starts, ends, starts.length);
    } catch (MalformedLineException e) {
      int found = Arrays.binarySearch(starts, e.position());
      throw new RecordDecoder.MalformedRecordException(
          found >= 0 ? found : -found - 2, String.valueOf(e.getMessage()));
    }
  }

  /** Creates an encoder for rows with the given columns. */
  public static RecordEncoder encoder(
      TableName table, List<Column> columns, StorageFormat storage) {
    ByteOutputBuffer buffer = new ByteOutputBuffer();
    LineOutput output = LineOutput.forMessages(buffer);
    LineFileWriter writer =
        switch (storage.kind()) {
          case JSON -> new JsonFileWriter(output, storage, columns);
          case CSV ->
              new CsvFileWriter(
                  output, storage, TextStorabilityCheck.ofMessages(table, storage, false));
          default ->
              new TextFileWriter(
                  output,
                  storage,
                  columns,
                  takesRest -> TextStorabilityCheck.ofMessages(table, storage, takesRest));
        };
    int[] oneRow = new int[1];
    return (values, row) -> {
      buffer.reset();
      oneRow[0] = row;
      writer.write(values, oneRow, 1);
      return Arrays.copyOf(buffer.array(), buffer.size());
    };
  }
}
