package io.nyala.engine.exchange;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.concurrent.CompletableFuture;

/**
 * The output of a task, which its consumers fetch in pages (batches of rows). Each consumer has its
 * own partition of the output. Thread-safe.
 */
public sealed interface TaskOutput extends AutoCloseable permits OutputBuffer, SharedOutputBuffer {
  /** Returns the number of consumers. */
  int partitionCount();

  /**
   * Returns the pages of a partition, starting at the page whose sequence number is {@code token}.
   * If no page is available, the future waits for one, for the end, or for {@link #abandon}. This
   * is the producer's side of {@link PageFetcher#fetch}.
   */
  CompletableFuture<FetchedPages> fetch(int partition, long token, FetchLimit limit);

  /** Records that the consumer of the partition needs no more pages. */
  void abandon(int partition);

  /** Fails all waiting and later fetches with the reason, and frees all pages. */
  void fail(NyalaException reason);

  /** Frees all pages. Later fetches fail, because their pages may be among them. Idempotent. */
  @Override
  default void close() {
    fail(
        new NyalaException(
            ErrorCode.CANCELED, "The task's output was released, because its query has ended"));
  }
}
