package io.nyala.storage.orc.encode;

import java.io.IOException;
import org.apache.hadoop.hive.ql.exec.vector.ColumnVector;
import org.apache.orc.impl.writer.TreeWriter;

/**
 * Lets the ORC library encode a column, with all its children, from a vector that the caller has
 * filled.
 */
record LibraryColumnEncoder(TreeWriter writer, ColumnVector vector) implements OrcColumnEncoder {
  @Override
  public void write(RowSlice rows) throws IOException {
    writer.writeBatch(vector, rows.batchOffset(), rows.count());
  }

  @Override
  public void endRowGroup() throws IOException {
    writer.createRowIndexEntry();
  }

  @Override
  public void endStripe(int rowGroupCount) throws IOException {
    writer.flushStreams();
    writer.writeStripe(rowGroupCount);
  }

  @Override
  public void endFile() throws IOException {
    writer.writeFileStatistics();
  }

  @Override
  public long bufferBytes() {
    return writer.estimateMemory();
  }
}
