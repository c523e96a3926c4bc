package io.nyala.storage.source;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.format.ByteOutputBuffer;
import io.nyala.storage.format.ZstdChunkCompressor;
import io.nyala.storage.format.ZstdDecompression;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Compresses the lines that a split contains, and keeps the result as text. */
public final class CompressedLines {
  /** The SerDe property that marks a split's lines as compressed, and has their size in bytes. */
  private static final String SIZE_PROPERTY = "nyala.inline.compressed";

  /** Any table can have these SerDe properties, so the size of the lines is not trusted. */
  private static final int MAX_BYTES = 16 << 20;

  private CompressedLines() {}

  /** Returns the SerDe properties that hold the lines. */
  public static Map<String, String> toProperties(String lines) {
    byte[] bytes = lines.getBytes(StandardCharsets.UTF_8);
    ByteOutputBuffer out = new ByteOutputBuffer();
    ZstdChunkCompressor compressor = new ZstdChunkCompressor(ZstdChunkCompressor.DEFAULT_LEVEL);
    try {
      compressor.compress(bytes, 0, bytes.length, out);
    } finally {
      compressor.release();
    }
    return Map.of(
        HdfsBatchSourceFactory.INLINE_LINES_PROPERTY,
        Base64.getEncoder().encodeToString(Arrays.copyOf(out.array(), out.size())),
        SIZE_PROPERTY,
        Integer.toString(bytes.length));
  }

  /** Returns the lines of a split; null if it has none. */
  static @Nullable String linesOf(Map<String, String> serdeProperties) {
    String text = serdeProperties.get(HdfsBatchSourceFactory.INLINE_LINES_PROPERTY);
    String size = serdeProperties.get(SIZE_PROPERTY);
    if (text == null || size == null) {
      return text;
    }
    try {
      byte[] packed = Base64.getDecoder().decode(text);
      byte[] bytes = new byte[Math.min(Integer.parseInt(size), MAX_BYTES)];
      int length = ZstdDecompression.decompress(packed, 0, packed.length, bytes, 0, bytes.length);
      return new String(bytes, 0, length, StandardCharsets.UTF_8);
    } catch (RuntimeException e) {
      throw new NyalaException(
          ErrorCode.CORRUPT_FILE, "Cannot decompress the rows that a split contains", e);
    }
  }
}
