package io.nyala.server.flight;

import com.google.common.io.Closeables;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An admitted call. It answers with the bearer token, reserves memory for each message before gRPC
 * copies it, and checks each request before Arrow parses it. If either fails, the client gets the
 * reason, and the producer sees a cancelled call. Thread-safe.
 */
final class GuardedCall extends SimpleForwardingServerCall<InputStream, InputStream> {
  private static final Logger LOG = LoggerFactory.getLogger(GuardedCall.class);

  /** A call is ready for its next message while fewer bytes than this are unsent. */
  private static final int READY_THRESHOLD_BYTES = 1 << 20;

  /** More than the messages that Arrow requests ahead of the producer. */
  private static final int MAX_QUEUED_MESSAGES = 8;

  private static final long CANCEL_CHECK_MILLIS = 50;

  private final CallResources resources;
  private final String token;

  /** Null unless the call is a DoPut. */
  private final @Nullable BatchSpool spool;

  /**
   * The messages of a DoPut that Arrow has asked for. They differ from those of gRPC, because a
   * large batch arrives in pieces and leaves in slices.
   */
  private final Semaphore requestedMessages = new Semaphore(0);

  private volatile boolean isAborted;

  @GuardedBy("this")
  private boolean hasSentToken;

  @GuardedBy("this")
  private boolean isClosed;

  /** An upper bound of the bytes that gRPC holds. */
  @GuardedBy("this")
  private long unsentBytes;

  @GuardedBy("this")
  private long reservedBytes;

  GuardedCall(
      ServerCall<InputStream, InputStream> call,
      CallResources resources,
      String token,
      @Nullable BatchSpool spool) {
    super(call);
    this.spool = spool;
    this.resources = resources;
    this.token = token;
  }

  /** Starts the method. The listener returns the call's permit when the call has ended. */
  ServerCall.Listener<InputStream> start(
      ServerCallHandler<InputStream, InputStream> handler, Metadata headers) {
    setOnReadyThreshold(READY_THRESHOLD_BYTES);
    resources.expectMessages(RequestCheck.isUpload(this), this::abort);
    return new Requests(handler, headers);
  }

  @Override
  public void request(int count) {
    if (spool == null) {
      super.request(count);
    } else {
      requestedMessages.release(count);
    }
  }

  /** Waits until Arrow asks for a message. Returns false if the call has ended. */
  private boolean awaitRequest() {
    while (!hasEnded()) {
      if (Uninterruptibles.tryAcquireUninterruptibly(
          requestedMessages, Duration.ofMillis(CANCEL_CHECK_MILLIS))) {
        return true;
      }
    }
    return false;
  }

  private synchronized boolean hasEnded() {
    return isClosed || isCancelled();
  }

  @Override
  public synchronized void sendHeaders(Metadata headers) {
    if (!isClosed) {
      super.sendHeaders(withToken(headers));
    }
  }

  @Override
  public synchronized void sendMessage(InputStream message) {
    if (!isClosed && !tryReserve(sizeOf(message))) {
      abort(resources.outOfMemory());
    }
    if (isClosed) {
      Closeables.closeQuietly(message);
    } else {
      super.sendMessage(message);
    }
  }

  private static int sizeOf(InputStream message) {
    try {
      return message.available();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @GuardedBy("this")
  private boolean tryReserve(int bytes) {
    unsentBytes = (isReady() ? Math.min(unsentBytes, READY_THRESHOLD_BYTES) : unsentBytes) + bytes;
    if (unsentBytes > reservedBytes) {
      if (!resources.tryReserve(unsentBytes - reservedBytes)) {
        return false;
      }
      reservedBytes = unsentBytes;
    }
    return true;
  }

  @Override
  public synchronized void close(Status status, Metadata trailers) {
    if (!isClosed) {
      isClosed = true;
      super.close(status, withToken(trailers));
    }
  }

  @GuardedBy("this")
  private Metadata withToken(Metadata metadata) {
    if (!hasSentToken) {
      hasSentToken = true;
      metadata.put(CallGate.AUTHORIZATION, "Bearer " + token);
    }
    return metadata;
  }

  private synchronized void abort(Status status) {
    isAborted |= !isClosed;
    close(status, new Metadata());
  }

  @Override
  public boolean isCancelled() {
    return isAborted || super.isCancelled();
  }

  /** Passes the events of the call to the method. gRPC calls one method at a time. */
  private final class Requests extends ServerCall.Listener<InputStream> {
    private final ServerCallHandler<InputStream, InputStream> handler;
    private final Metadata headers;
    private final RequestCheck check;
    private final Deque<Integer> queuedHeaderBytes = new ArrayDeque<>();

    /** Null until an upload has its first message, for which Arrow would wait without end. */
    private ServerCall.@Nullable Listener<InputStream> method;

    /** Whether a message was dropped, after which Arrow must not see a normal end of the stream. */
    private boolean hasDroppedMessage;

    Requests(ServerCallHandler<InputStream, InputStream> handler, Metadata headers) {
      this.handler = handler;
      this.headers = headers;
      this.check = new RequestCheck(GuardedCall.this);
      if (RequestCheck.isUpload(GuardedCall.this)) {
        request(1);
        if (spool != null) {
          delegate().request(1);
        }
      } else {
        method = handler.startCall(GuardedCall.this, headers);
      }
    }

    @Override
    public void onMessage(InputStream message) {
      if (isAborted) {
        return;
      }
      try {
        byte[] bytes = message.readAllBytes();
        if (spool == null) {
          deliver(bytes);
        } else if (!hasDroppedMessage) {
          spool.accept(bytes, check, this::deliverOnRequest);
          delegate().request(1);
        }
      } catch (RequestCheck.RefusedRequestException e) {
        abort(Status.INVALID_ARGUMENT.withDescription(e.getMessage()));
      } catch (IOException | RuntimeException e) {
        LOG.debug("a Flight request cannot be read", e);
        Status status = Status.fromThrowable(e);
        abort(
            status.getCode() == Status.Code.RESOURCE_EXHAUSTED
                ? status
                : Status.INVALID_ARGUMENT.withDescription(
                    "The request is not a valid message of Arrow Flight."));
      }
    }

    private boolean deliverOnRequest(byte[] bytes) throws IOException {
      hasDroppedMessage = !awaitRequest();
      if (!hasDroppedMessage) {
        deliver(bytes);
      }
      return !hasDroppedMessage;
    }

    private void deliver(byte[] bytes) throws IOException {
      boolean followsSchema = check.hasSchema();
      int bodyBytes = check.accept(bytes);
      if (method == null) {
        // If the schema beside it were invalid, Arrow would never deliver the descriptor.
        byte[] descriptor = RequestCheck.descriptorOf(bytes);
        method = handler.startCall(GuardedCall.this, headers);
        method.onMessage(new ByteArrayInputStream(descriptor));
      }
      method.onMessage(new ByteArrayInputStream(bytes));
      if (followsSchema) {
        releaseCopies(bytes.length - bodyBytes, bodyBytes);
      }
    }

    /**
     * Keeps the memory of a long upload bounded. Arrow has copied a batch's body to buffers, which
     * are charged separately. It holds the header until the producer has read the batch.
     */
    private void releaseCopies(int headerBytes, int bodyBytes) {
      queuedHeaderBytes.add(headerBytes);
      resources.releaseReceived(
          (long) bodyBytes
              + (queuedHeaderBytes.size() > MAX_QUEUED_MESSAGES ? queuedHeaderBytes.remove() : 0));
    }

    @Override
    public void onHalfClose() {
      if (method == null) {
        abort(Status.INVALID_ARGUMENT.withDescription("The upload has no message."));
      } else if (spool != null && spool.isInMessage()) {
        abort(Status.INVALID_ARGUMENT.withDescription("The upload ends within a message."));
      } else if (!isAborted && !hasDroppedMessage) {
        method.onHalfClose();
      }
    }

    @Override
    public void onReady() {
      if (method != null && !isAborted) {
        method.onReady();
      }
    }

    @Override
    public void onCancel() {
      end(true);
    }

    @Override
    public void onComplete() {
      end(isAborted);
    }

    private void end(boolean isCancelled) {
      try {
        if (method != null && isCancelled) {
          method.onCancel();
        } else if (method != null) {
          method.onComplete();
        }
      } finally {
        if (spool != null) {
          spool.close();
        }
        resources.release();
      }
    }
  }
}
