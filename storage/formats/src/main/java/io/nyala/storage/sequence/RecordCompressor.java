package io.nyala.storage.sequence;

import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import io.airlift.compress.Compressor;
import io.airlift.compress.lz4.Lz4Compressor;
import io.airlift.compress.lzo.LzoCompressor;
import io.airlift.compress.snappy.SnappyCompressor;
import io.nyala.storage.format.ByteOutputBuffer;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorOutputStream;

/**
 * Compresses the records and blocks of sequence files and RC files so that Hadoop's codecs can read
 * them. Not thread-safe.
 */
final class RecordCompressor implements AutoCloseable {
  /**
   * Uncompressed block size for Snappy, LZ4 and LZO. A block must fit in the 64 KB buffer of
   * Hadoop's LZO codec.
   */
  private static final int BLOCK_BYTES = 48 << 10;

  private final HadoopCodec codec;
  private final Deflater deflater = new Deflater();
  private final Compressor chunkCompressor;

  RecordCompressor(HadoopCodec codec) {
    this.codec = codec;
    this.chunkCompressor =
        switch (codec) {
          case LZ4 -> new Lz4Compressor();
          case LZO -> new LzoCompressor();
          default -> new SnappyCompressor();
        };
  }

  /** Appends the compressed source to the target. */
  void compress(ByteOutputBuffer source, ByteOutputBuffer target) throws IOException {
    switch (codec) {
      case ZLIB -> deflate(source, target);
      case SNAPPY, LZ4, LZO -> compressBlocks(source, target);
      case GZIP -> copy(source, new GZIPOutputStream(target));
      case BZIP2 ->
          copy(
              source,
              new BZip2CompressorOutputStream(
                  target, BZip2CompressorOutputStream.chooseBlockSize(source.size() + 1L)));
      case ZSTD -> copy(source, new ZstdOutputStreamNoFinalizer(target));
    }
  }

  private static void copy(ByteOutputBuffer source, OutputStream out) throws IOException {
    try (out) {
      out.write(source.array(), 0, source.size());
    }
  }

  private void deflate(ByteOutputBuffer source, ByteOutputBuffer target) {
    deflater.reset();
    deflater.setInput(source.array(), 0, source.size());
    deflater.finish();
    while (!deflater.finished()) {
      byte[] bytes = target.reserve(BLOCK_BYTES);
      target.advance(deflater.deflate(bytes, target.size(), bytes.length - target.size()));
    }
  }

  private void compressBlocks(ByteOutputBuffer source, ByteOutputBuffer target) {
    if (source.size() == 0) {
      target.writeBigEndian(0, Integer.BYTES);
    }
    for (int start = 0; start < source.size(); start += BLOCK_BYTES) {
      int size = Math.min(BLOCK_BYTES, source.size() - start);
      target.writeBigEndian(size, Integer.BYTES);
      target.writeBigEndian(0, Integer.BYTES);
      int maxLength = chunkCompressor.maxCompressedLength(size);
      byte[] bytes = target.reserve(maxLength);
      int length =
          chunkCompressor.compress(source.array(), start, size, bytes, target.size(), maxLength);
      target.setInt(target.size() - Integer.BYTES, length);
      target.advance(length);
    }
  }

  @Override
  public void close() {
    deflater.end();
  }
}
