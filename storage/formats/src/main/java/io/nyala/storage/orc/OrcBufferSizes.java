package io.nyala.storage.orc;

import org.apache.orc.OrcFile;
import org.apache.orc.OrcUtils;

/**
 * Lowers the table properties by which an ORC writer allocates memory before it has any rows. These
 * properties never change the rows of a file, so an extreme value does not fail the write.
 */
public final class OrcBufferSizes {
  /** The share of one file for its Bloom filters, and also for one chunk of each column. */
  private static final int MAX_BYTES = 16 << 20;

  private static final double MIN_FALSE_POSITIVE_RATE = 1e-9;

  /** The ORC library's default, which is never lowered. */
  private static final int DEFAULT_STRIDE = 10_000;

  /** The ORC library's default, which is never lowered. */
  private static final int DEFAULT_CHUNK_BYTES = 256 << 10;

  private OrcBufferSizes() {}

  /** Changes and returns the options, which must have a schema. */
  public static OrcFile.WriterOptions limit(OrcFile.WriterOptions options) {
    int columnCount = Math.max(1, options.getSchema().getMaximumId());
    options.bufferSize(
        Math.min(options.getBufferSize(), Math.max(DEFAULT_CHUNK_BYTES, MAX_BYTES / columnCount)));
    double rate = options.getBloomFilterFpp();
    String columns = options.getBloomFilterColumns();
    if (columns == null || columns.isEmpty() || !(rate > 0 && rate < 1)) {
      return options; // The library refuses such a rate if it creates a filter.
    }
    options.bloomFilterFpp(Math.max(rate, MIN_FALSE_POSITIVE_RATE));
    if (options.getRowIndexStride() > DEFAULT_STRIDE) {
      double bitsPerRow = -Math.log(options.getBloomFilterFpp()) / Math.pow(Math.log(2), 2);
      double bytesPerRow = 0;
      for (boolean hasFilter : OrcUtils.includeColumns(columns, options.getSchema())) {
        bytesPerRow += hasFilter ? bitsPerRow / Byte.SIZE : 0;
      }
      options.rowIndexStride(
          (int) Math.clamp(MAX_BYTES / bytesPerRow, DEFAULT_STRIDE, options.getRowIndexStride()));
    }
    return options;
  }
}
