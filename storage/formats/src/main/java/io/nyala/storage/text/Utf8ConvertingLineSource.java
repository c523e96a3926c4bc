package io.nyala.storage.text;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.IntFunction;

/** Converts the lines of another {@link LineSource} from the table's character set to UTF-8. */
final class Utf8ConvertingLineSource implements LineSource {
  private final LineSource originalLines;
  private final Charset charset;
  private byte[] buffer = new byte[0];

  // The start of each current line in the original buffer and in the converted buffer.
  private int[] originalStarts = new int[0];
  private int[] recodedStarts = new int[0];

  Utf8ConvertingLineSource(LineSource originalLines, Charset charset) {
    this.originalLines = originalLines;
    this.charset = charset;
  }

  @Override
  public int nextLines(int max, int[] starts, int[] ends) throws IOException {
    int count = originalLines.nextLines(max, starts, ends);
    byte[] data = originalLines.buffer();
    byte[] output = new byte[count == 0 ? 0 : 2 * (ends[count - 1] - starts[0]) + count];
    int used = 0;
    originalStarts = Arrays.copyOf(starts, count);
    for (int line = 0; line < count; line++) {
      byte[] text =
          new String(data, starts[line], ends[line] - starts[line], charset)
              .getBytes(StandardCharsets.UTF_8);
      if (text.length >= output.length - used) {
        output = Arrays.copyOf(output, 2 * output.length + text.length + 1);
      }
      System.arraycopy(text, 0, output, used, text.length);
      starts[line] = used;
      ends[line] = used + text.length;
      // Leave a gap of one byte, so that no two lines begin at the same position.
      used = ends[line] + 1;
    }
    recodedStarts = Arrays.copyOf(starts, count);
    buffer = output;
    return count;
  }

  @Override
  public byte[] buffer() {
    return buffer;
  }

  /**
   * Finds the line that contains a buffer position, and returns that line's offset in the original
   * text.
   */
  @Override
  public long offset(int position) {
    return originalLines.offset(originalLineStart(originalStarts, recodedStarts, position));
  }

  /** Maps a position in the converted text to the start of the same line in the original buffer. */
  private static int originalLineStart(int[] originals, int[] recoded, int position) {
    int line = Arrays.binarySearch(recoded, position);
    return originals[line < 0 ? -line - 2 : line];
  }

  @Override
  public IntFunction<String> positionDescriber() {
    IntFunction<String> originalDescriber = originalLines.positionDescriber();
    int[] from = originalStarts;
    int[] to = recodedStarts;
    return position -> originalDescriber.apply(originalLineStart(from, to, position));
  }

  @Override
  public long bytesRead() {
    return originalLines.bytesRead();
  }

  @Override
  public void close() throws IOException {
    originalLines.close();
  }
}
