package io.nyala.engine.page;

import io.airlift.compress.MalformedInputException;
import io.airlift.compress.lz4.Lz4Compressor;
import io.airlift.compress.lz4.Lz4Decompressor;
import io.nyala.spi.wire.WireReader;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Compresses pages (batches serialized by {@link PageCodec}) with LZ4. A compressed page consists
 * of a marker byte, the uncompressed length, and the LZ4 block. An uncompressed page never starts
 * with the marker byte.
 */
public final class PageCompressor {
  private static final byte LZ4_MARKER = 'L';
  private static final int HEADER_BYTES = 1 + Integer.BYTES;

  /**
   * Largest compression ratio that LZ4 can achieve. A page is corrupt if the uncompressed length in
   * its header implies a higher ratio.
   */
  private static final long MAX_COMPRESSION_RATIO = 255;

  private PageCompressor() {}

  /**
   * Compresses a page. Returns the page itself if compression saves less than an eighth of its
   * size.
   */
  public static byte[] compress(byte[] page) {
    Lz4Compressor compressor = new Lz4Compressor();
    byte[] block = new byte[HEADER_BYTES + compressor.maxCompressedLength(page.length)];
    ByteBuffer.wrap(block).put(LZ4_MARKER).putInt(page.length);
    int length =
        HEADER_BYTES
            + compressor.compress(
                page, 0, page.length, block, HEADER_BYTES, block.length - HEADER_BYTES);
    return length < page.length - page.length / 8 ? Arrays.copyOf(block, length) : page;
  }

  /** Decompresses a page. A page that is not compressed is returned unchanged. */
  static ByteBuffer decompress(byte[] bytes) {
    if (bytes.length < HEADER_BYTES || bytes[0] != LZ4_MARKER) {
      return ByteBuffer.wrap(bytes);
    }
    int length = ByteBuffer.wrap(bytes).getInt(1);
    if (length < 0 || length > MAX_COMPRESSION_RATIO * bytes.length) {
      throw WireReader.malformedMessageError(
          "a compressed page of "
              + bytes.length
              + " bytes declares an impossible uncompressed size of "
              + length
              + " bytes");
    }
    byte[] page = new byte[length];
    try {
      int found =
          new Lz4Decompressor()
              .decompress(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES, page, 0, page.length);
      return ByteBuffer.wrap(page, 0, found);
    } catch (MalformedInputException | IndexOutOfBoundsException e) {
      throw WireReader.malformedMessageError("a compressed page is not valid LZ4 data");
    }
  }
}
