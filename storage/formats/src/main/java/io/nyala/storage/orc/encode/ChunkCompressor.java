package io.nyala.storage.orc.encode;

import io.nyala.spi.cost.CostMeter;
import io.nyala.storage.format.ByteOutputBuffer;
import io.nyala.storage.format.NativeCodecs;
import io.nyala.storage.format.ZstdChunkCompressor;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.orc.CompressionKind;
import org.apache.orc.OrcFile;
import org.apache.orc.impl.OutStream;
import org.apache.orc.impl.writer.StreamOptions;
import org.jspecify.annotations.Nullable;

/** Compresses the chunks of all streams of a file, with one scratch buffer. Not thread-safe. */
public final class ChunkCompressor {
  /** A chunk is stored compressed only if that saves at least one fifth of its size. */
  private static final int MIN_SAVED_FRACTION_DENOMINATOR = 5;

  /** The header of a compressed frame leaves no gain for a shorter chunk. */
  private static final int MIN_COMPRESSED_BYTES = 16;

  /** Null if the library's codec compresses. */
  private final @Nullable ZstdChunkCompressor zstd;

  private final ByteOutputBuffer scratch = new ByteOutputBuffer();

  ChunkCompressor(OrcFile.WriterOptions options) {
    OrcFile.ZstdCompressOptions tuning = options.getZstdCompressOptions();
    this.zstd =
        options.getCompress() == CompressionKind.ZSTD
                && tuning.getCompressionZstdWindowLog() == 0
                && tuning.getCompressionZstdStrategy() == 0
                && NativeCodecs.hasZstd()
            ? new ZstdChunkCompressor(tuning.getCompressionZstdLevel())
            : null;
  }

  /** Returns whether the saved bytes repay the time that each read takes to decompress a chunk. */
  public static boolean savesEnough(long size, long compressedSize) {
    return compressedSize * MIN_SAVED_FRACTION_DENOMINATOR
        <= size * (MIN_SAVED_FRACTION_DENOMINATOR - 1);
  }

  /** Returns a new buffer with the header and the stored form of the first {@code size} bytes. */
  ByteBuffer encode(byte[] bytes, int size, StreamOptions options) throws IOException {
    scratch.reset();
    boolean isCompressed =
        size >= MIN_COMPRESSED_BYTES
            && tryCompress(bytes, size, options)
            && savesEnough(size, scratch.size());
    int length = isCompressed ? scratch.size() : size;
    int header = length << 1 | (isCompressed ? 0 : 1);
    return ByteBuffer.allocate(OutStream.HEADER_SIZE + length)
        .put((byte) header)
        .put((byte) (header >> 8))
        .put((byte) (header >> 16))
        .put(isCompressed ? scratch.array() : bytes, 0, length)
        .flip();
  }

  private boolean tryCompress(byte[] bytes, int size, StreamOptions options) throws IOException {
    CostMeter.giveWay();
    if (zstd != null) {
      zstd.compress(bytes, 0, size, scratch);
      return true;
    }
    // A codec gives up when its output is as long as its input, so nothing overflows.
    ByteBuffer out = ByteBuffer.wrap(scratch.reserve(2 * size));
    ByteBuffer overflow = ByteBuffer.allocate(0);
    boolean isSmaller =
        options
            .getCodec()
            .compress(ByteBuffer.wrap(bytes, 0, size), out, overflow, options.getCodecOptions());
    scratch.advance(out.position());
    return isSmaller;
  }

  /** Frees the native memory and the scratch buffer until the next chunk. */
  void release() {
    scratch.release();
    if (zstd != null) {
      zstd.release();
    }
  }
}
