package io.nyala.storage.sequence;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.format.ByteOutputBuffer;
import io.nyala.storage.format.OutputCompression;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.fs.FSDataOutputStream;

/**
 * Writes the records of a sequence file as Hive does. Each key is an empty BytesWritable, and each
 * value is a Text that holds one row. Not thread-safe.
 */
public final class SequenceRecordWriter {
  /** Size of an empty key, which consists only of its length field. */
  private static final int EMPTY_KEY_BYTES = Integer.BYTES;

  /** Approximate distance in bytes between two sync markers in a file without block compression. */
  private static final int SYNC_INTERVAL_BYTES = 64 << 10;

  /**
   * Target size of the values in a block, in bytes. It equals the default of Hadoop's {@code
   * io.seqfile.compress.blocksize}.
   */
  private static final int BLOCK_BYTES = 1_000_000;

  private final SyncMarkerOutput out;
  private final boolean isBlockCompressed;
  private final ByteOutputBuffer valueLengths = new ByteOutputBuffer();
  private final ByteOutputBuffer values = new ByteOutputBuffer();
  private final ByteOutputBuffer keys = new ByteOutputBuffer();
  private final ByteOutputBuffer compressedSection = new ByteOutputBuffer();
  private int recordsInBlock;
  private long bytesSinceMarker;

  /** Creates a writer. The caller closes the file. */
  public SequenceRecordWriter(FSDataOutputStream file, SequenceOrRcHeader header) {
    this.out = new SyncMarkerOutput(file, header);
    this.isBlockCompressed = header.isBlockCompressed();
  }

  /**
   * Returns the header for a table's new files. If the properties name a codec, the files use block
   * compression by default. With the compression type RECORD, each record is compressed separately
   * instead.
   *
   * @throws NyalaException NOT_SUPPORTED for an unknown codec or type of compression
   */
  public static SequenceOrRcHeader createHeader(Map<String, String> properties) {
    String configuredType =
        properties.getOrDefault(OutputCompression.SEQUENCE_FILE_COMPRESSION_TYPE, "BLOCK");
    String type = configuredType.trim().toUpperCase(Locale.ROOT);
    if (!List.of("BLOCK", "RECORD", "NONE").contains(type)) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Sequence files cannot be written with "
              + OutputCompression.SEQUENCE_FILE_COMPRESSION_TYPE
              + "='"
              + configuredType
              + "'; use BLOCK, RECORD or NONE");
    }
    Optional<HadoopCodec> codec =
        type.equals("NONE") ? Optional.empty() : HadoopCodec.forWriting(properties);
    boolean blocks = codec.isPresent() && type.equals("BLOCK");
    return new SequenceOrRcHeader(
        SequenceValueReader.BYTES_WRITABLE_CLASS,
        SequenceValueReader.TEXT_CLASS,
        codec,
        blocks,
        Map.of());
  }

  public void append(ByteOutputBuffer row) throws IOException {
    int start = values.size();
    values.writeVLong(row.size());
    values.write(row);
    if (!isBlockCompressed) {
      writeRecord();
      return;
    }
    valueLengths.writeVLong(values.size() - start);
    recordsInBlock++;
    if (values.size() >= BLOCK_BYTES) {
      writeBlock();
    }
  }

  private void writeRecord() throws IOException {
    if (bytesSinceMarker >= SYNC_INTERVAL_BYTES) {
      out.flush();
      out.writeMarker();
      bytesSinceMarker = 0;
    }
    ByteOutputBuffer pending = out.pendingBytes();
    int start = pending.size();
    pending.writeBigEndian(0, Integer.BYTES);
    pending.writeBigEndian(EMPTY_KEY_BYTES, Integer.BYTES);
    pending.writeBigEndian(0, EMPTY_KEY_BYTES);
    out.appendCompressed(values, pending);
    pending.setInt(start, pending.size() - start - 2 * Integer.BYTES);
    bytesSinceMarker += pending.size() - start;
    values.reset();
  }

  private void writeBlock() throws IOException {
    out.writeMarker();
    out.pendingBytes().writeVLong(recordsInBlock);
    for (int i = 0; i < recordsInBlock; i++) {
      keys.writeVLong(EMPTY_KEY_BYTES);
    }
    writeCompressedSection(keys);
    for (int i = 0; i < recordsInBlock; i++) {
      keys.writeBigEndian(0, EMPTY_KEY_BYTES);
    }
    writeCompressedSection(keys);
    writeCompressedSection(valueLengths);
    writeCompressedSection(values);
    recordsInBlock = 0;
    out.flush();
  }

  private void writeCompressedSection(ByteOutputBuffer part) throws IOException {
    compressedSection.reset();
    out.appendCompressed(part, compressedSection);
    out.pendingBytes().writeVLong(compressedSection.size());
    out.pendingBytes().write(compressedSection);
    part.reset();
  }

  /** Writes all buffered records to the file and frees the buffers. */
  public void flush() throws IOException {
    if (recordsInBlock > 0) {
      writeBlock();
    }
    out.flush();
    List.of(valueLengths, values, keys, compressedSection, out.pendingBytes())
        .forEach(ByteOutputBuffer::release);
  }

  /** Returns the heap bytes of the buffers. */
  public long bufferBytes() {
    return (long) valueLengths.array().length
        + values.array().length
        + keys.array().length
        + compressedSection.array().length
        + out.pendingBytes().array().length;
  }

  /** Frees the native memory of the codec. Nothing can be written afterwards. */
  public void releaseCodec() {
    out.releaseCodec();
  }
}
