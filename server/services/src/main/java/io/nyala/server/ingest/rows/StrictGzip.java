package io.nyala.server.ingest.rows;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * Decompresses a gzip stream that may consist of several concatenated parts, called members (RFC
 * 1952). {@link GZIPInputStream} silently reports the end of the stream if the next member has not
 * arrived yet or has a damaged header, which would lose data. This class waits for the next member,
 * and fails if it is damaged.
 */
final class StrictGzip extends GZIPInputStream {
  private static final int BUFFER_BYTES = 32 << 10;
  private static final int TRAILER_BYTES = 8;

  private final CountedSource source;
  private long bytesAtLastFill;
  private boolean isInsideRead;

  StrictGzip(InputStream compressed) throws IOException {
    this(new CountedSource(compressed));
  }

  private StrictGzip(CountedSource source) throws IOException {
    super(source, BUFFER_BYTES);
    this.source = source;
  }

  @Override
  protected void fill() throws IOException {
    super.fill();
    bytesAtLastFill = source.bytes;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (isInsideRead) {
      // GZIPInputStream calls this method recursively for the next member. Return to the loop below
      // instead, because many empty members would overflow the stack.
      return 0;
    }
    int count;
    isInsideRead = true;
    try {
      do {
        count = super.read(target, offset, length);
      } while (count == 0 && length > 0);
    } finally {
      isInsideRead = false;
    }
    if (count < 0 && source.bytes - bytesAtLastFill + inf.getRemaining() != TRAILER_BYTES) {
      throw new ZipException("other bytes follow the compressed data");
    }
    return count;
  }

  private static final class CountedSource extends FilterInputStream {
    private long bytes;

    CountedSource(InputStream source) {
      super(source);
    }

    @Override
    public int read() throws IOException {
      int next = in.read();
      bytes += next < 0 ? 0 : 1;
      return next;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      int count = in.read(target, offset, length);
      bytes += Math.max(0, count);
      return count;
    }

    /** Always reports an available byte, so that GZIPInputStream waits for a further member. */
    @Override
    public int available() {
      return 1;
    }
  }
}
