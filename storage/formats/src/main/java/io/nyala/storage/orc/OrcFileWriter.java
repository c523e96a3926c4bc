package io.nyala.storage.orc;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.SiteHive;
import io.nyala.spi.source.WriteSpec;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.format.ColumnView;
import io.nyala.storage.format.FileWriter;
import io.nyala.storage.format.IcebergField;
import io.nyala.storage.orc.encode.OrcFileEncoder;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeSet;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hive.ql.exec.vector.ColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.VectorizedRowBatch;
import org.apache.orc.CompressionKind;
import org.apache.orc.OrcConf;
import org.apache.orc.OrcFile;
import org.apache.orc.TypeDescription;
import org.apache.orc.impl.SchemaEvolution;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one ORC file with Hive's or Iceberg's schema. Table properties such as {@code
 * orc.compress} are applied.
 */
public final class OrcFileWriter implements FileWriter {
  private static final Logger LOG = LoggerFactory.getLogger(OrcFileWriter.class);

  private static final int BATCH_ROWS = 1024;
  private static final int STREAM_BUFFER_BYTES = 256 << 10;

  /**
   * Size of compressed chunks, in bytes. A scan holds one decompressed chunk per column, and a
   * write holds several chunks per column for every open file. With ORC's default size of 256 KiB,
   * these chunks would not fit into the processor's caches.
   */
  private static final int COMPRESSION_CHUNK_BYTES = 64 << 10;

  /** Keeps the row count of a stripe within an int, even if its rows compress to almost nothing. */
  private static final int MAX_STRIPE_ROWS = 1 << 30;

  /**
   * A stripe ends at this size, whatever the table asks for. The next batch must still fit into the
   * 1 GiB of a dictionary.
   */
  private static final long MAX_STRIPE_BYTES = 512 << 20;

  /** A flush leaves a smaller stripe open, because many small stripes make a file slow to read. */
  private static final long MIN_FLUSHED_STRIPE_BYTES = 4 << 20;

  private final Path path;
  private final FSDataOutputStream outputStream;
  private final OrcFile.WriterOptions options;
  private final OrcFileEncoder encoder;
  private final VectorizedRowBatch batch;
  private final OrcColumnWriter[] columnWriters;
  private final @Nullable AcidEventEncoder acidEncoder;
  private final long maxStripeRows;

  /** The size of a stripe is checked after each run of this many rows. */
  private final long rowsPerCheck;

  private long rowsSinceCheck;
  private long rowCount;

  /**
   * True during a write or flush, and from {@link #finish} on. Stays true after a failure, because
   * the columns may then differ in length.
   */
  private boolean isChanging;

  private OrcFileWriter(
      Path path,
      FSDataOutputStream outputStream,
      OrcFile.WriterOptions options,
      OrcColumnWriter[] columnWriters,
      @Nullable AcidEventEncoder acidEncoder,
      SiteHive hive)
      throws IOException {
    this.path = path;
    this.outputStream = outputStream;
    this.options = options;
    this.columnWriters = columnWriters;
    this.acidEncoder = acidEncoder;
    this.maxStripeRows = Math.min(MAX_STRIPE_ROWS, options.getStripeRowCountValue());
    this.rowsPerCheck =
        Math.max(
            1,
            Math.min(
                maxStripeRows, OrcConf.ROWS_BETWEEN_CHECKS.getLong(options.getConfiguration())));
    TypeDescription schema = options.getSchema();
    this.batch = schema.createRowBatch(TypeDescription.RowBatchVersion.USE_DECIMAL64, BATCH_ROWS);
    int inputStructId = schema.getId();
    if (acidEncoder != null) {
      inputStructId =
          acidEncoder.hasTableRows()
              ? schema.getChildren().get(OrcLayout.ROW_STRUCT_POSITION).getId()
              : -1;
    }
    this.encoder = new OrcFileEncoder(options, batch.cols, inputStructId, hive);
  }

  /**
   * Creates a file.
   *
   * @throws NyalaException NOT_SUPPORTED for column types that ORC tables cannot have
   */
  public static OrcFileWriter create(
      FileSystem fileSystem, Configuration hadoop, StorageConfig config, WriteSpec write, Path path)
      throws IOException {
    return create(fileSystem, hadoop, config, write, path, null);
  }

  /**
   * Creates a file.
   *
   * @param eventEncoder adds the ACID operation and row key to each row; null unless the table is a
   *     full ACID table
   * @throws NyalaException NOT_SUPPORTED for column types that ORC tables cannot have
   */
  public static OrcFileWriter create(
      FileSystem fileSystem,
      Configuration hadoop,
      StorageConfig config,
      WriteSpec write,
      Path path,
      @Nullable AcidEventEncoder eventEncoder)
      throws IOException {
    return create(fileSystem, hadoop, config, write, path, eventEncoder, List.of());
  }

  /**
   * Creates a file that carries rows to a temporary table. Unlike other files, it holds the last
   * second of 1969, in a form that not every engine reads.
   */
  public static OrcFileWriter createForUpload(
      FileSystem fileSystem, Configuration hadoop, StorageConfig config, WriteSpec write, Path path)
      throws IOException {
    OrcFileWriter writer = create(fileSystem, hadoop, config, write, path);
    for (OrcColumnWriter column : writer.columnWriters) {
      column.allowNegativeNanos();
    }
    return writer;
  }

  /**
   * Creates a file of an Iceberg table.
   *
   * @param fields the Iceberg field for each column of {@code write}, in the same order
   */
  public static OrcFileWriter createForIceberg(
      FileSystem fileSystem,
      Configuration hadoop,
      StorageConfig config,
      WriteSpec write,
      Path path,
      List<IcebergField> fields)
      throws IOException {
    return create(fileSystem, hadoop, config, write, path, null, fields);
  }

  private static OrcFileWriter create(
      FileSystem fileSystem,
      Configuration hadoop,
      StorageConfig config,
      WriteSpec write,
      Path path,
      @Nullable AcidEventEncoder eventEncoder,
      List<IcebergField> icebergFields)
      throws IOException {
    requireWritable(write);
    boolean isIceberg = !icebergFields.isEmpty();
    // Engines read Iceberg tables with Iceberg's readers, not with Hive's.
    SiteHive hive = isIceberg ? SiteHive.DEFAULT : config.hive();
    boolean convertsDates = hive.readsJulianDates();
    TypeDescription table =
        isIceberg
            ? OrcSchemas.icebergSchema(icebergFields)
            : OrcSchemas.tableSchema(write.columns());
    TypeDescription schema =
        eventEncoder == null ? table : SchemaEvolution.createEventSchema(table);
    Properties properties = new Properties();
    write
        .storage()
        .withTableParameters(write.tableParameters())
        .serdeProperties()
        .forEach(properties::setProperty);

    OrcFile.WriterOptions options =
        parseWriterOptions(properties, hadoop)
            .fileSystem(fileSystem)
            .setSchema(schema)
            .setProlepticGregorian(!isIceberg && !convertsDates);
    if (!properties.containsKey("orc.compress")) {
      options.compress(CompressionKind.valueOf(config.orcCompression()));
    }
    if (!properties.containsKey("orc.stripe.size")) {
      options.stripeSize(config.write().orcStripeBytes());
    }
    if (!properties.containsKey("orc.compress.size")) {
      options.bufferSize(COMPRESSION_CHUNK_BYTES);
    }

    OrcColumnWriter[] columnWriters = new OrcColumnWriter[write.columns().size()];
    for (int i = 0; i < columnWriters.length; i++) {
      columnWriters[i] =
          isIceberg
              ? new OrcColumnWriter(icebergFields.get(i))
              : new OrcColumnWriter(write.columns().get(i).type(), convertsDates);
    }
    FSDataOutputStream outputStream =
        fileSystem.create(
            path,
            false,
            STREAM_BUFFER_BYTES,
            fileSystem.getDefaultReplication(path),
            options.getBlockSize());
    try {
      options.physicalWriter(new OrcOutput(outputStream, OrcBufferSizes.limit(options), hive));
      return new OrcFileWriter(path, outputStream, options, columnWriters, eventEncoder, hive);
    } catch (IllegalArgumentException e) {
      outputStream.close();
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Cannot write to table "
              + write.table()
              + ", because one of its orc.* properties is invalid: "
              + e.getMessage(),
          e);
    } catch (IOException | RuntimeException e) {
      outputStream.close();
      throw e;
    }
  }

  /** Throws the errors that the columns and properties would cause when a file is created. */
  public static void requireValidSettings(WriteSpec write) {
    requireWritable(write);
    Properties properties = new Properties();
    properties.putAll(
        write.storage().withTableParameters(write.tableParameters()).serdeProperties());
    if (properties.stringPropertyNames().stream().anyMatch(key -> key.startsWith("orc."))) {
      var unused = parseWriterOptions(properties, new Configuration(false));
    }
  }

  private static void requireWritable(WriteSpec write) {
    for (Column column : write.columns()) {
      if (!OrcSchemas.isWritable(column.type())) {
        throw new NyalaException(
            ErrorCode.NOT_SUPPORTED,
            "Column "
                + column.name()
                + " of "
                + write.table()
                + " has the type "
                + column.type().hiveName()
                + ", which cannot be written to ORC files");
      }
    }
  }

  /**
   * Returns the options for writing.
   *
   * @throws NyalaException NOT_SUPPORTED if a table property has an invalid value
   */
  private static OrcFile.WriterOptions parseWriterOptions(
      Properties properties, Configuration hadoop) {
    try {
      OrcFile.WriterOptions options = OrcFile.writerOptions(properties, hadoop);
      if (options.getCompress() == CompressionKind.BROTLI) {
        throw invalidPropertyError("orc.compress", properties);
      }
      if (options.getBufferSize() < 1) {
        throw invalidPropertyError("orc.compress.size", properties);
      }
      return options;
    } catch (IllegalArgumentException e) {
      // The exception does not identify the invalid property, so try each property separately.
      for (String key : new TreeSet<>(properties.stringPropertyNames())) {
        Properties alone = new Properties();
        alone.setProperty(key, properties.getProperty(key));
        try {
          OrcFile.WriterOptions unused = OrcFile.writerOptions(alone, hadoop);
        } catch (IllegalArgumentException cause) {
          throw invalidPropertyError(key, properties);
        }
      }
      throw e;
    }
  }

  private static NyalaException invalidPropertyError(String key, Properties properties) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED,
        "Table property "
            + key
            + " is '"
            + properties.getProperty(key)
            + "', which is not a valid value for ORC files. Change the table property. If the"
            + " value comes from the session, change it with SET");
  }

  @Override
  public void write(ColumnView[] input, int[] rowNumbers, int count) throws IOException {
    beginChange();
    try {
      encode(input, rowNumbers, count);
    } finally {
      encoder.releaseCompressor();
    }
    rowCount += count;
    isChanging = false;
  }

  private void encode(ColumnView[] input, int[] rowNumbers, int count) throws IOException {
    for (int from = 0; from < count; from += BATCH_ROWS) {
      int size = Math.min(BATCH_ROWS, count - from);
      batch.reset();
      ColumnVector[] targets =
          acidEncoder == null
              ? batch.cols
              : acidEncoder.fillAcidColumns(input, rowNumbers, from, size, batch);
      for (int i = 0; i < targets.length; i++) {
        if (encoder.needsVector(i)) {
          columnWriters[i].copy(input[i], rowNumbers, from, size, targets[i]);
        }
      }
      encoder.write(input, rowNumbers, from, size);
      rowsSinceCheck += size;
      if (rowsSinceCheck >= rowsPerCheck) {
        rowsSinceCheck = 0;
        if (encoder.stripeBytes() > options.getStripeSize()
            || encoder.rowsInStripe() >= maxStripeRows) {
          endStripe();
        }
      }
      if (encoder.stripeBytes() > MAX_STRIPE_BYTES) {
        endStripe();
      }
    }
  }

  private void beginChange() throws IOException {
    if (isChanging) {
      throw new IOException(
          "Cannot continue the file " + path + ", because an earlier write failed");
    }
    isChanging = true;
  }

  private void endStripe() throws IOException {
    if (encoder.rowsInStripe() > 0) {
      try {
        encoder.endStripe();
      } finally {
        encoder.releaseCompressor();
      }
      if (acidEncoder != null) {
        acidEncoder.endStripe();
      }
    }
  }

  @Override
  public long bufferBytes() {
    return encoder.heapBytes();
  }

  @Override
  public void flush() throws IOException {
    if (encoder.bufferedRowBytes() >= MIN_FLUSHED_STRIPE_BYTES) {
      beginChange();
      endStripe();
      isChanging = false;
    }
  }

  @Override
  public long rows() {
    return rowCount;
  }

  @Override
  public long writtenBytes() {
    return outputStream.getPos();
  }

  /** Completes and closes the file. Returns the length of the file in bytes. */
  @Override
  public long finish() throws IOException {
    beginChange();
    endStripe();
    encoder.finish(acidEncoder == null ? Map.of() : acidEncoder.footerEntries());
    return outputStream.getPos();
  }

  @Override
  public void abandon() {
    try {
      outputStream.close();
    } catch (IOException | RuntimeException e) {
      // The failure can be ignored, because the caller deletes abandoned files.
      LOG.debug("Closing {} failed", path, e);
    }
  }
}
