package io.nyala.storage.lzo;

import io.airlift.compress.MalformedInputException;
import io.airlift.compress.lzo.LzoDecompressor;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.LongConsumer;
import java.util.zip.Adler32;
import java.util.zip.CRC32;
import java.util.zip.Checksum;

/**
 * Decompresses a file of lzop or of Hadoop's LzopCodec, and verifies its checksums. Unlike the
 * stream of the library aircompressor, it reads all compression levels and concatenated files, and
 * can begin at any block. Not thread-safe.
 */
public final class LzopInputStream extends InputStream {
  private static final byte[] MAGIC = {(byte) 0x89, 'L', 'Z', 'O', 0, '\r', '\n', 0x1a, '\n'};

  /** The first version whose header has a level, a needed version and a time of 64 bits. */
  private static final int LONG_HEADER_VERSION = 0x0940;

  private static final int LAST_LZO1X_METHOD = 3;
  private static final int MAX_BLOCK_BYTES = 64 << 20;

  // The flags of the header.
  private static final int ADLER_OF_TEXT = 0x1;
  private static final int ADLER_OF_COMPRESSED = 0x2;
  private static final int EXTRA_FIELD = 0x40;
  private static final int CRC_OF_TEXT = 0x100;
  private static final int CRC_OF_COMPRESSED = 0x200;
  private static final int FILTER = 0x800;

  private final InputStream in;
  private final String path;
  private final LzoDecompressor decompressor = new LzoDecompressor();
  private final Adler32 adler = new Adler32();
  private final CRC32 crc = new CRC32();
  private final ByteBuffer number = ByteBuffer.allocate(Integer.BYTES);
  private byte[] compressed = new byte[0];
  private byte[] block = new byte[0];
  private int blockLength;
  private int blockPosition;
  private int flags;
  private boolean isAtEnd;

  /** The file offset of the next byte of {@link #in}. */
  private long fileOffset;

  /** The offset of the first block, which belongs to the split that starts at 0. */
  private final long firstBlockOffset;

  private long splitStart;
  private long splitEnd = Long.MAX_VALUE;
  private LongConsumer splitEndListener = bytes -> {};
  private long decompressedBytes;

  /** Reads the header from a stream that stands at the start of the file. */
  public LzopInputStream(InputStream in, String path) throws IOException {
    this.in = in;
    this.path = path;
    this.isAtEnd = !readHeader();
    this.firstBlockOffset = fileOffset;
  }

  /** Returns whether a stream begins with lzop's signature, or ends within that signature. */
  public static boolean hasSignature(InputStream file) throws IOException {
    byte[] start = file.readNBytes(MAGIC.length);
    return Arrays.equals(start, Arrays.copyOf(MAGIC, start.length));
  }

  /**
   * Makes the stream begin with the first block that starts at or after {@code start}. The stream
   * continues beyond {@code end}, because the last line of a split may do so.
   *
   * @param knownBlock the offset of some block before {@code start}, or 0
   * @param endListener gets the number of decompressed bytes in the blocks that start before {@code
   *     end}, before any later byte is returned
   */
  public void restrictToSplit(long start, long end, long knownBlock, LongConsumer endListener)
      throws IOException {
    splitStart = start;
    splitEnd = end;
    splitEndListener = endListener;
    if (knownBlock > fileOffset) {
      skipBytes(knownBlock - fileOffset);
    }
  }

  /** Returns false at the end of the file. */
  private boolean readHeader() throws IOException {
    byte[] magic = in.readNBytes(MAGIC.length);
    fileOffset += magic.length;
    if (magic.length == 0) {
      return false;
    }
    if (!Arrays.equals(magic, MAGIC)) {
      throw corruptError("it is not in the format of lzop");
    }
    boolean isLong = readNumber(2) >= LONG_HEADER_VERSION;
    skipBytes(isLong ? 4 : 2); // versions
    int method = readNumber(1);
    skipBytes(isLong ? 1 : 0); // level
    flags = readNumber(4);
    if (method < 1 || method > LAST_LZO1X_METHOD || (flags & FILTER) != 0) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "File "
              + path
              + " cannot be read: it uses a filter, or another method than LZO1X. Compress it"
              + " again with the default options of lzop");
    }
    skipBytes(isLong ? 12 : 8); // mode and time
    skipBytes(readNumber(1) + 4L); // name and checksum
    if ((flags & EXTRA_FIELD) != 0) {
      skipBytes(Integer.toUnsignedLong(readNumber(4)) + 4);
    }
    return true;
  }

  /** Returns false at the end of the file. */
  private boolean nextBlock() throws IOException {
    while (!isAtEnd) {
      long offset = fileOffset == firstBlockOffset ? 0 : fileOffset;
      if (offset >= splitEnd) {
        splitEnd = Long.MAX_VALUE;
        splitEndListener.accept(decompressedBytes);
      }
      int length = readNumber(4);
      if (length == 0) {
        isAtEnd = !readHeader();
        continue;
      }
      int storedLength = readNumber(4);
      if (length < 0 || length > MAX_BLOCK_BYTES || storedLength <= 0 || storedLength > length) {
        throw corruptError("a block has an impossible length");
      }
      int expectedAdler = (flags & ADLER_OF_TEXT) != 0 ? readNumber(4) : 0;
      int expectedCrc = (flags & CRC_OF_TEXT) != 0 ? readNumber(4) : 0;
      if (storedLength < length) {
        skipBytes(4L * Integer.bitCount(flags & (ADLER_OF_COMPRESSED | CRC_OF_COMPRESSED)));
      }
      if (offset < splitStart) {
        skipBytes(storedLength);
        continue;
      }
      readBlock(storedLength, length);
      verify(ADLER_OF_TEXT, adler, expectedAdler);
      verify(CRC_OF_TEXT, crc, expectedCrc);
      return true;
    }
    return false;
  }

  private void readBlock(int storedLength, int length) throws IOException {
    if (block.length < length) {
      block = new byte[length];
      compressed = new byte[length];
    }
    if (storedLength == length) {
      readFully(block, 0, length);
    } else {
      readFully(compressed, 0, storedLength);
      try {
        if (decompressor.decompress(compressed, 0, storedLength, block, 0, length) != length) {
          throw corruptError("a block is shorter than its header says");
        }
      } catch (MalformedInputException e) {
        throw corruptError("a block cannot be decompressed");
      }
    }
    blockLength = length;
    blockPosition = 0;
    decompressedBytes += length;
  }

  private void verify(int flag, Checksum checksum, int expected) {
    if ((flags & flag) != 0) {
      checksum.reset();
      checksum.update(block, 0, blockLength);
      if ((int) checksum.getValue() != expected) {
        throw corruptError("a block has a wrong checksum");
      }
    }
  }

  private int readNumber(int bytes) throws IOException {
    number.putInt(0, 0);
    readFully(number.array(), Integer.BYTES - bytes, bytes);
    return number.getInt(0);
  }

  private void readFully(byte[] target, int from, int length) throws IOException {
    if (in.readNBytes(target, from, length) < length) {
      throw corruptError("it ends too early");
    }
    fileOffset += length;
  }

  private void skipBytes(long count) throws IOException {
    try {
      in.skipNBytes(count);
    } catch (EOFException e) {
      throw corruptError("it ends too early");
    }
    fileOffset += count;
  }

  private NyalaException corruptError(String reason) {
    return new NyalaException(
        ErrorCode.CORRUPT_FILE,
        "File "
            + path
            + " cannot be read: "
            + reason
            + (splitStart > 0 ? ". If the file was replaced, delete its .index file" : ""));
  }

  @Override
  public int read() throws IOException {
    return blockPosition < blockLength || nextBlock() ? block[blockPosition++] & 0xff : -1;
  }

  @Override
  public int read(byte[] target, int from, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (blockPosition == blockLength && !nextBlock()) {
      return -1;
    }
    int count = Math.min(length, blockLength - blockPosition);
    System.arraycopy(block, blockPosition, target, from, count);
    blockPosition += count;
    return count;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
