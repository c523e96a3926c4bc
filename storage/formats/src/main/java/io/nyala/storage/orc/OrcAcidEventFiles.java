package io.nyala.storage.orc;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.hdfs.HdfsAccess;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.Path;
import org.apache.orc.CompressionKind;
import org.apache.orc.OrcFile;
import org.apache.orc.Reader;
import org.apache.orc.RecordReader;
import org.apache.orc.TypeDescription;
import org.apache.orc.Writer;
import org.apache.orc.impl.MemoryManagerImpl;
import org.apache.orc.impl.SchemaEvolution;

/**
 * Opens readers and writers of the ORC library (orc-core) for the compaction of one full ACID
 * table. The records of ACID files are called events, as in Hive. An event is an inserted row with
 * its key, or the key of a deleted row.
 *
 * <p>The compaction passes orc-core's vectors from a reader to a writer without converting the
 * vectors. This class matches file columns to table columns, and handles time zones, in the same
 * way as {@link OrcReaders} does for a scan. Thread-safe.
 */
public final class OrcAcidEventFiles {
  /** Number of ACID metadata columns that precede the row struct in an event. */
  public static final int ACID_METADATA_COLUMNS = 5;

  /**
   * Size in bytes of the chunks in which ORC compresses data, if the table does not set a size.
   * {@link OrcFileWriter} uses the same default.
   */
  private static final int DEFAULT_CHUNK_BYTES = 64 << 10;

  private final HdfsAccess hdfs;
  private final StorageConfig config;
  private final TypeDescription tableRowSchema;
  private final TypeDescription acidEventSchema;
  private final Properties properties = new Properties();

  /**
   * Creates an instance for one table.
   *
   * @param properties the serde properties merged with the table's parameters, which take
   *     precedence
   * @throws NyalaException NOT_SUPPORTED for columns that cannot be written
   */
  public OrcAcidEventFiles(
      HdfsAccess hdfs, StorageConfig config, List<Column> columns, Map<String, String> properties) {
    this.hdfs = hdfs;
    this.config = config;
    this.tableRowSchema = OrcSchemas.tableSchema(columns);
    this.acidEventSchema = SchemaEvolution.createEventSchema(OrcSchemas.tableSchema(columns));
    this.properties.putAll(properties);
    for (Column column : columns) {
      if (!OrcSchemas.isWritable(column.type()) || OrcLayout.hasAcidSchema(tableRowSchema)) {
        throw new NyalaException(
            ErrorCode.NOT_SUPPORTED,
            "Column "
                + column.name()
                + " of type "
                + column.type().hiveName()
                + " cannot be compacted: either ORC files cannot store its type, or the table's"
                + " columns have the names of the ACID metadata columns");
      }
    }
  }

  /** Returns the schema of the table's rows. */
  public TypeDescription rowSchema() {
    return tableRowSchema;
  }

  /** Returns the schema of the table's events. */
  public TypeDescription eventSchema() {
    return acidEventSchema;
  }

  /** Returns whether a file stores ACID events, which have row keys, rather than plain rows. */
  public static boolean hasAcidSchema(Reader file) {
    return OrcLayout.hasAcidSchema(file.getSchema());
  }

  /**
   * Opens a file and reads its footer.
   *
   * @param proleptic whether dates are returned in the proleptic Gregorian calendar; otherwise in
   *     the hybrid calendar, which is Julian before 1582
   */
  public Reader openFile(Path path, long length, boolean proleptic) throws IOException {
    OrcFile.ReaderOptions options =
        OrcFile.readerOptions(hdfs.configuration())
            .filesystem(hdfs.fileSystem(path))
            .maxLength(length)
            .useUTCTimestamp(true)
            .convertToProlepticGregorian(proleptic);
    Reader file = OrcReaders.createReader(path, options, config.hive());
    try {
      StripeCheck.requireConsistentFooter(options.getOrcTail(), path.toString());
      if (file.getColumnEncryptionKeys().length > 0) {
        throw new NyalaException(
            ErrorCode.NOT_SUPPORTED,
            "File " + path + " has encrypted columns. Run the compaction in Hive");
      }
      return file;
    } catch (RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /**
   * Returns whether reading the file needs a type conversion, for example because a column is DATE
   * in the file and STRING in the table. The result of such a conversion can depend on the calendar
   * (Julian or Gregorian) in which old dates are read. Differences in precision, scale or length do
   * not count as conversions here, because they do not depend on the calendar.
   */
  public boolean needsTypeConversion(Reader file) {
    Reader.Options options = optionsForWholeRows(file);
    SchemaEvolution evolution = new SchemaEvolution(file.getSchema(), options.getSchema(), options);
    for (int id = 0; id <= options.getSchema().getMaximumId(); id++) {
      TypeDescription stored = evolution.getFileType(id);
      if (stored != null
          && stored.getCategory() != options.getSchema().findSubtype(id).getCategory()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Opens a reader for all columns of a file. The reader uses {@link #eventSchema} if the file
   * {@linkplain #hasAcidSchema stores ACID events}, and {@link #rowSchema} otherwise.
   */
  public RecordReader openRowReader(Reader file, Path path) throws IOException {
    return read(file, path, optionsForWholeRows(file));
  }

  /**
   * Opens a reader for only the ACID metadata columns of an event file; the table's columns are not
   * read. The reader uses the file's own schema.
   */
  public RecordReader openKeyReader(Reader file, Path path) throws IOException {
    boolean[] includedColumns = new boolean[file.getSchema().getMaximumId() + 1];
    Arrays.fill(includedColumns, 0, ACID_METADATA_COLUMNS + 1, true);
    return read(file, path, file.options().schema(file.getSchema()).include(includedColumns));
  }

  private Reader.Options optionsForWholeRows(Reader file) {
    return file.options()
        .schema(hasAcidSchema(file) ? acidEventSchema : tableRowSchema)
        .isSchemaEvolutionCaseAware(false)
        .forcePositionalEvolution(
            !"false".equalsIgnoreCase(properties.getProperty("orc.force.positional.evolution")))
        .tolerateMissingSchema(true);
  }

  private RecordReader read(Reader file, Path path, Reader.Options options) throws IOException {
    return OrcReaders.openRows(file, config, hdfs.fileSystem(path), path, options);
  }

  /**
   * Creates a writer for a file of events with the table's {@code orc.*} properties.
   *
   * @param stream the output stream. The writer closes the stream; if the file is abandoned, the
   *     caller must close it
   * @param proleptic whether the dates that will be written are in the proleptic Gregorian calendar
   *     rather than the hybrid calendar
   * @param maxBytes limits the size of stripes and chunks, which the writer holds in memory
   */
  public Writer createEventWriter(
      FSDataOutputStream stream, Path path, boolean proleptic, long maxBytes) throws IOException {
    try {
      OrcFile.WriterOptions options =
          OrcFile.writerOptions(properties, hdfs.configuration())
              .fileSystem(hdfs.fileSystem(path))
              .setSchema(acidEventSchema)
              .memory(new MemoryManagerImpl(Long.MAX_VALUE))
              .useUTCTimestamp(true)
              .setProlepticGregorian(proleptic);
      if (!properties.containsKey("orc.compress")) {
        options.compress(CompressionKind.valueOf(config.orcCompression()));
      }
      if (!properties.containsKey("orc.compress.size")) {
        options.bufferSize(DEFAULT_CHUNK_BYTES);
      }
      long stripe =
          properties.containsKey("orc.stripe.size")
              ? options.getStripeSize()
              : config.write().orcStripeBytes();
      options.stripeSize(Math.min(stripe, maxBytes));
      // Each column has about two streams, and each stream buffers one raw and one compressed
      // chunk.
      long chunk = Math.max(4 << 10, maxBytes / 4 / acidEventSchema.getMaximumId());
      options.bufferSize((int) Math.min(options.getBufferSize(), chunk));
      options.physicalWriter(new OrcOutput(stream, OrcBufferSizes.limit(options), config.hive()));
      return OrcFile.createWriter(path, options);
    } catch (IllegalArgumentException e) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Cannot write ORC file "
              + path
              + ", because one of the orc.* table properties is invalid: "
              + e.getMessage(),
          e);
    }
  }
}
