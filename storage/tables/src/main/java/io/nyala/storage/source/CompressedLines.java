package io.nyala.storage.source;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/** Compresses the lines that a split contains, and keeps the result as text. */
public final class CompressedLines {
  /** The SerDe property that marks a split's lines as compressed. */
  public static final String MARK_PROPERTY = "nyala.inline.compressed";

  /** Any table can have these SerDe properties, so the size of the lines is not trusted. */
  private static final int MAX_BYTES = 16 << 20;

  private CompressedLines() {}

  public static String compress(String lines) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (var out = new DeflaterOutputStream(bytes)) {
      out.write(lines.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  /** Returns the lines of a split; null if it has none. */
  static @Nullable String linesOf(Map<String, String> serdeProperties) {
    String text = serdeProperties.get(HdfsBatchSourceFactory.INLINE_LINES_PROPERTY);
    if (text == null || !serdeProperties.containsKey(MARK_PROPERTY)) {
      return text;
    }
    try (var in =
        new InflaterInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(text)))) {
      byte[] bytes = in.readNBytes(MAX_BYTES);
      if (in.read() >= 0) {
        throw new IOException("The lines have more than " + MAX_BYTES + " bytes");
      }
      return new String(bytes, StandardCharsets.UTF_8);
    } catch (IOException | IllegalArgumentException e) {
      throw new NyalaException(
          ErrorCode.CORRUPT_FILE, "Cannot decompress the rows that a split contains", e);
    }
  }
}
