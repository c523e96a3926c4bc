package io.nyala.server.web;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.IteratingCallback;

/** Sends a {@link StreamedDownload}. Neither a slow client nor a slow source holds a thread. */
final class DownloadSender extends IteratingCallback {
  private final StreamedDownload download;
  private final Response response;
  private final Callback completion;
  private boolean isLastWritten;

  private DownloadSender(StreamedDownload download, Response response, Callback completion) {
    this.download = download;
    this.response = response;
    this.completion = completion;
  }

  static void send(StreamedDownload download, Response response, Callback completion) {
    HttpFields.Mutable headers = response.getHeaders();
    headers.put(HttpHeader.CONTENT_TYPE, download.mediaType());
    headers.put("Content-Disposition", "attachment; filename=\"" + download.fileName() + "\"");
    // Without chunks, the end of the connection would look like the end of the file.
    headers.put(HttpHeader.TRANSFER_ENCODING, "chunked");
    // The source may pause for long. A write that the client does not take still times out.
    response.getRequest().addIdleTimeoutListener(timeout -> false);
    new DownloadSender(download, response, completion).iterate();
  }

  @Override
  protected Action process() {
    if (isLastWritten) {
      return Action.SUCCEEDED;
    }
    CompletableFuture<?> ready = download.whenReady();
    if (ready.isDone()) {
      Optional<ByteBuffer> chunk = download.nextChunk();
      isLastWritten = chunk.isEmpty();
      response.write(isLastWritten, chunk.orElse(BufferUtil.EMPTY_BUFFER), this);
    } else {
      var unused =
          ready.whenCompleteAsync(
              (value, failure) -> succeeded(), response.getRequest().getContext());
    }
    return Action.SCHEDULED;
  }

  @Override
  protected void onCompleteSuccess() {
    download.onEnd(Optional.empty());
    completion.succeeded();
  }

  @Override
  protected void onCompleteFailure(Throwable failure) {
    download.onEnd(Optional.of(failure));
    // The cause may quote data, so Jetty, which logs failures, does not get it.
    completion.failed(new EofException("The download has failed"));
  }
}
