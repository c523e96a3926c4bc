package io.nyala.storage.orc.stream;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * A decompression buffer that slides over one ORC stream. The stream is decompressed chunk by chunk
 * into one array. Decoders can thus loop over a plain array, and memory use does not depend on the
 * length of the stream. The field {@code limit} marks the end of the valid bytes. The array is
 * padded, so decoders may load a whole 8-byte word even near that end, but they must ignore the
 * bytes beyond it. Not thread-safe.
 */
final class ByteWindow {
  /**
   * Largest number of bytes that {@link #requireBytes} can make contiguous. Every run of ORC's
   * integer run-length encoding fits into this size.
   */
  static final int MAX_CONTIGUOUS_BYTES = 8 << 10;

  static final VarHandle BIG_ENDIAN_LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  static final VarHandle LITTLE_ENDIAN_LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  static final VarHandle LITTLE_ENDIAN_INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  private static final int CHUNK_HEADER_BYTES = 3;
  private static final int PADDING_BYTES = 8;

  private final RawStream rawStream;
  private final @Nullable ChunkDecompressor decompressor;
  private final int chunkSize;
  private long nextChunkOffset; // position of the next chunk in the raw stream

  // The last chunk that was loaded: its position in the raw stream (-1 if there is no such chunk),
  // and its decompressed length. Its bytes end at "limit".
  private long lastChunkOffset = -1;
  private int lastChunkBytes;

  // Decoders access these three fields directly. The unread decompressed bytes are those in the
  // array "data" from "position" (inclusive) to "limit" (exclusive).
  byte[] data = new byte[PADDING_BYTES];
  int position;
  int limit;

  /**
   * Creates a window at the beginning of a stream.
   *
   * @param decompressor null for a stream without compression
   * @param chunkSize largest decompressed size of the file's chunks
   */
  ByteWindow(RawStream raw, @Nullable ChunkDecompressor decompressor, int chunkSize) {
    this.rawStream = raw;
    this.decompressor = decompressor;
    this.chunkSize = chunkSize;
  }

  /** Returns the largest heap size of a window, in bytes. */
  static long maxHeapBytes(int chunkSize) {
    return (long) chunkSize + MAX_CONTIGUOUS_BYTES + PADDING_BYTES;
  }

  /**
   * Moves to a position from the row index: an offset in the stream and, if the stream is
   * compressed, an offset within the decompressed chunk.
   */
  void seek(RowIndexPositions positions) {
    long offset = positions.next();
    int inChunk = decompressor == null ? 0 : Math.toIntExact(positions.next());
    if (offset == lastChunkOffset && offset >= 0) {
      // A chunk often holds many row groups, and need not be decompressed for each of them.
      position = limit - lastChunkBytes;
    } else {
      position = 0;
      limit = 0;
      nextChunkOffset = offset;
      lastChunkOffset = -1;
    }
    if (inChunk > 0) {
      skip(inChunk);
    }
  }

  /**
   * Makes the next {@code count} bytes available as one contiguous range of {@link #data}.
   *
   * @throws CorruptStreamException if the stream has fewer bytes
   */
  void requireBytes(int count) {
    if (limit - position < count && !tryBufferBytes(count)) {
      throw new CorruptStreamException("the stream ends too early");
    }
  }

  /**
   * Tries to make the next {@code count} bytes available as one contiguous range of {@link #data}.
   * If the stream has fewer bytes left, loads all remaining bytes and returns false.
   */
  boolean tryBufferBytes(int count) {
    while (limit - position < count) {
      if (!loadNextChunk()) {
        return false;
      }
    }
    return true;
  }

  /** Skips the next {@code count} decompressed bytes. */
  void skip(long count) {
    long remainingBytes = count;
    while (true) {
      int stepBytes = (int) Math.min(remainingBytes, limit - position);
      position += stepBytes;
      remainingBytes -= stepBytes;
      if (remainingBytes == 0) {
        return;
      }
      if (!loadNextChunk()) {
        throw new CorruptStreamException("the stream ends too early");
      }
    }
  }

  /**
   * Copies the next {@code count} bytes to {@code target}, starting at index {@code from}, and
   * moves past them.
   */
  void readInto(byte[] target, int from, int count) {
    int at = from;
    int remainingBytes = count;
    while (true) {
      int stepBytes = Math.min(remainingBytes, limit - position);
      System.arraycopy(data, position, target, at, stepBytes);
      position += stepBytes;
      at += stepBytes;
      remainingBytes -= stepBytes;
      if (remainingBytes == 0) {
        return;
      }
      if (!loadNextChunk()) {
        throw new CorruptStreamException("the stream ends too early");
      }
    }
  }

  /** Appends the next chunk to the unread bytes. Returns false at the end of the stream. */
  private boolean loadNextChunk() {
    int remainingBytes = limit - position;
    if (remainingBytes > MAX_CONTIGUOUS_BYTES) {
      throw new IllegalStateException(
          "Cannot load another chunk while "
              + remainingBytes
              + " bytes are unread; at most "
              + MAX_CONTIGUOUS_BYTES
              + " bytes may be unread");
    }
    while (nextChunkOffset < rawStream.length()) {
      RawStream.Part part = rawStream.partAtOrAfter(nextChunkOffset);
      if (part == null || !part.contains(nextChunkOffset)) {
        return false; // The chunk was not read, because no selected row group needs it.
      }
      long previousOffset = nextChunkOffset;
      int loadedBytes =
          decompressor == null
              ? loadUncompressed(part, remainingBytes)
              : loadChunkOfCompressedStream(decompressor, part, remainingBytes);
      if (loadedBytes > 0) {
        lastChunkOffset = previousOffset;
        lastChunkBytes = loadedBytes;
        return true;
      }
      if (nextChunkOffset == previousOffset) {
        return false;
      }
    }
    return false;
  }

  /**
   * Moves the unread bytes to the start of the array, and makes room for additional bytes after
   * them.
   */
  private void compactAndEnsureCapacity(int remainingBytes, int additionalBytes) {
    lastChunkOffset = -1;
    int size = remainingBytes + additionalBytes + PADDING_BYTES;
    if (data.length < size) {
      byte[] larger = new byte[Math.max(size, (int) Math.min(maxHeapBytes(chunkSize), 2L * size))];
      System.arraycopy(data, position, larger, 0, remainingBytes);
      data = larger;
    } else if (position > 0) {
      System.arraycopy(data, position, data, 0, remainingBytes);
    }
    position = 0;
    limit = remainingBytes;
  }

  private int loadUncompressed(RawStream.Part part, int remainingBytes) {
    ByteBuffer bytes = part.bytes();
    int skipped = (int) (nextChunkOffset - part.offset());
    int count = Math.min(bytes.remaining() - skipped, chunkSize);
    compactAndEnsureCapacity(remainingBytes, count);
    bytes.get(bytes.position() + skipped, data, limit, count);
    limit += count;
    nextChunkOffset += count;
    return count;
  }

  private int loadChunkOfCompressedStream(
      ChunkDecompressor chunkDecompressor, RawStream.Part part, int remainingBytes) {
    ByteBuffer bytes = part.bytes();
    int at = bytes.position() + (int) (nextChunkOffset - part.offset());
    if (bytes.limit() - at < CHUNK_HEADER_BYTES) {
      return handleIncompleteChunk(part);
    }
    // The little-endian header holds the chunk's length times 2, plus 1 if the chunk is not
    // compressed.
    int header =
        bytes.get(at) & 0xff | (bytes.get(at + 1) & 0xff) << 8 | (bytes.get(at + 2) & 0xff) << 16;
    int length = header >>> 1;
    boolean isUncompressed = (header & 1) != 0;
    if (length > chunkSize) {
      throw new CorruptStreamException(
          "a compressed chunk of "
              + length
              + " bytes exceeds the file's chunk size of "
              + chunkSize
              + " bytes");
    }
    if (length > bytes.limit() - at - CHUNK_HEADER_BYTES) {
      return handleIncompleteChunk(part);
    }
    nextChunkOffset += CHUNK_HEADER_BYTES + length;
    if (isUncompressed) {
      compactAndEnsureCapacity(remainingBytes, length);
      bytes.get(at + CHUNK_HEADER_BYTES, data, limit, length);
      limit += length;
      return length;
    }
    compactAndEnsureCapacity(remainingBytes, chunkSize);
    ByteBuffer chunk =
        bytes.duplicate().position(at + CHUNK_HEADER_BYTES).limit(at + CHUNK_HEADER_BYTES + length);
    int produced = chunkDecompressor.decompress(chunk, data, limit);
    limit += produced;
    return produced;
  }

  /**
   * Handles a chunk that extends beyond {@code part}, the range that was read from the file. If the
   * part reaches the end of the stream, the chunk is cut off and this method throws. Otherwise the
   * rest of the chunk was not read because no selected row group needs it, and the method returns 0
   * loaded bytes.
   */
  private int handleIncompleteChunk(RawStream.Part part) {
    if (part.offset() + part.bytes().remaining() >= rawStream.length()) {
      throw new CorruptStreamException("a compressed chunk is cut off");
    }
    return 0;
  }
}
