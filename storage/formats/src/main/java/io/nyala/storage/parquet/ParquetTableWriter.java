package io.nyala.storage.parquet;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.cost.CostMeter;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.SiteHive;
import io.nyala.spi.session.SiteHive.Readers;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.vector.BytesVector;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.format.ColumnView;
import io.nyala.storage.format.FileWriter;
import io.nyala.storage.parquet.encode.ChunkEncoder;
import io.nyala.storage.parquet.encode.ParquetPageCompressor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.parquet.column.ColumnDescriptor;
import org.apache.parquet.column.ColumnWriteStore;
import org.apache.parquet.column.ParquetProperties;
import org.apache.parquet.hadoop.ColumnChunkPageWriteStore;
import org.apache.parquet.hadoop.ParquetFileWriter;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.Type;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one Parquet file of a Hive or Iceberg table. A {@link ChunkEncoder} or the Parquet library
 * encodes the pages of each column. The library compresses them, and writes indexes and the footer.
 */
public final class ParquetTableWriter implements FileWriter {
  private static final Logger LOG = LoggerFactory.getLogger(ParquetTableWriter.class);
  private static final int MAX_ROWS_PER_WRITE = 1024;

  /**
   * The writer checks the size of the row group after it has written about this many bytes of
   * strings to a column.
   */
  private static final int STRING_BYTES_BETWEEN_SIZE_CHECKS = 1 << 20;

  /**
   * Maximum padding at the end of an HDFS block. Padding lets the next row group start in a new
   * block, so that the row group does not span two blocks.
   */
  private static final int MAX_PADDING_BYTES = 8 << 20;

  /** File metadata that Hive needs to read timestamps and dates correctly. */
  private static final Map<String, String> HIVE_TIME_METADATA =
      Map.of(
          WriterTimeRules.WRITER_ZONE_KEY, "UTC",
          WriterTimeRules.WRITER_PROLEPTIC_KEY, "true",
          WriterTimeRules.WRITER_LEGACY_ZONE_CONVERSION_KEY, "false");

  private final Path path;
  private final ParquetOutput stream;
  private final ParquetFileWriter fileWriter;
  private final ParquetWriteSettings settings;
  private final ParquetPageCompressor compressor;
  private final MessageType schema;
  private final ParquetColumnWriter[] columnWriters;
  private @Nullable PendingRowGroup pendingGroup;
  private final Map<String, String> metadata = new HashMap<>(HIVE_TIME_METADATA);
  private boolean isForHive2;
  private long rowCount;

  private ParquetTableWriter(
      Path path,
      ParquetOutput stream,
      ParquetFileWriter file,
      ParquetWriteSettings settings,
      MessageType schema,
      ParquetColumnWriter[] columns) {
    this.path = path;
    this.stream = stream;
    this.fileWriter = file;
    this.settings = settings;
    this.compressor = new ParquetPageCompressor(settings.codec(), settings.zstdLevel());
    this.schema = schema;
    this.columnWriters = columns;
  }

  /**
   * Creates a file.
   *
   * @throws NyalaException NOT_SUPPORTED for column types that cannot be written to Parquet, and
   *     for table properties with invalid values
   */
  public static ParquetTableWriter create(
      FileSystem fileSystem, StorageConfig config, WriteSpec write, Path path) throws IOException {
    ParquetTableWriter writer =
        create(fileSystem, ParquetWriteSettings.of(config, write), write, path, schemaOf(write));
    if (config.hive().readsJulianDates()) {
      writer.isForHive2 = true;
      writer.metadata.put(WriterTimeRules.WRITER_PROLEPTIC_KEY, "false");
      writer.leaves().forEach(ParquetLeafWriter::useJulianDates);
    } else if (config.hive().readers() == Readers.HIVE_3) {
      writer.useGregorianInt96();
    }
    return writer;
  }

  private Stream<ParquetLeafWriter> leaves() {
    return Arrays.stream(columnWriters).flatMap(ParquetColumnWriter::leaves);
  }

  private void useGregorianInt96() {
    metadata.put(WriterTimeRules.GREGORIAN_INT96_KEY, "true");
    leaves().forEach(ParquetLeafWriter::useGregorianCalendar);
  }

  private static MessageType schemaOf(WriteSpec write) {
    for (Column column : write.columns()) {
      if (ParquetSchemas.fieldSchema(column.name(), column.type()) == null) {
        throw new NyalaException(
            ErrorCode.NOT_SUPPORTED,
            "Column "
                + column.name()
                + " of "
                + write.table()
                + " has the type "
                + column.type().hiveName()
                + ", which cannot be written to a Parquet file");
      }
    }
    return ParquetSchemas.tableSchema(write.columns());
  }

  /** Creates a file outside of any table, whose timestamps are 64-bit microseconds. */
  public static ParquetTableWriter createWithMicroseconds(
      FileSystem fileSystem, StorageConfig config, WriteSpec write, Path path) throws IOException {
    MessageType schema = ParquetSchemas.withMicroseconds(schemaOf(write));
    return create(fileSystem, ParquetWriteSettings.of(config, write), write, path, schema);
  }

  /**
   * Creates a file of an Iceberg table.
   *
   * @param schema the file's schema; must have a field for each column of {@code write}, in the
   *     same order
   */
  public static ParquetTableWriter createForIceberg(
      FileSystem fileSystem, StorageConfig config, WriteSpec write, Path path, MessageType schema)
      throws IOException {
    return create(fileSystem, ParquetWriteSettings.of(config, write), write, path, schema);
  }

  private static ParquetTableWriter create(
      FileSystem fileSystem,
      ParquetWriteSettings settings,
      WriteSpec write,
      Path path,
      MessageType schema)
      throws IOException {
    Iterator<ColumnDescriptor> leaves = schema.getColumns().iterator();
    ParquetColumnWriter[] columns = new ParquetColumnWriter[write.columns().size()];
    for (int i = 0; i < columns.length; i++) {
      columns[i] =
          new ParquetColumnWriter(write.columns().get(i).type(), schema.getType(i), leaves);
    }
    long blockBytes = fileSystem.getDefaultBlockSize(path);
    ParquetOutput stream = new ParquetOutput(fileSystem.create(path, false), blockBytes);
    try {
      ParquetFileWriter file =
          new ParquetFileWriter(
              stream,
              schema,
              ParquetFileWriter.Mode.CREATE,
              settings.rowGroupBytes(),
              MAX_PADDING_BYTES,
              null,
              settings.writerProperties());
      file.start();
      return new ParquetTableWriter(path, stream, file, settings, schema, columns);
    } catch (IOException | RuntimeException e) {
      stream.close();
      throw e;
    }
  }

  /** Adds entries to the key-value metadata of the file's footer, and returns this writer. */
  public ParquetTableWriter addMetadata(Map<String, String> entries) {
    metadata.putAll(entries);
    return this;
  }

  /** The buffers for the row group that is being filled. */
  private static final class PendingRowGroup {
    private final ColumnChunkPageWriteStore pages;
    private final ColumnWriteStore store;
    private final boolean hasLibraryColumns;

    /** The encoders of each top-level column; empty where {@link #store} encodes the column. */
    private final List<List<ChunkEncoder>> encodersByColumn = new ArrayList<>();

    private final List<ChunkEncoder> encoders = new ArrayList<>();
    private long rowCount;

    PendingRowGroup(
        ParquetWriteSettings settings,
        ParquetPageCompressor compressor,
        MessageType schema,
        ParquetColumnWriter[] columns) {
      this.pages =
          new ColumnChunkPageWriteStore(
              compressor,
              schema,
              settings.writerProperties().getAllocator(),
              settings.writerProperties().getColumnIndexTruncateLength(),
              settings.writerProperties().getPageWriteChecksumEnabled());
      ParquetProperties properties = settings.writerProperties();

      List<Type> libraryFields = new ArrayList<>();
      for (int i = 0; i < columns.length; i++) {
        encodersByColumn.add(columns[i].tryCreateEncoders(properties, pages));
        encoders.addAll(encodersByColumn.get(i));
        if (encodersByColumn.get(i).isEmpty()) {
          libraryFields.add(schema.getType(i));
        }
      }
      this.hasLibraryColumns = !libraryFields.isEmpty();
      this.store =
          properties.newColumnWriteStore(
              new MessageType(schema.getName(), libraryFields), pages, pages);
    }

    void endRows(int count) {
      // A store without columns would check its page sizes after every row.
      for (int i = 0; hasLibraryColumns && i < count; i++) {
        store.endRecord();
      }
      rowCount += count;
    }

    long fileBytes() {
      long bytes = store.getBufferedSize();
      for (ChunkEncoder encoder : encoders) {
        bytes += encoder.fileBytes();
      }
      return bytes;
    }

    long heapBytes() {
      long bytes = store.getAllocatedSize();
      for (ChunkEncoder encoder : encoders) {
        bytes += encoder.heapBytes();
      }
      return bytes;
    }

    void writeTo(ParquetFileWriter file) throws IOException {
      file.startBlock(rowCount);
      store.flush();
      for (ChunkEncoder encoder : encoders) {
        encoder.finish();
      }
      pages.flushToFileWriter(file);
      file.endBlock();
      close();
    }

    void close() {
      store.close();
      pages.close();
    }
  }

  @Override
  public void write(ColumnView[] input, int[] rowNumbers, int count) throws IOException {
    try {
      encode(input, rowNumbers, count);
    } finally {
      compressor.release();
    }
  }

  private void encode(ColumnView[] input, int[] rowNumbers, int count) throws IOException {
    int maxRows = rowsPerWrite(input, rowNumbers, count);
    for (int from = 0; from < count; from += maxRows) {
      int size = Math.min(maxRows, count - from);
      PendingRowGroup currentGroup = pendingGroup;
      if (currentGroup == null) {
        currentGroup = new PendingRowGroup(settings, compressor, schema, columnWriters);
        pendingGroup = currentGroup;
      }
      for (int i = 0; i < columnWriters.length; i++) {
        CostMeter.giveWay();
        columnWriters[i].write(
            currentGroup.encodersByColumn.get(i),
            currentGroup.store,
            input[i],
            rowNumbers,
            from,
            size);
      }
      currentGroup.endRows(size);
      if (currentGroup.fileBytes()
          >= Math.min(settings.rowGroupBytes(), fileWriter.getNextRowGroupSize())) {
        flush();
      }
    }
    rowCount += count;
  }

  /**
   * Returns how many rows to pass to the Parquet library at once. The number is lower if the rows
   * contain long strings.
   */
  private static int rowsPerWrite(ColumnView[] input, int[] rowNumbers, int count) {
    int longest = 1;
    for (ColumnView column : input) {
      if (column.values() instanceof BytesVector texts) {
        int[] lengths = texts.lengths();
        for (int i = 0; i < count; i++) {
          longest = Math.max(longest, lengths[column.position(rowNumbers[i])]);
        }
      }
    }
    return Math.max(1, Math.min(MAX_ROWS_PER_WRITE, STRING_BYTES_BETWEEN_SIZE_CHECKS / longest));
  }

  @Override
  public long bufferBytes() {
    PendingRowGroup currentGroup = pendingGroup;
    return currentGroup == null ? 0 : currentGroup.heapBytes();
  }

  @Override
  public void flush() throws IOException {
    PendingRowGroup currentGroup = pendingGroup;
    if (currentGroup != null) {
      pendingGroup = null;
      try {
        currentGroup.writeTo(fileWriter);
      } finally {
        compressor.release();
      }
    }
  }

  @Override
  public long rows() {
    return rowCount;
  }

  @Override
  public long writtenBytes() {
    return stream.getPos();
  }

  @Override
  public long finish() throws IOException {
    flush();
    if (isForHive2) {
      stream.endWithCreatorPrefix(fileWriter, metadata, WriterTimeRules.CREATOR_PREFIX);
    } else {
      fileWriter.end(metadata);
    }
    return stream.getPos();
  }

  @Override
  public void abandon() {
    try {
      // Abort before closing the stream, so that the library cannot write its buffered data.
      fileWriter.abort();
      stream.close();
    } catch (IOException | RuntimeException e) {
      // The failure can be ignored, because the caller deletes abandoned files.
      LOG.debug("Closing the abandoned Parquet file {} failed", path, e);
    }
  }

  /** Throws the errors that the properties would cause when a file is created. */
  public static void requireValidSettings(WriteSpec write) {
    var unused = ParquetWriteSettings.of(write, SiteHive.DEFAULT, "NONE", 1);
  }
}
