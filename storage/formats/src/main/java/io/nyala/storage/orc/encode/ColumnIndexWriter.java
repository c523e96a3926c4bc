package io.nyala.storage.orc.encode;

import java.io.IOException;
import org.apache.orc.OrcProto;
import org.apache.orc.TypeDescription;
import org.apache.orc.impl.ColumnStatisticsImpl;
import org.apache.orc.impl.PositionRecorder;
import org.apache.orc.impl.StreamName;

/**
 * Collects the statistics of a column's row groups, stripes and file, and writes them with the row
 * index.
 */
final class ColumnIndexWriter {
  private final StripeStreams streams;
  private final int columnId;
  private final ColumnStatisticsImpl ofRowGroup;
  private final ColumnStatisticsImpl ofStripe;
  private final ColumnStatisticsImpl ofFile;
  private final OrcProto.RowIndex.Builder index = OrcProto.RowIndex.newBuilder();

  ColumnIndexWriter(TypeDescription type, StripeStreams streams) {
    this.streams = streams;
    this.columnId = type.getId();
    this.ofRowGroup = ColumnStatisticsImpl.create(type, streams.getProlepticGregorian());
    this.ofStripe = ColumnStatisticsImpl.create(type, streams.getProlepticGregorian());
    this.ofFile = ColumnStatisticsImpl.create(type, streams.getProlepticGregorian());
  }

  /** Returns the statistics of the current row group, which the caller updates. */
  ColumnStatisticsImpl statistics() {
    return ofRowGroup;
  }

  void endRowGroup() {
    index.addEntryBuilder().setStatistics(ofRowGroup.serialize());
    ofStripe.merge(ofRowGroup);
    ofRowGroup.reset();
  }

  /**
   * Returns the receiver of the stream positions at which a finished row group of this stripe
   * begins.
   */
  PositionRecorder positionsOf(int rowGroup) {
    return index.getEntryBuilder(rowGroup)::addPositions;
  }

  /** Ends a stripe. The column's streams must have been flushed. */
  void endStripe(OrcProto.ColumnEncoding encoding) throws IOException {
    ofStripe.updateByteCount(streams.getPhysicalWriter().getFileBytes(columnId, null));
    streams.writeStatistics(
        new StreamName(columnId, OrcProto.Stream.Kind.STRIPE_STATISTICS), ofStripe.serialize());
    ofFile.merge(ofStripe);
    ofStripe.reset();
    streams.setEncoding(columnId, null, encoding);
    if (streams.buildIndex()) {
      streams.writeIndex(new StreamName(columnId, OrcProto.Stream.Kind.ROW_INDEX), index);
      index.clear();
    }
  }

  void endFile() throws IOException {
    streams.writeStatistics(
        new StreamName(columnId, OrcProto.Stream.Kind.FILE_STATISTICS), ofFile.serialize());
  }
}
