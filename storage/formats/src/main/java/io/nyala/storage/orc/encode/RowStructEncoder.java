package io.nyala.storage.orc.encode;

import java.io.IOException;
import org.apache.orc.OrcProto;

/**
 * Encodes a struct that is never NULL, and so has no streams. Its fields have encoders of their
 * own.
 */
record RowStructEncoder(ColumnIndexWriter index) implements OrcColumnEncoder {
  @Override
  public void write(RowSlice rows) {
    index.statistics().increment(rows.count());
  }

  @Override
  public void endRowGroup() {
    index.endRowGroup();
  }

  @Override
  public void endStripe(int rowGroupCount) throws IOException {
    index.endStripe(
        OrcProto.ColumnEncoding.newBuilder().setKind(OrcProto.ColumnEncoding.Kind.DIRECT).build());
  }

  @Override
  public void endFile() throws IOException {
    index.endFile();
  }

  @Override
  public long bufferBytes() {
    return 0;
  }
}
