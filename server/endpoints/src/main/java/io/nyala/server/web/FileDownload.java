package io.nyala.server.web;

import java.nio.ByteBuffer;

/**
 * An HTTP response that the browser saves as a file.
 *
 * @param fileName may contain only ASCII letters, digits and {@code ._+-}, which need no escaping
 *     in a header
 * @param content is not changed by sending, so requests can share it
 */
public record FileDownload(String fileName, String mediaType, ByteBuffer content) {
  public FileDownload {
    if (!fileName.matches("[A-Za-z0-9._+-]+")) {
      throw new IllegalArgumentException("'" + fileName + "' is not a valid name for a download");
    }
  }
}
