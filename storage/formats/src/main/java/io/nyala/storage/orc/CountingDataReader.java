package io.nyala.storage.orc;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.ZoneId;
import java.util.TimeZone;
import org.apache.hadoop.hive.common.io.DiskRangeList;
import org.apache.orc.DataReader;
import org.apache.orc.OrcProto;
import org.apache.orc.StripeInformation;
import org.apache.orc.impl.BufferChunkList;
import org.apache.orc.impl.InStream;

/**
 * Wraps the data reader of the ORC library (orc-core) to count the bytes that are read. Also
 * supplies a time zone for stripes whose writer did not store one. Only one record reader uses an
 * instance.
 */
@SuppressWarnings("deprecation") // a deprecated method of the interface must be implemented
final class CountingDataReader implements DataReader {
  private final DataReader delegate;
  private final String defaultWriterZone;
  private long bytesRead;

  /**
   * Creates a reader.
   *
   * @param defaultWriterZone time zone for stripes whose footer has none
   */
  CountingDataReader(DataReader delegate, ZoneId defaultWriterZone) {
    this.delegate = delegate;
    this.defaultWriterZone = TimeZone.getTimeZone(defaultWriterZone).getID();
  }

  long bytesRead() {
    return bytesRead;
  }

  @Override
  public void open() throws IOException {
    delegate.open();
  }

  @Override
  public OrcProto.StripeFooter readStripeFooter(StripeInformation stripe) throws IOException {
    bytesRead += stripe.getFooterLength();
    OrcProto.StripeFooter footer = delegate.readStripeFooter(stripe);
    return footer.getWriterTimezone().isEmpty()
        ? footer.toBuilder().setWriterTimezone(defaultWriterZone).build()
        : footer;
  }

  @Override
  public BufferChunkList readFileData(BufferChunkList ranges, boolean direct) throws IOException {
    for (DiskRangeList range = ranges.get(); range != null; range = range.next) {
      bytesRead += range.getLength();
    }
    return delegate.readFileData(ranges, direct);
  }

  @Override
  public boolean isTrackingDiskRanges() {
    return delegate.isTrackingDiskRanges();
  }

  @Override
  public void releaseBuffer(ByteBuffer buffer) {
    delegate.releaseBuffer(buffer);
  }

  @Override
  public void releaseAllBuffers() {
    delegate.releaseAllBuffers();
  }

  /**
   * Returns this object. orc-core's record reader clones the data reader that it is given. A copy
   * is not needed, because only one record reader uses this object.
   */
  @Override
  public DataReader clone() {
    return this;
  }

  @Override
  public void close() throws IOException {
    delegate.close();
  }

  @Override
  public InStream.StreamOptions getCompressionOptions() {
    return delegate.getCompressionOptions();
  }
}
