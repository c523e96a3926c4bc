package io.nyala.storage.sequence;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.format.ByteOutputBuffer;
import java.io.IOException;

/**
 * Reads the values of the key-value records in a split of a sequence file. Keys are skipped,
 * whatever their class is. Not thread-safe.
 */
public final class SequenceValueReader {
  static final String TEXT_CLASS = "org.apache.hadoop.io.Text";
  static final String BYTES_WRITABLE_CLASS = "org.apache.hadoop.io.BytesWritable";

  private final SyncMarkerInput in;
  private final boolean hasTextValues;
  private final ByteOutputBuffer lengthBytes = new ByteOutputBuffer();
  private final ByteOutputBuffer valueBytes = new ByteOutputBuffer();
  private final WritableCursor blockValueLengths = new WritableCursor();
  private final WritableCursor blockValues = new WritableCursor();
  private final WritableCursor value = new WritableCursor();
  private int valuesLeftInBlock;

  /**
   * Creates a reader.
   *
   * @throws NyalaException WRONG_FILE_FORMAT if the values are neither Text nor BytesWritable
   */
  public SequenceValueReader(SyncMarkerInput in, String path) {
    this.in = in;
    String type = in.header().valueClass();
    this.hasTextValues = type.equals(TEXT_CLASS);
    if (!hasTextValues && !type.equals(BYTES_WRITABLE_CLASS)) {
      throw new NyalaException(
          ErrorCode.WRONG_FILE_FORMAT,
          "File "
              + path
              + " cannot be read as a sequence file with text rows: "
              + (in.header().isRcFile()
                  ? "it is an RC file"
                  : "its values have the type "
                      + SyncMarkerInput.printableClassName(type)
                      + " instead of Text or BytesWritable"));
    }
  }

  /**
   * Moves to the next value. Returns false at the end of the split.
   *
   * @throws NyalaException CORRUPT_FILE
   */
  public boolean next() throws IOException {
    try {
      if (!(in.header().isBlockCompressed() ? nextInBlock() : nextRecord())) {
        return false;
      }
      long length = hasTextValues ? value.readVLong() : value.readBigEndian(Integer.BYTES);
      if (length != value.remaining()) {
        throw new DamagedRecordException(
            "the length prefix of a value differs from the value's actual length");
      }
      return true;
    } catch (DamagedRecordException e) {
      throw in.damagedFileError(e);
    }
  }

  /** Returns a cursor whose remaining bytes are the current value. */
  public WritableCursor value() {
    return value;
  }

  private boolean nextRecord() throws IOException {
    if (!in.nextRecord()) {
      return false;
    }
    int length = in.readInt();
    int keyLength = in.readInt();
    in.requireRemaining(length);
    in.skip(keyLength);
    in.readAndDecompress(length - keyLength, valueBytes, Integer.MAX_VALUE);
    value.reset(valueBytes.array(), 0, valueBytes.size());
    return true;
  }

  private boolean nextInBlock() throws IOException {
    while (valuesLeftInBlock == 0) {
      if (blockValueLengths.remaining() > 0 || blockValues.remaining() > 0) {
        throw new DamagedRecordException("the block has more values than it declares");
      }
      if (!in.nextRecord()) {
        return false;
      }
      valuesLeftInBlock = in.readCount();
      in.skip(in.readCount()); // the lengths of the keys
      in.skip(in.readCount()); // the keys
      in.readAndDecompress(in.readCount(), lengthBytes, Integer.MAX_VALUE);
      in.readAndDecompress(in.readCount(), valueBytes, Integer.MAX_VALUE);
      blockValueLengths.reset(lengthBytes.array(), 0, lengthBytes.size());
      blockValues.reset(valueBytes.array(), 0, valueBytes.size());
    }
    valuesLeftInBlock--;
    int start = blockValues.skip(blockValueLengths.readCount());
    value.reset(blockValues.data(), start, blockValues.position());
    return true;
  }
}
