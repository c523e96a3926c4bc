package io.nyala.storage.orc;

import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.Split;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.FileReader;
import java.io.IOException;
import org.apache.hadoop.hive.ql.exec.vector.VectorizedRowBatch;
import org.apache.hadoop.hive.ql.io.sarg.SearchArgument;
import org.apache.orc.Reader;
import org.apache.orc.StripeInformation;
import org.apache.orc.TypeDescription;
import org.apache.orc.impl.ReaderImpl;
import org.jspecify.annotations.Nullable;

/**
 * Reads an ORC file entirely with the ORC library (orc-core). Used if Nyala's own decoders are
 * disabled or do not support the file. A timestamp is returned as the wall-clock time that was
 * written, regardless of the writer's time zone.
 */
final class LibraryOrcReader implements FileReader {
  private static final long ESTIMATED_BUFFER_BYTES_PER_COLUMN = 512 << 10;

  private final ReaderImpl file;
  private final CountingDataReader dataReader;
  private final CountingRecordReader recordReader;
  private final VectorizedRowBatch batch;
  private final OrcLayout layout;
  private final OrcVectorConverter converter = new OrcVectorConverter();
  private final boolean canSkipRowGroups;
  private final long rowGroupsInSplit;
  private final int batchSize;

  private LibraryOrcReader(
      ReaderImpl file,
      CountingDataReader dataReader,
      CountingRecordReader recordReader,
      VectorizedRowBatch batch,
      OrcLayout layout,
      boolean canSkipRowGroups,
      long rowGroupsInSplit,
      int batchSize) {
    this.file = file;
    this.dataReader = dataReader;
    this.recordReader = recordReader;
    this.batch = batch;
    this.layout = layout;
    this.canSkipRowGroups = canSkipRowGroups;
    this.rowGroupsInSplit = rowGroupsInSplit;
    this.batchSize = batchSize;
  }

  /**
   * Creates a reader for an open file. Closing the reader closes the file. If this method fails,
   * the caller must close the file.
   */
  static LibraryOrcReader open(
      ReaderImpl file,
      CountingDataReader dataReader,
      OrcLayout layout,
      Split split,
      Reader.Options options,
      @Nullable SearchArgument searchArgument,
      int batchSize)
      throws IOException {
    TypeDescription schema = options.getSchema();
    CountingRecordReader recordReader = new CountingRecordReader(file, options);
    VectorizedRowBatch batch =
        schema.createRowBatch(TypeDescription.RowBatchVersion.USE_DECIMAL64, batchSize);
    long groups = 0;
    int stride = file.getRowIndexStride();
    for (StripeInformation stripe : file.getStripes()) {
      if (stripe.getOffset() >= split.start()
          && stripe.getOffset() < split.start() + split.length()) {
        groups += stride == 0 ? 1 : (stripe.getNumberOfRows() + stride - 1) / stride;
      }
    }
    return new LibraryOrcReader(
        file,
        dataReader,
        recordReader,
        batch,
        layout,
        searchArgument != null && stride > 0,
        groups,
        batchSize);
  }

  @Override
  public @Nullable VectorBatch next() throws IOException {
    batch.ensureSize(batchSize);
    long first = recordReader.getRowNumber();
    if (!recordReader.nextBatch(batch) || batch.size == 0) {
      return null;
    }
    Vector[] vectors = new Vector[layout.columns().size()];
    for (int i = 0; i < vectors.length; i++) {
      ScanColumn column = layout.columns().get(i);
      vectors[i] =
          column.equals(OrcLayout.ROW_NUMBER)
              ? OrcLayout.rowNumbers(first, batch.size)
              : converter.convert(
                  column.type(), column.parts(), layout.vectorOf(batch, column), batch.size);
    }
    return new VectorBatch(batch.size, vectors);
  }

  /** Returns the number of bytes read from the file so far, before decompression. */
  @Override
  public long physicalBytes() {
    return dataReader.bytesRead();
  }

  @Override
  public long rowGroups() {
    return rowGroupsInSplit;
  }

  @Override
  public long rowGroupsSkipped() {
    return canSkipRowGroups ? recordReader.skippedGroups() : 0;
  }

  @Override
  public long bufferBytes() {
    return ESTIMATED_BUFFER_BYTES_PER_COLUMN * Math.max(1, layout.columns().size());
  }

  @Override
  public void close() throws IOException {
    try {
      recordReader.close();
    } finally {
      file.close();
    }
  }
}
