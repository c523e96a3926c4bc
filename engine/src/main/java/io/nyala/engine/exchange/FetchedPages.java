package io.nyala.engine.exchange;

import io.nyala.engine.page.Page;
import io.nyala.spi.wire.WireReader;
import io.nyala.spi.wire.WireWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A producing task's response to a request for its output: the pages (serialized batches of rows)
 * that start at the requested page number. The list may be empty.
 *
 * @param finished whether the producer has no more pages after these
 */
public record FetchedPages(List<Page> pages, boolean finished) {
  static final FetchedPages NO_PAGES_YET = new FetchedPages(List.of(), false);

  /**
   * Serializes this response for a consumer in another process.
   *
   * @param wasReadyImmediately whether the producer had the pages ready when the request arrived.
   *     The consumer measures the network speed only from such responses, because the time of other
   *     responses includes waiting for the producer
   */
  public ByteBuffer encode(boolean wasReadyImmediately) {
    long bytes = 16;
    for (Page page : pages) {
      bytes += page.bytes() + 10;
    }
    WireWriter out = new WireWriter(Math.toIntExact(bytes));
    write(out);
    out.writeBoolean(wasReadyImmediately);
    return out.toByteBuffer();
  }

  public void write(WireWriter out) {
    out.writeBoolean(finished);
    out.writeList(pages, (w, page) -> w.writeBytes(page.encoded()));
  }

  /**
   * Decodes a response that {@link #encode} wrote. If the pages were ready immediately, records the
   * transfer speed in {@code speed}.
   *
   * @param responseTimeNanos time from sending the request to receiving this response
   */
  public static FetchedPages decode(ByteBuffer bytes, long responseTimeNanos, NetworkSpeed speed) {
    int size = bytes.remaining();
    WireReader in = new WireReader(bytes);
    FetchedPages result = read(in);
    if (in.readBoolean()) {
      speed.recordResponse(size, responseTimeNanos);
    }
    in.requireEnd();
    return result;
  }

  public static FetchedPages read(WireReader in) {
    boolean finished = in.readBoolean();
    int count = in.readCount();
    List<Page> pages = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      // A view keeps the whole response in memory, so only a single page may be a view.
      pages.add(
          new Page.Encoded(count == 1 ? in.readBytesAsView() : ByteBuffer.wrap(in.readBytes())));
    }
    return new FetchedPages(pages, finished);
  }
}
