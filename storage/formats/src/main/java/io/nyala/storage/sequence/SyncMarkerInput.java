package io.nyala.storage.sequence;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.Split;
import io.nyala.storage.format.ByteOutputBuffer;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.fs.FSDataInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a split of a sequence file or RC file. These files consist of a header and records, with
 * occasional sync markers between the records. The records between two markers belong to the split
 * in which the first of the two markers begins. The first split also gets the records between the
 * header and the first marker.
 *
 * <p>Every length is checked against the rest of the file before anything is allocated. The read
 * methods throw {@link DamagedRecordException} for damaged data. Not thread-safe.
 */
public final class SyncMarkerInput implements Closeable {
  /**
   * Length of a sync marker: four bytes 0xff, then 16 random bytes that are also stored in the
   * header.
   */
  static final int MARKER_BYTES = 20;

  private static final int BUFFER_BYTES = 64 << 10;
  private static final int MAX_HEADER_BYTES = 16 << 20;

  private final FSDataInputStream file;
  private final Split split;
  private final int maxRecordBytes;
  private final byte[] marker = new byte[MARKER_BYTES];
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private final WritableCursor numberDecoder = new WritableCursor();
  private final ByteOutputBuffer compressedBytes = new ByteOutputBuffer();
  private final SequenceOrRcHeader header;
  private final @Nullable RecordDecompressor decompressor;

  /** Offset in the file of the first byte of the buffer. */
  private long bufferOffset;

  private int bufferPosition;
  private int bufferedBytes;
  private long recordOffset;
  private long bytesRead;
  private boolean splitEnded;

  /**
   * Reads the header and moves to the first record of the split. If this constructor throws, the
   * caller must close the file.
   *
   * @param maxLineBytes the configured size limit for a line of text. The limit for a record, block
   *     or column is four times this value, but at most 512 MiB
   * @throws NyalaException CORRUPT_FILE, or NOT_SUPPORTED for an unknown codec
   */
  public SyncMarkerInput(FSDataInputStream file, Split split, int maxLineBytes) throws IOException {
    this.file = file;
    this.split = split;
    this.maxRecordBytes = (int) Math.min(512 << 20, 4L * maxLineBytes);
    try {
      this.header = readHeader();
      Arrays.fill(marker, (byte) -1);
      System.arraycopy(buffer, consume(MARKER_BYTES - 4), marker, 4, MARKER_BYTES - 4);
      if (split.start() > 0) {
        skip(Math.max(0, split.start() - fileOffset()));
        skipToNextMarker();
      }
    } catch (DamagedRecordException e) {
      throw damagedFileError(e);
    }
    this.decompressor = header.codec().map(RecordDecompressor::new).orElse(null);
  }

  public SequenceOrRcHeader header() {
    return header;
  }

  private SequenceOrRcHeader readHeader() throws IOException {
    String magic = new String(buffer, consume(3), 3, StandardCharsets.ISO_8859_1);
    byte version = buffer[consume(1)];
    if (magic.equals("RCF") && version == 1) {
      boolean compressed = buffer[consume(1)] != 0;
      return SequenceOrRcHeader.ofRcFile(
          compressed ? readCodec() : Optional.empty(), readMetadata());
    }
    if (!magic.equals("SEQ") || version < 4 || version > 6) {
      throw new DamagedRecordException("the file is neither a sequence file nor an RC file");
    }
    String keyClass = readText();
    String valueClass = readText();
    boolean compressed = buffer[consume(1)] != 0;
    boolean blocks = buffer[consume(1)] != 0;
    Optional<HadoopCodec> codec = Optional.empty();
    if (compressed) {
      codec = version > 4 ? readCodec() : Optional.of(HadoopCodec.ZLIB);
    }
    return new SequenceOrRcHeader(
        keyClass, valueClass, codec, blocks, version > 5 ? readMetadata() : Map.of());
  }

  private Optional<HadoopCodec> readCodec() throws IOException {
    String name = readText();
    Optional<HadoopCodec> codec = HadoopCodec.forClassName(name);
    if (codec.isEmpty()) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "File "
              + split.path()
              + " is compressed with "
              + printableClassName(name)
              + ", which is not supported; the supported codecs are: "
              + HadoopCodec.joinedClassNames());
    }
    return codec;
  }

  /**
   * Returns a class name that is safe to print in a message. A damaged header may contain row data
   * instead of a class name.
   */
  static String printableClassName(String className) {
    return className.matches("[\\w.$]{1,200}") ? className : "an invalid class name";
  }

  private Map<String, String> readMetadata() throws IOException {
    Map<String, String> metadata = new HashMap<>();
    for (int count = readInt(); count > 0; count--) {
      metadata.put(readText(), readText());
    }
    return metadata;
  }

  private String readText() throws IOException {
    int length = readCount();
    if (fileOffset() + length > MAX_HEADER_BYTES) {
      throw new DamagedRecordException("the header is too long");
    }
    read(length, compressedBytes);
    return new String(compressedBytes.array(), 0, length, StandardCharsets.UTF_8);
  }

  private void skipToNextMarker() throws IOException {
    while (fileOffset() < split.start() + split.length() && remainingFileBytes() >= MARKER_BYTES) {
      int start = consume(MARKER_BYTES);
      bufferPosition = start;
      if (buffer[start] == -1 && isMarker(start)) {
        return;
      }
      bufferPosition++;
    }
    splitEnded = true;
  }

  private boolean isMarker(int start) {
    return Arrays.equals(buffer, start, start + MARKER_BYTES, marker, 0, MARKER_BYTES);
  }

  /**
   * Moves to the next record, skipping any sync markers before it. Returns false at the end of the
   * split.
   */
  public boolean nextRecord() throws IOException {
    boolean afterMarker = false;
    while (!splitEnded && remainingFileBytes() > 0) {
      recordOffset = fileOffset();
      boolean isMarkerStart = readInt() == -1;
      bufferPosition -= Integer.BYTES;
      if (!isMarkerStart && (afterMarker || !header.isBlockCompressed())) {
        return true;
      }
      if (!isMarker(consume(MARKER_BYTES))) {
        throw new DamagedRecordException(
            "the sync marker is missing or differs from the marker in the file's header");
      }
      afterMarker = true;
      splitEnded = recordOffset >= split.start() + split.length();
      if (remainingFileBytes() == 0 && (header.isBlockCompressed() || header.isRcFile())) {
        // In block-compressed files and RC files, a record always follows a marker.
        throw truncatedError();
      }
    }
    return false;
  }

  public int readInt() throws IOException {
    int start = consume(Integer.BYTES);
    numberDecoder.reset(buffer, start, bufferPosition);
    return (int) numberDecoder.readBigEndian(Integer.BYTES);
  }

  /** Reads a variable-length number that must not be negative, such as a length or a count. */
  int readCount() throws IOException {
    int length = WritableCursor.vLongSizeFromFirstByte(buffer[consume(1)]);
    bufferPosition--;
    int start = consume(length);
    numberDecoder.reset(buffer, start, bufferPosition);
    return numberDecoder.readCount();
  }

  /**
   * Reads the next {@code length} bytes of the file into {@code target}, replacing its previous
   * content. The bytes are decompressed if the file has a codec.
   *
   * @param limit maximum decompressed size in bytes
   */
  public void readAndDecompress(int length, ByteOutputBuffer target, int limit) throws IOException {
    if (decompressor == null) {
      read(length, target);
    } else {
      read(length, compressedBytes);
      decompressor.decompress(compressedBytes, target, Math.min(limit, maxRecordBytes));
    }
  }

  private void read(int length, ByteOutputBuffer target) throws IOException {
    requireRemaining(length);
    requireWithinSizeLimit(length);
    target.reset();
    byte[] bytes = target.reserve(length);
    if (length <= BUFFER_BYTES / 2) {
      System.arraycopy(buffer, consume(length), bytes, 0, length);
    } else {
      int buffered = Math.min(length, bufferedBytes - bufferPosition);
      System.arraycopy(buffer, bufferPosition, bytes, 0, buffered);
      readFromFile(fileOffset() + buffered, bytes, buffered, length - buffered);
      skip(length);
    }
    target.advance(length);
  }

  /**
   * Checks the size of a record, block or column before memory is allocated for it.
   *
   * @throws NyalaException CORRUPT_FILE if the size exceeds the limit
   */
  public void requireWithinSizeLimit(long bytes) {
    if (bytes > maxRecordBytes) {
      throw new NyalaException(
          ErrorCode.CORRUPT_FILE,
          "File "
              + split.path()
              + " has a record, block or column of more than "
              + maxRecordBytes
              + " bytes at offset "
              + recordOffset
              + ". If the file is not damaged, raise nyala.storage.text.line.max");
    }
  }

  public void skip(long length) {
    requireRemaining(length);
    if (length <= bufferedBytes - bufferPosition) {
      bufferPosition += (int) length;
    } else {
      bufferOffset = fileOffset() + length;
      bufferPosition = 0;
      bufferedBytes = 0;
    }
  }

  /** Checks that the file has at least {@code length} more bytes. */
  public void requireRemaining(long length) {
    if (length < 0) {
      throw new DamagedRecordException("a length field is negative");
    }
    if (length > remainingFileBytes()) {
      throw truncatedError();
    }
  }

  private static DamagedRecordException truncatedError() {
    return new DamagedRecordException("the file ends unexpectedly");
  }

  /**
   * Consumes {@code length} bytes, refilling the buffer if needed. Returns the buffer position of
   * the first consumed byte.
   */
  private int consume(int length) throws IOException {
    if (length > bufferedBytes - bufferPosition) {
      requireRemaining(length);
      int kept = bufferedBytes - bufferPosition;
      System.arraycopy(buffer, bufferPosition, buffer, 0, kept);
      bufferOffset += bufferPosition;
      bufferPosition = 0;
      bufferedBytes = (int) Math.min(BUFFER_BYTES, remainingFileBytes());
      readFromFile(bufferOffset + kept, buffer, kept, bufferedBytes - kept);
    }
    bufferPosition += length;
    return bufferPosition - length;
  }

  private void readFromFile(long offset, byte[] target, int start, int length) throws IOException {
    if (length > 0) {
      if (file.getPos() != offset) {
        file.seek(offset);
      }
      file.readFully(target, start, length);
      bytesRead += length;
    }
  }

  private long fileOffset() {
    return bufferOffset + bufferPosition;
  }

  private long remainingFileBytes() {
    return split.fileLength() - fileOffset();
  }

  /** Returns the offset in the file of the current record or block. */
  public long recordOffset() {
    return recordOffset;
  }

  public long bytesRead() {
    return bytesRead;
  }

  /** Returns the heap bytes of the buffers. */
  public long bufferBytes() {
    return BUFFER_BYTES + (long) compressedBytes.array().length;
  }

  /**
   * Returns the error for a damaged header or record. The message names the file and the offset of
   * the current record.
   */
  public NyalaException damagedFileError(DamagedRecordException cause) {
    String place = recordOffset == 0 ? "header" : "record or block at offset " + recordOffset;
    return new NyalaException(
        ErrorCode.CORRUPT_FILE,
        "File "
            + split.path()
            + " is damaged in the "
            + place
            + ": "
            + cause.getMessage()
            + ". Replace the file.",
        cause);
  }

  @Override
  public void close() throws IOException {
    if (decompressor != null) {
      decompressor.close();
    }
    file.close();
  }
}
