package io.nyala.storage.orc;

import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.vector.Vector;
import java.io.IOException;
import java.util.BitSet;
import org.apache.hadoop.hive.ql.exec.vector.VectorizedRowBatch;
import org.apache.orc.Reader;
import org.apache.orc.TypeDescription;
import org.apache.orc.impl.ReaderImpl;
import org.jspecify.annotations.Nullable;

/**
 * Reads the columns of an ORC file whose type in the table differs from their type in the file, for
 * example a column that was altered from INT to STRING. The ORC library (orc-core) reads and
 * converts these columns, while Nyala's own decoders read the other columns of the same rows. No
 * data is read before the first rows are requested. Blocks on HDFS.
 */
final class ConvertedColumnReader {
  private static final long ESTIMATED_BUFFER_BYTES_PER_COLUMN = 512 << 10;

  /** Opens a second stream on the file, for use by orc-core. */
  @FunctionalInterface
  interface DataReaderOpener {
    CountingDataReader open() throws IOException;
  }

  private final ReaderImpl file;
  private final Reader.Options options;
  private final DataReaderOpener dataReaderOpener;
  private final OrcLayout layout;
  private final BitSet convertedColumns;
  private final VectorizedRowBatch batch;
  private final OrcVectorConverter converter = new OrcVectorConverter();
  private @Nullable CountingDataReader countingDataReader;
  private @Nullable CountingRecordReader recordReader;

  /**
   * Creates a reader for the columns that need a conversion.
   *
   * @param options options that include only the converted columns and have no search argument
   *     (ORC's pushed-down filter)
   * @param layout maps all columns of the scan, converted or not, to the columns of the file
   * @param convertedColumns the columns that this object reads, as positions in the scan's column
   *     list
   */
  ConvertedColumnReader(
      ReaderImpl file,
      Reader.Options options,
      DataReaderOpener dataReaderOpener,
      OrcLayout layout,
      BitSet convertedColumns,
      int batchSize) {
    this.file = file;
    this.options = options;
    this.dataReaderOpener = dataReaderOpener;
    this.layout = layout;
    this.convertedColumns = convertedColumns;
    this.batch =
        options
            .getSchema()
            .createRowBatch(TypeDescription.RowBatchVersion.USE_DECIMAL64, batchSize);
  }

  /**
   * Reads rows of one stripe.
   *
   * @param firstRow row number, within the file, of the first row to read
   * @param into receives the vectors at the columns' positions in the scan
   */
  void read(long firstRow, int count, Vector[] into) throws IOException {
    CountingRecordReader reader = getOrOpenRecordReader();
    if (reader.getRowNumber() != firstRow) {
      reader.seekToRow(firstRow);
    }
    // orc-core takes the number of rows to read from the length of this array.
    batch.selected = new int[count];
    batch.ensureSize(count);
    if (!reader.nextBatch(batch) || batch.size != count) {
      throw new IOException(
          "expected "
              + count
              + " rows starting at row "
              + firstRow
              + ", but the ORC library returned "
              + batch.size);
    }
    for (int i = convertedColumns.nextSetBit(0); i >= 0; i = convertedColumns.nextSetBit(i + 1)) {
      ScanColumn column = layout.columns().get(i);
      into[i] =
          converter.convert(column.type(), column.parts(), layout.vectorOf(batch, column), count);
    }
  }

  private CountingRecordReader getOrOpenRecordReader() throws IOException {
    CountingRecordReader open = recordReader;
    if (open == null) {
      CountingDataReader opened = dataReaderOpener.open();
      countingDataReader = opened;
      open = new CountingRecordReader(file, options.clone().dataReader(opened));
      recordReader = open;
    }
    return open;
  }

  long bytesRead() {
    return countingDataReader == null ? 0 : countingDataReader.bytesRead();
  }

  /** Returns the estimated size of orc-core's read buffers for the converted columns. */
  long bufferBytes() {
    return ESTIMATED_BUFFER_BYTES_PER_COLUMN * convertedColumns.cardinality();
  }

  void close() throws IOException {
    if (recordReader != null) {
      recordReader.close(); // also closes the data reader
    } else if (countingDataReader != null) {
      countingDataReader.close();
    }
  }
}
