package io.nyala.storage.avro;

import java.io.IOException;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.file.DataFileConstants;
import org.apache.avro.file.DataFileReader;
import org.apache.avro.file.SeekableInput;
import org.apache.avro.io.DatumReader;

/**
 * Reads the blocks of an Avro file. The Avro library treats an empty or truncated block as the end
 * of the file, which would silently lose rows. This class skips empty blocks and reports truncated
 * ones.
 */
final class AvroBlockReader extends DataFileReader<Object> {
  /** Size of the smallest block: the number of rows, the number of bytes, and the sync marker. */
  private static final int MIN_BLOCK_BYTES = 2 + DataFileConstants.SYNC_SIZE;

  private final long fileLength;

  AvroBlockReader(SeekableInput input, DatumReader<Object> rows) throws IOException {
    super(input, rows);
    this.fileLength = input.length();
  }

  /**
   * Returns whether the file has another row.
   *
   * @throws AvroRuntimeException if the file is damaged or ends within a block
   */
  @Override
  public boolean hasNext() {
    while (!super.hasNext()) {
      long start = previousSync();
      if (start >= fileLength) {
        return false;
      }
      boolean isEmptyBlock = getBlockCount() == 0 && fileLength - start >= MIN_BLOCK_BYTES;
      if (!isEmptyBlock) {
        throw new AvroRuntimeException("the file ends within the block at offset " + start);
      }
      try {
        blockFinished(); // Moves previousSync() past the empty block.
      } catch (IOException e) {
        throw new AvroRuntimeException(e);
      }
    }
    return true;
  }
}
