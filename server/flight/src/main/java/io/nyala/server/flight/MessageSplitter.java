package io.nyala.server.flight;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Makes gRPC deliver the large messages of one upload in pieces, because gRPC collects each message
 * in memory.
 *
 * <p>A message has a prefix of five bytes: a flag, and its length. The splitter clears the upper
 * two bytes of a large length. What remains after this first piece is a whole number of blocks of
 * 64 KiB, and the splitter overwrites the start of each block with the prefix of a piece. The
 * number of bytes does not change, so flow control works as usual. The receiver gets the
 * overwritten bytes from {@link #nextOriginalPrefix}.
 */
final class MessageSplitter {
  static final int PREFIX_BYTES = 5;
  private static final int BLOCK_BYTES = 1 << 16;
  private static final int MAX_THRESHOLD_BLOCKS = 256;
  private static final byte[] PIECE_PREFIX =
      ByteBuffer.allocate(PREFIX_BYTES).putInt(1, BLOCK_BYTES - PREFIX_BYTES).array();

  private final int thresholdBlocks;

  /** By the number of the piece among all messages. Flow control keeps this map small. */
  private final Map<Long, byte[]> originalPrefixes = new ConcurrentHashMap<>();

  // Only the event loop uses these fields.
  private final byte[] prefix = new byte[PREFIX_BYTES];
  private int prefixLength;
  private int remainingBodyBytes;
  private int remainingBlocks;
  private long arrivedMessages;

  /** Only the listener of the call uses this field. */
  private long deliveredMessages;

  /** Splits the messages of at least this size. The threshold is at most 16 MiB. */
  MessageSplitter(long thresholdBytes) {
    this.thresholdBlocks = Math.clamp(thresholdBytes / BLOCK_BYTES, 1, MAX_THRESHOLD_BLOCKS);
  }

  /** Rewrites the next bytes of the stream in place, before gRPC reads them. */
  void split(ByteBuf data) {
    int index = data.readerIndex();
    while (index < data.writerIndex()) {
      if (remainingBodyBytes > 0) {
        int skipped = Math.min(remainingBodyBytes, data.writerIndex() - index);
        remainingBodyBytes -= skipped;
        index += skipped;
      } else {
        prefix[prefixLength] = data.getByte(index);
        data.setByte(index++, replacementAt(prefixLength));
        if (++prefixLength == PREFIX_BYTES) {
          beginBody();
        }
      }
    }
  }

  /** Needs no later byte of the prefix, which may be in another frame. */
  private byte replacementAt(int position) {
    if (remainingBlocks > 0) {
      return PIECE_PREFIX[position];
    }
    return position == 1 || (position == 2 && announcedBlocks() >= thresholdBlocks)
        ? 0
        : prefix[position];
  }

  private int announcedBlocks() {
    return ByteBuffer.wrap(prefix).getChar(1);
  }

  private void beginBody() {
    if (remainingBlocks > 0) {
      originalPrefixes.put(arrivedMessages, prefix.clone());
      remainingBlocks--;
      remainingBodyBytes = BLOCK_BYTES - PREFIX_BYTES;
    } else if (announcedBlocks() >= thresholdBlocks) {
      originalPrefixes.put(arrivedMessages, prefix.clone());
      remainingBlocks = announcedBlocks();
      remainingBodyBytes = (int) (lengthIn(prefix) % BLOCK_BYTES);
    } else {
      remainingBodyBytes = (int) lengthIn(prefix);
    }
    prefixLength = 0;
    arrivedMessages++;
  }

  static long lengthIn(byte[] prefix) {
    return Integer.toUnsignedLong(ByteBuffer.wrap(prefix).getInt(1));
  }

  /**
   * Returns what the client sent in place of the next message's prefix, or null if that message is
   * whole. For a first piece, this is the prefix of the large message. For a later piece, it is
   * content that precedes the piece. Call this method once for each message that gRPC delivers.
   */
  byte @Nullable [] nextOriginalPrefix() {
    return originalPrefixes.remove(deliveredMessages++);
  }
}
