package io.nyala.storage.source;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.hadoop;
import static io.nyala.storage.format.testing.StorageFixture.read;
import static io.nyala.storage.format.testing.StorageFixture.scan;
import static io.nyala.storage.format.testing.StorageFixture.whole;
import static org.assertj.core.api.Assertions.assertThat;

import io.airlift.compress.hadoop.HadoopStreams;
import io.airlift.compress.lz4.Lz4HadoopStreams;
import io.airlift.compress.lzo.LzopHadoopStreams;
import io.airlift.compress.snappy.SnappyHadoopStreams;
import io.airlift.compress.zstd.ZstdHadoopStreams;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import io.nyala.storage.format.FileFormat;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.apache.avro.Schema;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.file.CodecFactory;
import org.apache.avro.file.DataFileWriter;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.hadoop.io.BytesWritable;
import org.apache.hadoop.io.SequenceFile;
import org.apache.hadoop.io.SequenceFile.CompressionType;
import org.apache.hadoop.io.Text;
import org.apache.hadoop.io.compress.CompressionCodecFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A file whose end is missing is an error, wherever it was cut. Only a cut between two blocks or
 * records cannot be noticed.
 */
class CutOffFilesTest {
  private static final int BLOCKS = 2;
  private static final int ROWS_PER_BLOCK = 4;

  @TempDir Path directory;

  private static String row(int block, int row) {
    return "row " + row + " of block " + block;
  }

  /** Returns the number of rows in the file; empty if it is refused. */
  private static OptionalInt rows(Path file, StorageFormat format) {
    try {
      return OptionalInt.of(
          read(
                  config(),
                  scan(columns("a", DataType.STRING), Map.of()),
                  whole(file, format),
                  ROWS_PER_BLOCK)
              .size());
    } catch (NyalaException e) {
      assertThat(e).hasMessageContaining(file.getFileName().toString());
      return OptionalInt.empty();
    }
  }

  /** Cuts the file everywhere. Returns the cuts that were not noticed, with the rows read. */
  private Map<Long, Integer> unnoticed(Path whole, StorageFormat format) throws IOException {
    byte[] bytes = Files.readAllBytes(whole);
    assertThat(rows(whole, format)).hasValue(BLOCKS * ROWS_PER_BLOCK);
    Path cut = Files.createDirectory(directory.resolve("cut")).resolve(whole.getFileName());
    Map<Long, Integer> unnoticed = new TreeMap<>();
    for (int length = 1; length < bytes.length; length++) {
      Files.write(cut, Arrays.copyOf(bytes, length));
      OptionalInt rows = rows(cut, format);
      if (rows.isPresent()) {
        unnoticed.put((long) length, rows.getAsInt());
      }
    }
    return unnoticed;
  }

  @ParameterizedTest
  @ValueSource(strings = {"null", "deflate"})
  @Tag("ci")
  void avro(String codec) throws IOException {
    Schema schema = SchemaBuilder.record("r").fields().requiredString("a").endRecord();
    Path file = directory.resolve("rows.avro");
    Map<Long, Integer> boundaries = new HashMap<>();
    try (DataFileWriter<GenericRecord> writer =
        new DataFileWriter<>(new GenericDatumWriter<>(schema))) {
      writer.setCodec(CodecFactory.fromString(codec));
      writer.create(schema, file.toFile());
      for (int block = 0; block < BLOCKS; block++) {
        boundaries.put(writer.sync(), block * ROWS_PER_BLOCK);
        for (int row = 0; row < ROWS_PER_BLOCK; row++) {
          writer.append(new GenericRecordBuilder(schema).set("a", row(block, row)).build());
        }
      }
    }
    assertThat(unnoticed(file, FileFormat.AVRO.toStorageFormat(Map.of()))).isEqualTo(boundaries);
  }

  @ParameterizedTest
  @EnumSource(CompressionType.class)
  @Tag("ci")
  void sequenceFiles(CompressionType compression) throws IOException {
    Path file = directory.resolve("rows.seq");
    Map<Long, Integer> boundaries = new HashMap<>();
    try (SequenceFile.Writer writer =
        SequenceFile.createWriter(
            hadoop(),
            SequenceFile.Writer.file(new org.apache.hadoop.fs.Path(file.toUri())),
            SequenceFile.Writer.keyClass(BytesWritable.class),
            SequenceFile.Writer.valueClass(Text.class),
            SequenceFile.Writer.compression(compression))) {
      for (int block = 0; block < BLOCKS; block++) {
        boundaries.putIfAbsent(writer.getLength(), block * ROWS_PER_BLOCK);
        writer.sync();
        boundaries.put(writer.getLength(), block * ROWS_PER_BLOCK);
        for (int row = 0; row < ROWS_PER_BLOCK; row++) {
          writer.append(new BytesWritable(), new Text(row(block, row)));
          if (compression != CompressionType.BLOCK) {
            boundaries.put(writer.getLength(), block * ROWS_PER_BLOCK + row + 1);
          }
        }
      }
    }
    boundaries.remove(Files.size(file));
    assertThat(unnoticed(file, FileFormat.SEQUENCEFILE.toStorageFormat(Map.of())))
        .isEqualTo(boundaries);
  }

  @ParameterizedTest
  @ValueSource(strings = {"gz", "deflate", "zst", "lzo"})
  void compressedText(String extension) throws IOException {
    assertThat(unnoticed(text(extension), FileFormat.TEXTFILE.toStorageFormat(Map.of()))).isEmpty();
  }

  /** These codecs accept an end between two blocks, even with some bytes of the next header. */
  @ParameterizedTest
  @ValueSource(strings = {"bz2", "snappy", "lz4"})
  void textInBlocks(String extension) throws IOException {
    assertThat(unnoticed(text(extension), FileFormat.TEXTFILE.toStorageFormat(Map.of())).values())
        .hasSizeLessThan(20)
        .isSubsetOf(0, BLOCKS * ROWS_PER_BLOCK);
  }

  private Path text(String extension) throws IOException {
    Path file = directory.resolve("rows." + extension);
    try (OutputStream out = compressed(file)) {
      for (int block = 0; block < BLOCKS; block++) {
        for (int row = 0; row < ROWS_PER_BLOCK; row++) {
          out.write((row(block, row) + "\n").getBytes(StandardCharsets.UTF_8));
        }
      }
    }
    return file;
  }

  private static OutputStream compressed(Path file) throws IOException {
    for (HadoopStreams streams :
        List.of(
            new ZstdHadoopStreams(),
            new SnappyHadoopStreams(),
            new Lz4HadoopStreams(),
            new LzopHadoopStreams())) {
      if (file.toString().endsWith(streams.getDefaultFileExtension())) {
        return streams.createOutputStream(Files.newOutputStream(file));
      }
    }
    return new CompressionCodecFactory(hadoop())
        .getCodec(new org.apache.hadoop.fs.Path(file.toUri()))
        .createOutputStream(Files.newOutputStream(file));
  }
}
