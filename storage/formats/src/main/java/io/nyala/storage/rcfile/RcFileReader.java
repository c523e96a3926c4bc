package io.nyala.storage.rcfile;

import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.SourceContext;
import io.nyala.spi.source.Split;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.format.ByteOutputBuffer;
import io.nyala.storage.format.FileReader;
import io.nyala.storage.sequence.DamagedRecordException;
import io.nyala.storage.sequence.SyncMarkerInput;
import io.nyala.storage.sequence.WritableCursor;
import io.nyala.storage.text.TextColumnParser;
import io.nyala.storage.text.TextLayout;
import java.io.IOException;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;

/**
 * Reads the row groups in a split of an RC file. A row group begins with a header (Hive's RCFile
 * class calls this header the "key"). The header contains the sizes of the columns and the lengths
 * of their values. The columns follow, each compressed separately. Only the projected columns are
 * read. Columns are matched by position, and a column that the file lacks is NULL. Values are
 * decoded when they are first used, by the thread that uses them.
 */
public final class RcFileReader implements FileReader {
  static final String COLUMN_COUNT_KEY = "hive.io.rcfile.column.number";

  private static final int MAX_COLUMNS = 1 << 16;

  private final SyncMarkerInput in;
  private final String path;
  private final List<ScanColumn> projectedColumns;
  private final MemoryContext memory;
  private final int batchSize;
  private final ZoneId zone;

  /** The text layout of the values for ColumnarSerDe; null for LazyBinaryColumnarSerDe. */
  private final @Nullable TextLayout textLayout;

  /**
   * For each column of the file, its position among the projected columns; -1 if the column is not
   * projected.
   */
  private final int[] projectedIndexOfColumn;

  private final int[] compressedSizeByColumn;
  private final int[] uncompressedSizeByColumn;
  private final ByteOutputBuffer rowGroupHeader = new ByteOutputBuffer();
  private final ByteOutputBuffer[] columnBuffers;
  private final CellLengths[] cellLengths;
  private final int[] consumedBytesByProjectedColumn;
  private int rowsLeftInGroup;
  private int rowsPerBatch;
  private long rowGroupCount;

  private RcFileReader(
      SyncMarkerInput in, ScanSpec scan, Split split, SourceContext context, MemoryContext memory) {
    this.in = in;
    this.path = split.path();
    this.projectedColumns = scan.outputColumns().stream().filter(ScanColumn::isStored).toList();
    this.batchSize = context.batchSize();
    this.zone = context.constants().zone();
    StorageFormat storage = split.storage().withTableParameters(scan.tableParameters());
    this.textLayout = RcFileTypeChanges.isBinaryColumnar(storage) ? null : TextLayout.of(storage);
    this.projectedIndexOfColumn = new int[countColumns()];
    Arrays.fill(projectedIndexOfColumn, -1);
    for (int projectedIndex = 0; projectedIndex < projectedColumns.size(); projectedIndex++) {
      ScanColumn column = projectedColumns.get(projectedIndex);
      RcFileTypeChanges.requireColumnReadable(
          split.storage(), column.ordinal(), column.name(), path);
      if (column.ordinal() < projectedIndexOfColumn.length) {
        projectedIndexOfColumn[column.ordinal()] = projectedIndex;
      }
    }
    this.compressedSizeByColumn = new int[projectedIndexOfColumn.length];
    this.uncompressedSizeByColumn = new int[projectedIndexOfColumn.length];
    this.columnBuffers = new ByteOutputBuffer[projectedColumns.size()];
    this.cellLengths = new CellLengths[projectedColumns.size()];
    this.consumedBytesByProjectedColumn = new int[projectedColumns.size()];
    Arrays.setAll(columnBuffers, projectedIndex -> new ByteOutputBuffer());
    Arrays.setAll(cellLengths, projectedIndex -> new CellLengths());
    this.memory = memory.createChild("row group");
  }

  /**
   * Opens a file.
   *
   * @param memory the memory context that is charged for the projected columns of the current row
   *     group
   * @throws NyalaException CORRUPT_FILE, or NOT_SUPPORTED for an unknown codec
   */
  public static RcFileReader open(
      FileSystem fileSystem,
      StorageConfig config,
      ScanSpec scan,
      Split split,
      SourceContext context,
      MemoryContext memory)
      throws IOException {
    FSDataInputStream file = fileSystem.open(new Path(split.path()));
    try {
      SyncMarkerInput in = new SyncMarkerInput(file, split, config.read().maxLineBytes());
      return new RcFileReader(in, scan, split, context, memory);
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  private int countColumns() {
    String count = in.header().metadata().getOrDefault(COLUMN_COUNT_KEY, "");
    if (!in.header().isRcFile()) {
      throw in.damagedFileError(
          new DamagedRecordException("it is a sequence file, not an RC file"));
    }
    if (!count.matches("[0-9]{1,6}") || Integer.parseInt(count) > MAX_COLUMNS) {
      throw in.damagedFileError(
          new DamagedRecordException(
              "the number of columns in the file's metadata is missing or invalid"));
    }
    return Integer.parseInt(count);
  }

  @Override
  public @Nullable VectorBatch next() throws IOException {
    try {
      while (rowsLeftInGroup == 0) {
        if (!in.nextRecord()) {
          return null;
        }
        readRowGroup();
      }
    } catch (DamagedRecordException e) {
      throw in.damagedFileError(e);
    }
    int count = Math.min(rowsPerBatch, rowsLeftInGroup);
    rowsLeftInGroup -= count;
    Vector[] vectors = new Vector[projectedColumns.size()];
    for (int projectedIndex = 0; projectedIndex < vectors.length; projectedIndex++) {
      vectors[projectedIndex] = copyNextValues(projectedIndex, count);
    }
    return new VectorBatch(count, vectors);
  }

  private void readRowGroup() throws IOException {
    int groupLength = in.readInt();
    int headerLength = in.readInt();
    in.readAndDecompress(in.readInt(), rowGroupHeader, headerLength);
    if (rowGroupHeader.size() != headerLength) {
      throw new DamagedRecordException(
          "the length of the row group's header differs from the declared length");
    }
    int rows = readRowGroupHeader();
    long totalStoredBytes = Arrays.stream(compressedSizeByColumn).asLongStream().sum();
    if (totalStoredBytes != (long) groupLength - headerLength) {
      throw new DamagedRecordException(
          "the total length of the row group's columns differs from the declared length");
    }
    in.requireRemaining(totalStoredBytes);
    long projectedBytes = 0;
    for (int column = 0; column < projectedIndexOfColumn.length; column++) {
      if (projectedIndexOfColumn[column] >= 0 && uncompressedSizeByColumn[column] > 0) {
        readColumn(column);
        projectedBytes += uncompressedSizeByColumn[column];
      } else {
        in.skip(compressedSizeByColumn[column]);
      }
    }
    Arrays.fill(consumedBytesByProjectedColumn, 0);
    rowsLeftInGroup = rows;
    rowsPerBatch = memory.rowsPerBatch(batchSize, projectedBytes, rows);
    rowGroupCount++;
  }

  /** Parses the row group's header, and returns the number of rows. */
  private int readRowGroupHeader() {
    WritableCursor cursor = new WritableCursor();
    cursor.reset(rowGroupHeader.array(), 0, rowGroupHeader.size());
    int rows = cursor.readCount();
    for (int column = 0; column < projectedIndexOfColumn.length; column++) {
      compressedSizeByColumn[column] = cursor.readCount();
      uncompressedSizeByColumn[column] = cursor.readCount();
      int start = cursor.skip(cursor.readCount());
      // The lengths of the first column are always decoded, to validate the row count even if no
      // column is projected.
      if (projectedIndexOfColumn[column] >= 0 || column == 0) {
        CellLengths cells =
            projectedIndexOfColumn[column] >= 0
                ? cellLengths[projectedIndexOfColumn[column]]
                : new CellLengths();
        cells.beginRowGroup(
            rowGroupHeader.array(),
            start,
            cursor.position(),
            rows,
            uncompressedSizeByColumn[column]);
      }
    }
    if (cursor.remaining() > 0) {
      throw new DamagedRecordException(
          "the row group's header lists more columns than the file's header");
    }
    return rows;
  }

  private void readColumn(int column) throws IOException {
    ByteOutputBuffer target = columnBuffers[projectedIndexOfColumn[column]];
    in.requireWithinSizeLimit(uncompressedSizeByColumn[column]);
    memory.setReservedBytes(
        columnBufferBytes()
            + Math.max(0, uncompressedSizeByColumn[column] - target.array().length));
    in.readAndDecompress(compressedSizeByColumn[column], target, uncompressedSizeByColumn[column]);
    memory.setReservedBytes(columnBufferBytes());
    if (target.size() != uncompressedSizeByColumn[column]) {
      throw new DamagedRecordException("the length of a column differs from the declared length");
    }
  }

  private long columnBufferBytes() {
    long bytes = 0;
    for (ByteOutputBuffer column : columnBuffers) {
      bytes += column.array().length;
    }
    return bytes;
  }

  /**
   * Returns a lazily decoded vector with the next values of a column. The encoded bytes are copied,
   * because the next row group overwrites the column buffers.
   */
  private Vector copyNextValues(int projectedIndex, int count) {
    int[] starts = new int[count];
    int[] sizes = new int[count];
    int from = consumedBytesByProjectedColumn[projectedIndex];
    consumedBytesByProjectedColumn[projectedIndex] +=
        cellLengths[projectedIndex].readLengths(starts, sizes);
    byte[] data =
        Arrays.copyOfRange(
            columnBuffers[projectedIndex].array(),
            from,
            consumedBytesByProjectedColumn[projectedIndex]);
    ScanColumn column = projectedColumns.get(projectedIndex);
    long offset = in.recordOffset();
    return new LazyVector(
        count,
        column.type().physical(),
        () -> {
          try {
            return textLayout == null
                ? new BinaryCellReader().read(column.type(), data, starts, sizes)
                : new TextColumnParser(textLayout, zone)
                    .parse(column.type(), data, starts, sizes, count);
          } catch (DamagedRecordException e) {
            throw invalidColumnError(column, offset, e);
          }
        });
  }

  private NyalaException invalidColumnError(
      ScanColumn column, long offset, DamagedRecordException cause) {
    return new NyalaException(
        ErrorCode.CORRUPT_FILE,
        "File "
            + path
            + " cannot be decoded in the row group at offset "
            + offset
            + ": column "
            + column.name()
            + " cannot be read as "
            + column.type().hiveName()
            + " because "
            + cause.getMessage()
            + ". Either the file is damaged, or it was written with another column type or with"
            + " ColumnarSerDe",
        cause);
  }

  @Override
  public long physicalBytes() {
    return in.bytesRead();
  }

  @Override
  public long rowGroups() {
    return rowGroupCount;
  }

  @Override
  public long bufferBytes() {
    long batch =
        Math.min(columnBufferBytes(), memory.targetBatchBytes())
            + 8L * rowsPerBatch * projectedColumns.size();
    return in.bufferBytes() + rowGroupHeader.array().length + batch;
  }

  @Override
  public void close() throws IOException {
    memory.close();
    in.close();
  }
}
