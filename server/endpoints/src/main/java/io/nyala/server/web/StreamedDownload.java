package io.nyala.server.web;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * An HTTP response that the browser saves as a file, and whose content is produced while it is
 * sent. The methods are called one at a time, but on changing threads.
 */
public interface StreamedDownload {
  /** Returns a name of ASCII letters, digits and {@code ._+-}, which need no escaping. */
  String fileName();

  String mediaType();

  /**
   * Returns a completed future if {@link #nextChunk} would not wait. Otherwise the caller must ask
   * again when the future completes.
   */
  CompletableFuture<?> whenReady();

  /**
   * Returns further bytes, which stay valid until the next call; empty at the end of the file. An
   * exception breaks the connection, so that the browser reports a failed download.
   */
  Optional<ByteBuffer> nextChunk();

  /** Is called once, when the whole file was sent or when sending has failed. */
  void onEnd(Optional<Throwable> failure);
}
