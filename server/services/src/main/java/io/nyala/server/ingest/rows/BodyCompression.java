package io.nyala.server.ingest.rows;

import com.github.luben.zstd.ZstdInputStream;
import io.nyala.storage.format.NativeCodecs;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import org.eclipse.jetty.http.HttpStatus;

/** The Content-Encoding of a posted batch. */
public enum BodyCompression {
  NONE,
  GZIP,
  ZSTD;

  /** Limits the decompressor's memory to a window of 8 MiB, as RFC 9659 does for HTTP. */
  private static final int MAX_ZSTD_WINDOW_LOG = 23;

  /**
   * Reads the header Content-Encoding; empty text if the request has none.
   *
   * @throws BatchRefusal for an unsupported encoding
   */
  public static BodyCompression of(String contentEncoding) {
    String name = contentEncoding.toLowerCase(Locale.ROOT);
    if (name.equals("zstd") && NativeCodecs.hasZstd()) {
      return ZSTD;
    }
    return switch (name) {
      case "gzip", "x-gzip" -> GZIP;
      case "", "identity" -> NONE;
      default ->
          throw new BatchRefusal(
              HttpStatus.UNSUPPORTED_MEDIA_TYPE_415,
              "The Content-Encoding "
                  + BatchRefusal.quote(contentEncoding)
                  + " is not supported. Use gzip"
                  + (NativeCodecs.hasZstd() ? " or zstd" : ""));
    };
  }

  InputStream decompress(InputStream body) throws IOException {
    return switch (this) {
      case NONE -> body;
      case GZIP -> new StrictGzip(body);
      case ZSTD -> new ZstdInputStream(body).setLongMax(MAX_ZSTD_WINDOW_LOG);
    };
  }
}
