package io.nyala.storage.sequence;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import io.airlift.compress.Decompressor;
import io.airlift.compress.lz4.Lz4Decompressor;
import io.airlift.compress.lzo.LzoDecompressor;
import io.airlift.compress.snappy.SnappyDecompressor;
import io.nyala.storage.format.ByteOutputBuffer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.DataFormatException;
import java.util.zip.GZIPInputStream;
import java.util.zip.Inflater;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorInputStream;

/**
 * Decompresses the records and blocks of sequence files and RC files. The target buffer grows with
 * the actual output, so a damaged length cannot cause a large allocation. Not thread-safe.
 */
final class RecordDecompressor implements AutoCloseable {
  /** Upper bound for the factor by which Snappy, LZ4 and LZO can shrink data. */
  private static final int MAX_COMPRESSION_RATIO = 300;

  private static final int GROWTH_STEP_BYTES = 4 << 10;

  private final HadoopCodec codec;
  private final Inflater inflater = new Inflater();
  private final WritableCursor blockCursor = new WritableCursor();
  private final Decompressor chunkDecompressor;

  RecordDecompressor(HadoopCodec codec) {
    this.codec = codec;
    this.chunkDecompressor =
        switch (codec) {
          case LZ4 -> new Lz4Decompressor();
          case LZO -> new LzoDecompressor();
          default -> new SnappyDecompressor();
        };
  }

  /**
   * Decompresses {@code source} into {@code target}, replacing the previous content of {@code
   * target}.
   *
   * @throws DamagedRecordException for damaged data, and if the result exceeds {@code limit} bytes
   */
  void decompress(ByteOutputBuffer source, ByteOutputBuffer target, int limit) {
    target.reset();
    if (source.size() == 0) {
      return;
    }
    try {
      switch (codec) {
        case ZLIB -> inflate(source, target, limit);
        case SNAPPY, LZ4, LZO -> decompressBlocks(source, target, limit);
        case GZIP -> copy(new GZIPInputStream(stream(source)), target, limit);
        case BZIP2 -> copy(new BZip2CompressorInputStream(stream(source)), target, limit);
        case ZSTD -> copy(new ZstdInputStreamNoFinalizer(stream(source)), target, limit);
      }
    } catch (DamagedRecordException e) {
      throw e;
    } catch (IOException | DataFormatException | RuntimeException e) {
      throw new DamagedRecordException("the " + codec + " data cannot be decompressed", e);
    }
  }

  private static InputStream stream(ByteOutputBuffer source) {
    return new ByteArrayInputStream(source.array(), 0, source.size());
  }

  private static void copy(InputStream in, ByteOutputBuffer target, int limit) throws IOException {
    try (in) {
      for (int read = 0; read >= 0; ) {
        target.advance(read);
        requireWithinLimit(target.size(), limit);
        byte[] bytes = target.reserve(GROWTH_STEP_BYTES);
        read = in.read(bytes, target.size(), bytes.length - target.size());
      }
    }
  }

  private void inflate(ByteOutputBuffer source, ByteOutputBuffer target, int limit)
      throws DataFormatException {
    inflater.reset();
    inflater.setInput(source.array(), 0, source.size());
    while (!inflater.finished()) {
      byte[] bytes = target.reserve(GROWTH_STEP_BYTES);
      int read = inflater.inflate(bytes, target.size(), bytes.length - target.size());
      if (read == 0 && !inflater.finished()) {
        throw new DataFormatException("the data is incomplete");
      }
      target.advance(read);
      requireWithinLimit(target.size(), limit);
    }
  }

  /**
   * Decompresses the blocks of Hadoop's {@code BlockCompressorStream}. Each block consists of its
   * decompressed length and one or more chunks. Each chunk begins with its compressed length.
   */
  private void decompressBlocks(ByteOutputBuffer source, ByteOutputBuffer target, int limit) {
    blockCursor.reset(source.array(), 0, source.size());
    while (blockCursor.remaining() > 0) {
      long size = blockCursor.readBigEndian(Integer.BYTES);
      if (size < 0 || size > (long) MAX_COMPRESSION_RATIO * blockCursor.remaining()) {
        throw new DamagedRecordException("a compressed block has an impossible length");
      }
      requireWithinLimit(target.size() + size, limit);
      int end = target.size() + (int) size;
      byte[] bytes = target.reserve((int) size);
      while (target.size() < end) {
        int length = (int) blockCursor.readBigEndian(Integer.BYTES);
        int start = blockCursor.skip(length);
        target.advance(
            chunkDecompressor.decompress(
                source.array(), start, length, bytes, target.size(), end - target.size()));
      }
    }
  }

  private static void requireWithinLimit(long size, int limit) {
    if (size > limit) {
      throw new DamagedRecordException(
          "the decompressed data exceeds the limit of " + limit + " bytes");
    }
  }

  @Override
  public void close() {
    inflater.end();
  }
}
