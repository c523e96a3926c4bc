package io.nyala.engine.exchange;

import io.nyala.engine.operator.Operator;
import io.nyala.engine.page.Page;
import io.nyala.engine.plan.ExchangeLocation;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.vector.VectorBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the pages (serialized batches) of one output partition from several producing tasks.
 * Received pages are buffered until they are polled. While the buffer has room, the client keeps
 * one fetch in flight for each producer. Thread-safe: several threads may poll the same client.
 */
public final class ExchangeClient implements AutoCloseable {
  /**
   * How long received pages of a query result may wait for a memory reservation before the query
   * fails.
   */
  private static final long MAX_MEMORY_WAIT_NANOS = TimeUnit.SECONDS.toNanos(60);

  private static final Executor RETRY_EXECUTOR =
      CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);

  private static final class Producer {
    private final ExchangeLocation location;
    private long nextPageNumber;

    /** True while a fetch is in flight, and while fetched pages wait for a memory reservation. */
    private boolean fetching;

    private boolean finished;

    Producer(ExchangeLocation location) {
      this.location = location;
    }
  }

  private final Object lock = new Object();
  private final PageFetcher fetcher;
  private final int partition;
  private final LongSupplier bufferLimitBytes;
  private final long maxBytesPerFetch;

  /**
   * Whether the client waits and retries when it cannot reserve memory for received pages. If
   * false, the query fails at once.
   */
  private final boolean waitsForMemory;

  /** Number of {@link #fetchMore} calls that are in progress or still have to be handled. */
  private final AtomicInteger pendingFetchMoreCalls = new AtomicInteger();

  private final MemoryContext memory;
  private final List<Producer> producers = new ArrayList<>();
  private final ArrayDeque<Page> pages = new ArrayDeque<>();
  private long bufferedBytes;
  private int unfinishedProducerCount;

  /**
   * The value of {@link System#nanoTime} when received pages began to wait for memory. Each
   * successful reservation resets this field to null.
   */
  private @Nullable Long waitingForMemorySinceNanos;

  /** Whether fetching has stopped until {@link #poll} needs more pages. */
  private boolean isFetchingPaused;

  private boolean closed;
  private @Nullable NyalaException failure;
  private CompletableFuture<Void> whenReadable = new CompletableFuture<>();

  /**
   * Creates a client for an exchange between tasks.
   *
   * @param memory a dedicated memory account, which this client closes
   * @param bufferLimitBytes maximum size of the pages that have been received but not yet polled
   */
  public ExchangeClient(
      PageFetcher fetcher,
      List<ExchangeLocation> locations,
      int partition,
      MemoryContext memory,
      long bufferLimitBytes,
      long maxBytesPerFetch) {
    this(fetcher, locations, partition, memory, () -> bufferLimitBytes, maxBytesPerFetch, false);
  }

  private ExchangeClient(
      PageFetcher fetcher,
      List<ExchangeLocation> locations,
      int partition,
      MemoryContext memory,
      LongSupplier bufferLimitBytes,
      long maxBytesPerFetch,
      boolean waitsForMemory) {
    this.waitsForMemory = waitsForMemory;
    this.fetcher = fetcher;
    this.partition = partition;
    this.memory = memory;
    this.bufferLimitBytes = bufferLimitBytes;
    this.maxBytesPerFetch = maxBytesPerFetch;
    locations.forEach(location -> producers.add(new Producer(location)));
    unfinishedProducerCount = producers.size();
  }

  /**
   * Creates a client for the result of a query.
   *
   * <p>The buffered results of all queries share one memory limit. One user who reads results
   * slowly can fill that memory, and that must not make the queries of other users fail. When the
   * memory is nearly full, this client therefore fetches only one page at a time from each
   * producer. The client also waits for free memory instead of failing.
   */
  public static ExchangeClient forQueryResult(
      PageFetcher fetcher,
      List<ExchangeLocation> locations,
      MemoryContext memory,
      long limit,
      long fetchBytes) {
    return new ExchangeClient(
        fetcher, locations, 0, memory, () -> memory.isNearLimit() ? 1 : limit, fetchBytes, true);
  }

  /**
   * Adds pages that the producer has already sent in the response that started the query. Call this
   * method only on a client with a single producer, and before {@link #start}.
   */
  public void addInitialPages(FetchedPages first) {
    synchronized (lock) {
      if (!closed) {
        storePagesOrScheduleRetry(producers.get(0), first);
      }
    }
  }

  /** Starts fetching. Later fetches start automatically. */
  public void start() {
    fetchMore();
  }

  /**
   * Starts a fetch from each producer that has no fetch in flight.
   *
   * <p>A producer in this process may answer synchronously. The callback for that answer calls this
   * method again, which could lead to deep recursion. The nested call therefore only increments
   * {@link #pendingFetchMoreCalls}, and the outer call starts the additional fetches.
   */
  private void fetchMore() {
    if (pendingFetchMoreCalls.getAndIncrement() > 0) {
      return;
    }
    int requestedRounds = 1;
    while (requestedRounds > 0) {
      fetchFromIdleProducers();
      requestedRounds = pendingFetchMoreCalls.addAndGet(-requestedRounds);
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // onFetchCompleted handles success and failure
  private void fetchFromIdleProducers() {
    List<Producer> toFetch = new ArrayList<>();
    synchronized (lock) {
      isFetchingPaused = bufferedBytes >= bufferLimitBytes.getAsLong();
      if (closed || failure != null || isFetchingPaused) {
        return;
      }
      for (Producer producer : producers) {
        if (!producer.fetching && !producer.finished) {
          producer.fetching = true;
          toFetch.add(producer);
        }
      }
    }
    for (Producer producer : toFetch) {
      fetch(producer).whenComplete((result, error) -> onFetchCompleted(producer, result, error));
    }
  }

  /**
   * Fetches the next pages from a producer. An exception that the fetcher throws is returned as a
   * failed future, which then fails the query.
   */
  private CompletableFuture<FetchedPages> fetch(Producer producer) {
    try {
      long maxBytes = waitsForMemory && memory.isNearLimit() ? 1 : maxBytesPerFetch;
      return fetcher.fetch(producer.location, partition, producer.nextPageNumber, maxBytes);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private void onFetchCompleted(
      Producer producer, @Nullable FetchedPages result, @Nullable Throwable error) {
    CompletableFuture<Void> toComplete = null;
    synchronized (lock) {
      producer.fetching = false;
      if (closed) {
        return;
      }
      if (result == null) {
        failure = failure == null ? toFetchError(producer.location, "data", error) : failure;
      } else if (!storePagesOrScheduleRetry(producer, result)) {
        return;
      }
      if (failure != null || unfinishedProducerCount == 0 || !pages.isEmpty()) {
        toComplete = whenReadable;
        whenReadable = new CompletableFuture<>();
      }
    }
    if (toComplete != null) {
      toComplete.complete(null);
    }
    fetchMore();
  }

  private static long totalPageBytes(FetchedPages result) {
    return result.pages().stream().mapToLong(Page::bytes).sum();
  }

  /**
   * Stores received pages. If there is no memory for the pages yet, schedules a retry and returns
   * false.
   */
  private boolean storePagesOrScheduleRetry(Producer producer, FetchedPages result) {
    long bytes = totalPageBytes(result);
    try {
      memory.reserve(bytes);
    } catch (NyalaException full) {
      if (mayWaitForMemory(bytes)) {
        producer.fetching = true; // no further fetch until the pages are stored
        RETRY_EXECUTOR.execute(() -> onFetchCompleted(producer, result, null));
        return false;
      }
      failure = full;
      return true;
    }
    waitingForMemorySinceNanos = null;
    bufferedBytes += bytes;
    pages.addAll(result.pages());
    producer.nextPageNumber += result.pages().size();
    if (result.finished()) {
      producer.finished = true;
      unfinishedProducerCount--;
    }
    return true;
  }

  private boolean mayWaitForMemory(long bytes) {
    long now = System.nanoTime();
    long since = waitingForMemorySinceNanos == null ? now : waitingForMemorySinceNanos;
    waitingForMemorySinceNanos = since;
    return waitsForMemory
        && bytes <= memory.effectiveLimit()
        && now - since < MAX_MEMORY_WAIT_NANOS;
  }

  /**
   * Converts the failure of a call to a remote task into the error of the query. Returns the task's
   * own error if the task reported one, and an EXECUTOR_LOST error otherwise.
   *
   * @param dataDescription names the requested data in the error message, for example "splits"
   */
  public static NyalaException toFetchError(
      ExchangeLocation producerLocation, String dataDescription, @Nullable Throwable error) {
    Throwable cause =
        error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
    if (cause instanceof NyalaException known
        && known.code() != ErrorCode.EXECUTOR_LOST
        && known.code() != ErrorCode.CANCELED) {
      return known;
    }
    return new NyalaException(
        ErrorCode.EXECUTOR_LOST,
        "Executor "
            + producerLocation.executor().host()
            + ":"
            + producerLocation.executor().port()
            + " did not deliver "
            + dataDescription
            + " of task "
            + producerLocation.task(),
        new IllegalStateException(cause));
  }

  /**
   * Returns the next batch, or null if none is available yet.
   *
   * @throws NyalaException if a producer failed
   */
  public @Nullable VectorBatch poll() {
    Page page;
    boolean shouldResumeFetching;
    synchronized (lock) {
      if (failure != null) {
        throw new NyalaException(failure.code(), String.valueOf(failure.getMessage()), failure);
      }
      page = pages.poll();
      bufferedBytes -= page == null ? 0 : page.bytes();
      shouldResumeFetching = isFetchingPaused && bufferedBytes < bufferLimitBytes.getAsLong();
    }
    if (shouldResumeFetching) {
      fetchMore();
    }
    if (page == null) {
      return null;
    }
    try {
      return page.batch();
    } finally {
      memory.release(page.bytes());
    }
  }

  /** Returns a future that is complete when {@link #poll} can make progress. */
  public CompletableFuture<Void> whenReadable() {
    synchronized (lock) {
      return closed || failure != null || unfinishedProducerCount == 0 || !pages.isEmpty()
          ? Operator.NOT_BLOCKED
          : whenReadable;
    }
  }

  /**
   * Returns whether all pages have been received. After that, the loss of a producer no longer
   * affects the query.
   */
  public boolean hasReceivedAllPages() {
    synchronized (lock) {
      return !closed && failure == null && unfinishedProducerCount == 0;
    }
  }

  /** Returns whether all pages have been polled. False after {@link #close}, which drops pages. */
  public boolean isFinished() {
    synchronized (lock) {
      return hasReceivedAllPages() && pages.isEmpty();
    }
  }

  /** Drops the received pages and tells unfinished producers to stop. Idempotent. */
  @Override
  public void close() {
    List<Producer> toAbandon = new ArrayList<>();
    CompletableFuture<Void> toComplete;
    synchronized (lock) {
      if (closed) {
        return;
      }
      closed = true;
      pages.clear();
      memory.close();
      for (Producer producer : producers) {
        if (!producer.finished) {
          toAbandon.add(producer);
        }
      }
      toComplete = whenReadable;
    }
    toComplete.complete(null);
    toAbandon.forEach(producer -> fetcher.abandon(producer.location, partition));
  }
}
