package io.nyala.server.upload;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.config.UploadConfig;
import io.nyala.storage.load.UploadDirectory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Passes the files that a client uploads for one LOAD DATA LOCAL statement to that statement. The
 * threads of the client's calls {@linkplain #offer offer} chunks, and the statement's thread
 * {@linkplain #receive receives} them. A chunk is accepted only while the statement is waiting for
 * a chunk. The server therefore stores no bytes before the statement is authorized, and an upload
 * holds at most one chunk in memory. Thread-safe.
 */
public final class StatementUpload {
  @GuardedBy("this")
  private boolean isWaitingForChunk;

  @GuardedBy("this")
  private @Nullable UploadChunk acceptedChunk;

  @GuardedBy("this")
  private long nextChunkNumber;

  @GuardedBy("this")
  private boolean closed;

  private volatile @Nullable UploadDirectory completedDirectory;

  /** The result of {@link #offer}. */
  public enum OfferResult {
    /** The statement has accepted the chunk, in this call or in an earlier call. */
    ACCEPTED,
    /** The statement is not ready for a chunk yet. The client must send the chunk again. */
    BUSY,
    /** The statement takes no more chunks. */
    CLOSED
  }

  /**
   * Hands a chunk to the statement.
   *
   * @throws NyalaException PROTOCOL_ERROR if an earlier chunk is missing
   */
  public synchronized OfferResult offer(UploadChunk chunk, Duration timeout)
      throws InterruptedException {
    if (chunk.number() > nextChunkNumber) {
      throw new NyalaException(
          ErrorCode.PROTOCOL_ERROR,
          "The client sent chunk "
              + chunk.number()
              + " of an upload before chunk "
              + nextChunkNumber);
    }
    long deadline = System.nanoTime() + timeout.toNanos();
    while (chunk.number() == nextChunkNumber && !closed && !isWaitingForChunk) {
      if (!waitUntil(deadline)) {
        return OfferResult.BUSY;
      }
    }
    if (chunk.number() < nextChunkNumber) {
      return OfferResult.ACCEPTED;
    }
    if (closed) {
      return OfferResult.CLOSED;
    }
    acceptedChunk = chunk;
    isWaitingForChunk = false;
    nextChunkNumber++;
    notifyAll();
    return OfferResult.ACCEPTED;
  }

  /**
   * Writes the client's files to a directory, and returns when the last one is complete.
   *
   * @throws NyalaException TIMED_OUT if the client sends nothing for {@code idleTimeout}; also any
   *     error from writing to the directory, or the reason of a cancellation
   */
  public void receive(
      UploadDirectory directory, Duration idleTimeout, CancellationToken cancellation) {
    CancellationToken.Registration registration = cancellation.onCancel(this::close);
    try {
      for (UploadChunk chunk = awaitNextChunk(idleTimeout, cancellation);
          chunk.kind() != UploadChunk.Kind.END;
          chunk = awaitNextChunk(idleTimeout, cancellation)) {
        if (chunk.kind() == UploadChunk.Kind.FILE) {
          directory.beginFile(chunk.fileName());
        }
        directory.write(chunk.bytes(), 0, chunk.bytes().length);
      }
      directory.endFile();
      completedDirectory = directory;
    } catch (InterruptedException e) {
      throw NyalaException.interrupted("The upload was interrupted", e);
    } finally {
      registration.close();
      close();
    }
  }

  private synchronized UploadChunk awaitNextChunk(
      Duration idleTimeout, CancellationToken cancellation) throws InterruptedException {
    isWaitingForChunk = true;
    notifyAll();
    long deadline = System.nanoTime() + idleTimeout.toNanos();
    while (acceptedChunk == null) {
      cancellation.check();
      if (closed || !waitUntil(deadline)) {
        isWaitingForChunk = false;
        throw new NyalaException(
            ErrorCode.TIMED_OUT,
            "The client sent no bytes for %s ms (%s), so nothing was loaded. Run the statement again"
                .formatted(idleTimeout.toMillis(), UploadConfig.IDLE_TIMEOUT.name()));
      }
    }
    UploadChunk chunk = acceptedChunk;
    acceptedChunk = null;
    return chunk;
  }

  /** Waits for a change of state. Returns false without waiting if the deadline has passed. */
  @GuardedBy("this")
  private boolean waitUntil(long deadlineNanos) throws InterruptedException {
    long remainingNanos = deadlineNanos - System.nanoTime();
    TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
    return remainingNanos > 0;
  }

  /**
   * Returns the directory with the client's files, or empty until {@link #receive} has succeeded.
   */
  public Optional<UploadDirectory> receivedDirectory() {
    return Optional.ofNullable(completedDirectory);
  }

  /** Refuses further chunks. Idempotent. */
  public synchronized void close() {
    closed = true;
    notifyAll();
  }
}
