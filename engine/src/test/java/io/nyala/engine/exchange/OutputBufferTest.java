package io.nyala.engine.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.config.PageCompression;
import io.nyala.engine.memory.MemoryPool;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.VectorBatch;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When a consumer in another process gets an answer, and how much at a time. */
final class OutputBufferTest {
  private static final int ROWS = 1000;
  private static final long LIMIT = 1 << 20;
  private static final long MOST = 1 << 20;

  private final MemoryPool pool = MemoryPool.root("test", 1 << 24, "");
  private final OutputBuffer buffer =
      new OutputBuffer(pool.createChild("buffer"), LIMIT, 2, PageCompression.NONE);

  @AfterEach
  void nothingIsLeft() {
    buffer.close();
    assertThat(pool.reservedBytes()).isZero();
  }

  private void addPages(int partition, int count) {
    for (int i = 0; i < count; i++) {
      long[] values = new long[ROWS];
      for (int row = 0; row < ROWS; row++) {
        values[row] = row * 0x9E3779B97F4A7C15L; // keeps its size in any encoding
      }
      buffer.add(partition, new VectorBatch(ROWS, new LongVector(ROWS, null, values)));
    }
  }

  private CompletableFuture<FetchedPages> fetch(long token) {
    return buffer.fetch(0, token, MOST, Duration.ofMinutes(1));
  }

  private static int pages(CompletableFuture<FetchedPages> answer) {
    assertThat(answer).isDone();
    return answer.join().pages().size();
  }

  @Test
  void theFirstPageGoesAtOnceAndLaterOnesWhenTheyAreAsMuchAsAllBefore() {
    CompletableFuture<FetchedPages> first = fetch(0);
    addPages(0, 1);
    assertThat(pages(first)).isEqualTo(1);
    addPages(0, 1);
    assertThat(pages(fetch(1))).isEqualTo(1);
    CompletableFuture<FetchedPages> third = fetch(2);
    addPages(0, 1);
    assertThat(third).isNotDone();
    addPages(0, 1);
    assertThat(pages(third)).isEqualTo(2);
    assertThat(pages(fetch(2))).as("asked again for the same").isEqualTo(2);
  }

  @Test
  void whatIsLittleGoesWhenItsDriverStopsOrEnds() {
    addPages(0, 4);
    assertThat(pages(fetch(0))).isEqualTo(4);
    CompletableFuture<FetchedPages> next = fetch(4);
    addPages(0, 1);
    assertThat(next).isNotDone();
    buffer.flush();
    assertThat(pages(next)).isEqualTo(1);
    CompletableFuture<FetchedPages> last = fetch(5);
    addPages(0, 1);
    assertThat(last).isNotDone();
    buffer.setNoMorePages();
    assertThat(pages(last)).isEqualTo(1);
    assertThat(fetch(6).join().finished()).isTrue();
  }

  @Test
  void nothingIsHeldBackOnceTheBufferIsFull() {
    addPages(0, 4);
    assertThat(pages(fetch(0))).isEqualTo(4);
    CompletableFuture<FetchedPages> next = fetch(4);
    addPages(0, 1);
    assertThat(next).isNotDone();
    addPages(1, (int) (LIMIT / (8 * ROWS)) + 1);
    assertThat(buffer.whenNotFull()).isNotDone();
    assertThat(pages(next)).isEqualTo(1);
    CompletableFuture<FetchedPages> later = fetch(5);
    addPages(0, 1);
    assertThat(pages(later)).isEqualTo(1);
  }

  @Test
  void onlyPagesForAnotherProcessAreReportedAsRemote() {
    AtomicLong remoteBytes = new AtomicLong();
    buffer.onRemoteBytes(remoteBytes::addAndGet);
    buffer.markConsumerLocal(1);

    addPages(1, 1);
    assertThat(remoteBytes).hasValue(0);
    addPages(0, 1);
    assertThat(remoteBytes).hasValue(fetch(0).join().pages().get(0).bytes());
  }
}
