package io.nyala.storage.orc.stream;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * A sliding window over one stream. The stream is decompressed chunk by chunk into one array, so
 * that decoders can loop over an array and memory use does not depend on the length of the stream.
 * Decoders may load eight bytes after the limit but must ignore their content. Not thread-safe.
 */
final class ByteWindow {
  /**
   * Largest number of bytes that {@link #require} can make contiguous. Any run of integers is
   * shorter.
   */
  static final int MAX_CONTIGUOUS_BYTES = 8 << 10;

  static final VarHandle BIG_ENDIAN_LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  static final VarHandle LITTLE_ENDIAN_LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  static final VarHandle LITTLE_ENDIAN_INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  private static final int CHUNK_HEADER_BYTES = 3;
  private static final int PADDING = 8;

  private final RawStream raw;
  private final @Nullable ChunkDecompressor decompressor;
  private final int chunkSize;
  private long nextChunkOffset; // position of the next chunk in the raw stream

  // accessed directly by the loops of decoders
  byte[] data = new byte[PADDING];
  int position;
  int limit;

  /**
   * Creates a window at the beginning of a stream.
   *
   * @param decompressor null for a stream without compression
   * @param chunkSize largest decompressed size of the file's chunks
   */
  ByteWindow(RawStream raw, @Nullable ChunkDecompressor decompressor, int chunkSize) {
    this.raw = raw;
    this.decompressor = decompressor;
    this.chunkSize = chunkSize;
  }

  /** Returns the largest heap size of a window. */
  static long maxBytes(int chunkSize) {
    return (long) chunkSize + MAX_CONTIGUOUS_BYTES + PADDING;
  }

  /** Moves to a position of the decompressed stream, in the form in which row indexes store it. */
  void seek(RowIndexPositions positions) {
    long offset = positions.next();
    position = 0;
    limit = 0;
    nextChunkOffset = offset;
    if (decompressor != null) {
      int inChunk = Math.toIntExact(positions.next());
      if (inChunk > 0) {
        skip(inChunk);
      }
    }
  }

  /**
   * Makes the next {@code count} bytes contiguous.
   *
   * @throws CorruptStreamException if the stream has fewer bytes
   */
  void require(int count) {
    if (limit - position < count && !fill(count)) {
      throw new CorruptStreamException("the stream ends too early");
    }
  }

  /**
   * Tries to make the next {@code wanted} bytes contiguous. If the stream has fewer bytes left,
   * makes those contiguous and returns false.
   */
  boolean fill(int wanted) {
    while (limit - position < wanted) {
      if (!loadNextChunk()) {
        return false;
      }
    }
    return true;
  }

  /** Skips bytes. */
  void skip(long count) {
    long left = count;
    while (true) {
      int here = (int) Math.min(left, limit - position);
      position += here;
      left -= here;
      if (left == 0) {
        return;
      }
      if (!loadNextChunk()) {
        throw new CorruptStreamException("the stream ends too early");
      }
    }
  }

  /** Copies bytes to {@code target} and moves past them. */
  void copy(byte[] target, int from, int count) {
    int at = from;
    int left = count;
    while (true) {
      int here = Math.min(left, limit - position);
      System.arraycopy(data, position, target, at, here);
      position += here;
      at += here;
      left -= here;
      if (left == 0) {
        return;
      }
      if (!loadNextChunk()) {
        throw new CorruptStreamException("the stream ends too early");
      }
    }
  }

  /** Appends the next chunk to the unread bytes. Returns false at the end of the stream. */
  private boolean loadNextChunk() {
    int left = limit - position;
    if (left > MAX_CONTIGUOUS_BYTES) {
      throw new IllegalStateException(left + " bytes are contiguous already");
    }
    while (nextChunkOffset < raw.length()) {
      RawStream.Part part = raw.partAtOrAfter(nextChunkOffset);
      if (part == null || !part.contains(nextChunkOffset)) {
        return false; // this part was not read, because no selected row group needs it
      }
      long before = nextChunkOffset;
      int more = decompressor == null ? loadPlain(part, left) : loadChunk(decompressor, part, left);
      if (more > 0) {
        return true;
      }
      if (nextChunkOffset == before) {
        return false;
      }
    }
    return false;
  }

  private void compactAndReserve(int left, int room) {
    int size = left + room + PADDING;
    if (data.length < size) {
      byte[] larger = new byte[Math.max(size, (int) Math.min(maxBytes(chunkSize), 2L * size))];
      System.arraycopy(data, position, larger, 0, left);
      data = larger;
    } else if (position > 0) {
      System.arraycopy(data, position, data, 0, left);
    }
    position = 0;
    limit = left;
  }

  private int loadPlain(RawStream.Part part, int left) {
    ByteBuffer bytes = part.bytes();
    int skipped = (int) (nextChunkOffset - part.offset());
    int count = Math.min(bytes.remaining() - skipped, chunkSize);
    compactAndReserve(left, count);
    bytes.get(bytes.position() + skipped, data, limit, count);
    limit += count;
    nextChunkOffset += count;
    return count;
  }

  private int loadChunk(ChunkDecompressor with, RawStream.Part part, int left) {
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
    boolean original = (header & 1) != 0;
    if (length > chunkSize) {
      throw new CorruptStreamException(
          "a compressed chunk of " + length + " bytes is longer than the file's chunks");
    }
    if (length > bytes.limit() - at - CHUNK_HEADER_BYTES) {
      return handleIncompleteChunk(part);
    }
    nextChunkOffset += CHUNK_HEADER_BYTES + length;
    if (original) {
      compactAndReserve(left, length);
      bytes.get(at + CHUNK_HEADER_BYTES, data, limit, length);
      limit += length;
      return length;
    }
    compactAndReserve(left, chunkSize);
    ByteBuffer chunk =
        bytes.duplicate().position(at + CHUNK_HEADER_BYTES).limit(at + CHUNK_HEADER_BYTES + length);
    int produced = with.decompress(chunk, data, limit);
    limit += produced;
    return produced;
  }

  /**
   * Handles a chunk that was not read completely. Either the selected row groups do not need it, or
   * the file is damaged.
   */
  private int handleIncompleteChunk(RawStream.Part part) {
    if (part.offset() + part.bytes().remaining() >= raw.length()) {
      throw new CorruptStreamException("a compressed chunk is cut off");
    }
    return 0;
  }
}
