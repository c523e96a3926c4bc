package io.nyala.storage.text;

import io.nyala.semantics.value.ByteSearch;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.function.IntFunction;

/**
 * Splits a stream into lines. The scanner returns only the lines that start before the offset set
 * by {@link #setEndOffset}. As in Hadoop's text input, lines end with LF, CR or CR LF, unless the
 * table has a custom record delimiter.
 */
public final class LineScanner implements LineSource {
  private final InputStream in;
  private final String fileName;
  private final int bufferBytes;
  private final int maxLineBytes;

  private byte[] delimiter = new byte[0];
  private byte[] buffer;
  private int position;
  private int bufferLimit;
  private boolean endOfStream;

  /** Offset in the file of the buffer's first byte. */
  private long bufferOffset;

  private long bytesRead;
  private long endOffset = Long.MAX_VALUE;

  /**
   * If the file begins with a byte order mark, the file offset of the first line after the mark.
   * Otherwise -1.
   */
  private long firstLineOffset = -1;

  /**
   * Creates a scanner.
   *
   * @param offset offset of the stream's next byte in the file
   */
  public LineScanner(
      InputStream in, String fileName, long offset, int bufferBytes, int maxLineBytes) {
    this.in = in;
    this.fileName = fileName;
    this.bufferBytes = bufferBytes;
    this.maxLineBytes = maxLineBytes;
    this.buffer = new byte[0];
    this.bufferOffset = offset;
  }

  /**
   * Sets a custom line delimiter. An empty array selects the default line ends. Must be called
   * before the first line is read.
   */
  public void setDelimiter(byte[] bytes) {
    delimiter = bytes;
  }

  /** Sets the end offset of the split. Lines that start at or after it belong to the next split. */
  public void setEndOffset(long offset) {
    endOffset = Math.max(offset, firstLineOffset + 1);
  }

  /**
   * Skips a UTF-8 byte order mark, as Hadoop's line reader does. May be called only before the
   * first line is read.
   */
  public void skipByteOrderMark() throws IOException {
    refillBuffer();
    if (bufferLimit >= 3
        && buffer[0] == (byte) 0xef
        && buffer[1] == (byte) 0xbb
        && buffer[2] == (byte) 0xbf) {
      position = 3;
      // The line after the byte order mark belongs to the first split, even if that split ends
      // within the mark.
      firstLineOffset = 3;
    }
  }

  @Override
  public byte[] buffer() {
    return buffer;
  }

  @Override
  public long offset(int at) {
    return bufferOffset + at;
  }

  /** Returns a function that formats a buffer position as a byte offset, for error messages. */
  @Override
  public IntFunction<String> positionDescriber() {
    long first = bufferOffset;
    return at -> "byte " + (first + at);
  }

  @Override
  public long bytesRead() {
    return bytesRead;
  }

  /** Returns the offset of the next line in the file. */
  long offset() {
    return bufferOffset + position;
  }

  /** Finds the next lines. Reads from the stream only if the buffer contains no complete line. */
  @Override
  public int nextLines(int max, int[] starts, int[] ends) throws IOException {
    while (true) {
      int count =
          delimiter.length == 0
              ? scanWithDefaultLineEnds(max, starts, ends)
              : scanWithCustomDelimiter(max, starts, ends);
      if (count > 0 || offset() >= endOffset) {
        return count;
      }
      if (endOfStream) {
        return readUnterminatedLastLine(starts, ends);
      }
      refillBuffer();
    }
  }

  private int scanWithDefaultLineEnds(int max, int[] starts, int[] ends) {
    byte[] bytes = buffer;
    int end = bufferLimit;
    int lineStart = position;
    int count = 0;
    int maxStart = (int) Math.min(Integer.MAX_VALUE, endOffset - bufferOffset);
    int i = lineStart;
    while (i < end && count < max && lineStart < maxStart) {
      int lineEnd = ByteSearch.indexOfAny(bytes, i, end, (byte) '\n', (byte) '\r');
      if (lineEnd == end) {
        break;
      }
      i = lineEnd + 1;
      if (bytes[lineEnd] == '\r') {
        if (i == end && !endOfStream) {
          break; // An LF may follow in the next buffer.
        }
        if (i < end && bytes[i] == '\n') {
          i++;
        }
      }
      starts[count] = lineStart;
      ends[count] = lineEnd;
      count++;
      lineStart = i;
    }
    position = lineStart;
    return count;
  }

  private int scanWithCustomDelimiter(int max, int[] starts, int[] ends) {
    byte[] bytes = buffer;
    int length = delimiter.length;
    int count = 0;
    int i = position;
    while (i <= bufferLimit - length && count < max && offset() < endOffset) {
      if (bytes[i] == delimiter[0] && Arrays.equals(bytes, i, i + length, delimiter, 0, length)) {
        starts[count] = position;
        ends[count++] = i;
        i += length;
        position = i;
      } else {
        i = ByteSearch.indexOfAny(bytes, i + 1, bufferLimit, delimiter[0], delimiter[0]);
      }
    }
    return count;
  }

  /** Returns the rest of the stream as the last line, which has no line end. */
  private int readUnterminatedLastLine(int[] starts, int[] ends) {
    if (position == bufferLimit) {
      return 0;
    }
    starts[0] = position;
    ends[0] = bufferLimit;
    position = bufferLimit;
    return 1;
  }

  private void refillBuffer() throws IOException {
    int unreadBytes = bufferLimit - position;
    if (unreadBytes >= maxLineBytes) {
      throw new NyalaException(
          ErrorCode.CORRUPT_FILE,
          "File "
              + fileName
              + " cannot be read: it has a line of more than "
              + maxLineBytes
              + " bytes at offset "
              + offset()
              + "; to read longer lines, raise nyala.storage.text.line.max");
    }
    int size = bufferBytes;
    while (size < 2L * unreadBytes && size < maxLineBytes) {
      size = (int) Math.min(2L * size, maxLineBytes);
    }
    byte[] newBuffer = new byte[Math.max(size, unreadBytes + 1)];
    System.arraycopy(buffer, position, newBuffer, 0, unreadBytes);
    bufferOffset += position;
    position = 0;
    bufferLimit = unreadBytes;
    buffer = newBuffer;
    while (bufferLimit < newBuffer.length) {
      int read = in.read(newBuffer, bufferLimit, newBuffer.length - bufferLimit);
      if (read < 0) {
        endOfStream = true;
        return;
      }
      bufferLimit += read;
      bytesRead += read;
    }
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
