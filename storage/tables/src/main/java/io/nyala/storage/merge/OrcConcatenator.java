package io.nyala.storage.merge;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.source.FileJobScan;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeNameParser;
import io.nyala.storage.orc.OrcAcidEventFiles;
import io.nyala.storage.orc.OrcBufferSizes;
import io.nyala.storage.orc.OrcOutput;
import io.nyala.storage.orc.OrcReaders;
import io.nyala.storage.partition.DataFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hive.ql.exec.vector.VectorizedRowBatch;
import org.apache.orc.OrcFile;
import org.apache.orc.Reader;
import org.apache.orc.RecordReader;
import org.apache.orc.StripeInformation;
import org.apache.orc.TypeDescription;
import org.apache.orc.Writer;
import org.apache.orc.impl.MemoryManagerImpl;

/**
 * Concatenates ORC files by decoding and re-encoding their rows with the orc-core library. The
 * files' schema and calendar (hybrid or proleptic Gregorian) are kept.
 *
 * <p>Copying the stripes as bytes would have two drawbacks:
 *
 * <ul>
 *   <li>The stripes would stay small.
 *   <li>Readers could trust wrong statistics. Some writers store wrong statistics. Readers
 *       recognize such a writer by its name in the file's footer, and then ignore the statistics.
 *       The footer of the merged file would not name that writer.
 * </ul>
 */
final class OrcConcatenator implements FileConcatenator {
  private static final int COMPRESSION_CHUNK_BYTES = 64 << 10;

  private final MergeContext context;
  private final Properties properties = new Properties();

  /**
   * Creates a concatenator.
   *
   * @param properties the serde properties combined with the table's parameters; they configure the
   *     ORC writer
   */
  OrcConcatenator(MergeContext context, Map<String, String> properties) {
    this.context = context;
    this.properties.putAll(properties);
  }

  /**
   * Returns the properties that must be equal in files that are concatenated: schema, calendar,
   * codec and user metadata. Returns empty if the file cannot be re-encoded safely.
   */
  @Override
  public Optional<List<Object>> compatibilityKey(DataFile file) throws IOException {
    try (Reader reader = open(file)) {
      TypeDescription schema = reader.getSchema();
      // Files from before Hive 0.13 have decimals without a declared precision and scale. The
      // reader rounds such values, so re-encoding could change them.
      boolean mayHaveUnlimitedDecimals =
          reader.getWriterVersion() == OrcFile.WriterVersion.ORIGINAL
              && schema.toString().contains("decimal");
      if (schema.getCategory() != TypeDescription.Category.STRUCT
          || schema.toString().contains("uniontype<")
          || mayHaveUnlimitedDecimals
          || reader.getColumnEncryptionKeys().length > 0
          || OrcAcidEventFiles.hasAcidSchema(reader)) {
        return Optional.empty();
      }
      // The key contains the schema twice: as a string, to compare column names case-sensitively,
      // and as a TypeDescription, to compare column attributes too.
      return Optional.of(
          List.of(
              schema.toString(),
              schema,
              reader.writerUsedProlepticGregorian(),
              reader.getCompressionKind(),
              userMetadata(reader)));
    }
  }

  /**
   * Returns the file's user metadata without the query id that Trino and Presto store. That id
   * would prevent files of different queries from being concatenated.
   */
  private static Map<String, ByteBuffer> userMetadata(Reader reader) {
    Map<String, ByteBuffer> metadata = new TreeMap<>();
    for (String key : reader.getMetadataKeys()) {
      if (!key.endsWith("_query_id")) {
        metadata.put(key, reader.getMetadataValue(key));
      }
    }
    return metadata;
  }

  @Override
  public Optional<List<Column>> reencodedColumns(DataFile input) throws IOException {
    try (Reader reader = open(input)) {
      TypeDescription schema = reader.getSchema();
      List<Column> columns = new ArrayList<>();
      for (int i = 0; i < schema.getChildren().size(); i++) {
        DataType type = TypeNameParser.parse(schema.getChildren().get(i).toString());
        columns.add(new Column(schema.getFieldNames().get(i), type, ""));
      }
      return Optional.of(columns);
    }
  }

  @Override
  public void concatenate(List<DataFile> inputs, Path output) throws IOException {
    OrcFile.WriterOptions options;
    Map<String, ByteBuffer> metadata;
    try (Reader first = open(inputs.get(0))) {
      options = writerOptions(first, output);
      metadata = userMetadata(first);
    }
    context.memory().reserve(options.getStripeSize());
    try (FSDataOutputStream out = context.create(output)) {
      options.physicalWriter(new OrcOutput(out, options, context.config().hive()));
      try (Writer writer = OrcFile.createWriter(output, options)) {
        metadata.forEach(writer::addUserMetadata);
        for (DataFile input : inputs) {
          copyRows(input, options.getProlepticGregorian(), writer);
        }
      }
    }
  }

  private OrcFile.WriterOptions writerOptions(Reader input, Path output) {
    OrcFile.WriterOptions options =
        OrcFile.writerOptions(properties, context.hdfs().configuration())
            .fileSystem(context.hdfs().fileSystem(output))
            .setSchema(input.getSchema())
            .memory(new MemoryManagerImpl(Long.MAX_VALUE))
            .compress(input.getCompressionKind())
            .bufferSize(COMPRESSION_CHUNK_BYTES)
            .useUTCTimestamp(true)
            .setProlepticGregorian(input.writerUsedProlepticGregorian());
    long stripeBytes =
        properties.containsKey("orc.stripe.size")
            ? options.getStripeSize()
            : context.config().write().orcStripeBytes();
    return OrcBufferSizes.limit(options)
        .stripeSize(
            Math.min(
                stripeBytes,
                Math.min(context.memory().effectiveLimit(), FileJobScan.BYTES_PER_JOB) / 4));
  }

  private void copyRows(DataFile input, boolean proleptic, Writer writer) throws IOException {
    try (Reader reader = open(input, proleptic)) {
      long stripeBytes =
          reader.getStripes().stream().mapToLong(StripeInformation::getLength).max().orElse(0);
      context.memory().reserve(stripeBytes);
      Path path = new Path(input.path());
      try (RecordReader rows =
          OrcReaders.openRows(
              reader, context.config(), context.hdfs().fileSystem(path), path, reader.options())) {
        VectorizedRowBatch batch = reader.getSchema().createRowBatch();
        while (rows.nextBatch(batch)) {
          context.checkpoint().run();
          writer.addRowBatch(batch);
        }
      }
      context.memory().release(stripeBytes);
    }
  }

  private Reader open(DataFile file) throws IOException {
    return open(file, false);
  }

  private Reader open(DataFile file, boolean proleptic) throws IOException {
    Path path = new Path(file.path());
    return OrcReaders.createReader(
        path,
        OrcFile.readerOptions(context.hdfs().configuration())
            .filesystem(context.hdfs().fileSystem(path))
            .maxLength(file.length())
            .useUTCTimestamp(true)
            .convertToProlepticGregorian(proleptic),
        context.config().hive());
  }
}
