package io.nyala.server.flight.sql;

import io.grpc.Context;
import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationState;
import io.nyala.server.operation.ResultPage;
import io.nyala.server.statement.ResultSchema;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.arrow.flight.FlightProducer.ServerStreamListener;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.OutOfMemoryException;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.jspecify.annotations.Nullable;

/**
 * Sends the rows of an operation as the answer to DoGet, and closes the operation.
 *
 * <p>The stream fetches a page only when the client has taken the earlier ones. While it waits for
 * the client or for rows, it holds no thread and no Arrow memory. To the operation, a client that
 * stops reading thus looks like a Thrift client that stops fetching. The stream completes only
 * after the operation has reported the end of its rows; each other end is an error.
 */
final class BatchStream {
  private static final long MAX_PAGE_BYTES = 1 << 20;
  private static final long MEMORY_RETRY_MILLIS = 20;
  private static final int MAX_MEMORY_RETRIES = 250;

  /** What all streams share. */
  record StreamResources(ProducerServices services, BufferAllocator allocator, Executor threads) {}

  private final StreamResources resources;
  private final ProducerServices services;
  private final Operation operation;
  private final Function<ResultSchema, PageEncoder> encoders;
  private final ServerStreamListener listener;

  /** Counts the events that no run has seen. At most one thread uses the fields below. */
  private final AtomicInteger pendingEvents = new AtomicInteger();

  private volatile boolean isCallCancelled;
  private @Nullable PageEncoder encoder;
  private @Nullable VectorSchemaRoot root;
  private long fetchedRows;
  private boolean hasFetchedAll;
  private int memoryRetries;
  private boolean hasEnded;

  BatchStream(
      StreamResources resources,
      Operation operation,
      Function<ResultSchema, PageEncoder> encoders,
      ServerStreamListener listener) {
    this.resources = resources;
    this.services = resources.services();
    this.operation = operation;
    this.encoders = encoders;
    this.listener = listener;
  }

  /** Starts the stream and returns. Call this method on the thread of the call. */
  void start() {
    listener.setOnReadyHandler(this::signal);
    Context.current()
        .addListener(
            context -> {
              isCallCancelled = true;
              signal();
            },
            Runnable::run);
    signal();
  }

  private void signal() {
    if (pendingEvents.getAndIncrement() == 0) {
      try {
        resources.threads().execute(this::handleEvents);
      } catch (RejectedExecutionException e) {
        services.release(operation); // the port has closed, and has ended the call
      }
    }
  }

  private void handleEvents() {
    int seenEvents;
    do {
      seenEvents = pendingEvents.get();
      try {
        services.runChargedTo(operation, this::sendWhilePossible);
      } catch (RuntimeException | Error e) {
        end();
        listener.error(FlightErrors.toStatus(e));
        if (e instanceof VirtualMachineError fatal) {
          throw fatal;
        }
      }
    } while (pendingEvents.addAndGet(-seenEvents) != 0);
  }

  private void sendWhilePossible() {
    while (!hasEnded && advance()) {}
  }

  /** Takes one step. Returns false if the stream has ended, or must wait for a signal. */
  private boolean advance() {
    if (isCallCancelled || listener.isCancelled()) {
      end();
      return false;
    }
    if (!isDone(operation.whenRowsOrEnd())) {
      return false;
    }
    requireNotStopped();
    if (encoder == null || root == null) {
      encoder = encoders.apply(operation.schema().orElse(new ResultSchema(List.of())));
      root = VectorSchemaRoot.create(encoder.schema(), resources.allocator());
      hasFetchedAll = operation.schema().isEmpty();
      listener.start(root);
    }
    if (hasFetchedAll) {
      if (isDone(operation.whenEndIsReported())) {
        complete(root);
      }
      return false;
    }
    if (!listener.isReady()) {
      return false;
    }
    return encoder.hasNextBatch() ? sendBatch(encoder, root) : fetchPage(encoder);
  }

  private void requireNotStopped() {
    Optional<NyalaException> failure = operation.failure();
    if (failure.isPresent()) {
      throw failure.get();
    }
    if (operation.state() == OperationState.CLOSED) {
      throw new NyalaException(
          ErrorCode.CANCELED,
          "The result was closed before its end, because the query was cancelled or its session has ended.");
    }
  }

  /** Returns whether an event has happened. If not, the event will signal the stream. */
  private boolean isDone(CompletableFuture<?> event) {
    if (event.isDone()) {
      return true;
    }
    var unused = event.thenRun(this::signal);
    return false;
  }

  private boolean fetchPage(PageEncoder pages) {
    if (!isDone(operation.whenFetchable(fetchedRows))) {
      return false;
    }
    ResultPage page =
        services.fetch(
            operation,
            pages.maxPageRows(),
            Math.min(MAX_PAGE_BYTES, services.operations().limits().pageBytes()));
    fetchedRows += page.rowCount();
    hasFetchedAll = page.rowCount() == 0;
    pages.startPage(page);
    return true;
  }

  private boolean sendBatch(PageEncoder pages, VectorSchemaRoot batch) {
    try {
      pages.writeNextBatch(batch, resources.allocator());
    } catch (OutOfMemoryException e) {
      batch.clear();
      if (++memoryRetries > MAX_MEMORY_RETRIES) {
        throw new NyalaException(
            ErrorCode.MEMORY_LIMIT,
            "The server has no memory for the next rows of the result. Select smaller values, or ask an administrator to raise the memory of the Flight port.",
            e);
      }
      // Other streams hold their memory only while they convert a batch.
      CompletableFuture.delayedExecutor(MEMORY_RETRY_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
          .execute(this::signal);
      return false;
    }
    memoryRetries = 0;
    listener.putNext();
    batch.clear();
    return true;
  }

  /** Ends the call. Warnings are attached to a last batch, which has no rows. */
  private void complete(VectorSchemaRoot emptyBatch) {
    if (!operation.warnings().isEmpty()) {
      byte[] report = StatementReport.of(operation).toJson();
      emptyBatch.setRowCount(0);
      ArrowBuf metadata = resources.allocator().buffer(report.length);
      metadata.writeBytes(report);
      listener.putNext(metadata); // takes the ownership of the buffer
    }
    end();
    listener.completed();
  }

  private void end() {
    if (!hasEnded) {
      hasEnded = true;
      encoder = null;
      if (root != null) {
        root.close();
      }
      services.release(operation);
    }
  }
}
