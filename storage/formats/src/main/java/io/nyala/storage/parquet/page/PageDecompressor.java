package io.nyala.storage.parquet.page;

/**
 * Decompresses a data page or a dictionary page. An implementation that has state must be used by
 * one thread at a time.
 */
@FunctionalInterface
public interface PageDecompressor {
  /**
   * Decompresses {@code length} bytes, starting at {@code sourceOffset}, into {@code target}.
   *
   * @param uncompressedSize expected size of the result in bytes; {@code target} must have room for
   *     that many bytes at {@code targetOffset}
   * @throws CorruptPageException if the bytes are damaged or the result has another size
   */
  void decompress(
      byte[] bytes,
      int sourceOffset,
      int length,
      byte[] target,
      int targetOffset,
      int uncompressedSize);
}
