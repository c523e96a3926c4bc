package io.nyala.storage.spark;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.Split;
import io.nyala.storage.config.ReadConfig;
import io.nyala.storage.text.LineScanner;
import io.nyala.storage.text.TextCompression;
import io.nyala.storage.text.TextFiles;
import java.io.IOException;
import java.io.InputStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;

/**
 * The decompressed text of a split. It is read either by lines, or as a stream if records can have
 * several lines.
 */
final class SparkTextInput extends InputStream {
  private static final int LINES_PER_SCAN = 1_024;

  private final InputStream stream;
  private final int maxRecordBytes;
  private final @Nullable LineScanner lines;
  private final int[] starts = new int[LINES_PER_SCAN];
  private final int[] ends = new int[LINES_PER_SCAN];
  private int lineCount;
  private int line;
  private long streamedBytes;
  private long recordStart;

  SparkTextInput(
      FSDataInputStream file,
      Configuration hadoop,
      ReadConfig config,
      Split split,
      SparkTextOptions dialect)
      throws IOException {
    Path path = new Path(split.path());
    boolean isCompressed = TextFiles.isCompressed(path.getName());
    // The line that contains the byte before the split belongs to the previous split.
    long offset = Math.max(0, split.start() - 1);
    file.seek(offset);
    stream = isCompressed ? TextCompression.openDecompressingStream(hadoop, path, file) : file;
    maxRecordBytes = config.maxLineBytes();
    if (dialect.isMultiLine()) {
      lines = null;
      return;
    }
    lines = new LineScanner(stream, split.path(), offset, config.textBufferBytes(), maxRecordBytes);
    lines.setDelimiter(dialect.lineSeparator().getBytes(dialect.charset()));
    if (split.start() == 0) {
      lines.skipByteOrderMark();
    } else {
      lines.nextLines(1, starts, ends);
    }
    if (!isCompressed) {
      lines.setEndOffset(split.start() + split.length());
    }
  }

  /** Advances to the next line that is not blank. Returns false at the end of the split. */
  boolean nextLine() throws IOException {
    while (lines != null) {
      if (++line >= lineCount) {
        lineCount = lines.nextLines(LINES_PER_SCAN, starts, ends);
        line = 0;
        if (lineCount == 0) {
          break;
        }
      }
      byte[] data = lines.buffer();
      for (int i = starts[line]; i < ends[line]; i++) {
        if (data[i] < 0 || data[i] > ' ') {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns the array that holds the current line. */
  byte[] buffer() {
    return lines == null ? new byte[0] : lines.buffer();
  }

  int lineStart() {
    return starts[line];
  }

  int lineEnd() {
    return ends[line];
  }

  /** Notes that a record of the stream has ended. The size of each record is limited. */
  void endRecord() {
    recordStart = streamedBytes;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (streamedBytes - recordStart > maxRecordBytes) {
      throw new NyalaException(
          ErrorCode.CORRUPT_FILE,
          "A file of a table with Spark's option multiLine has a record of more than "
              + maxRecordBytes
              + " bytes; to read longer records, raise nyala.storage.text.line.max");
    }
    int count = stream.read(target, offset, length);
    streamedBytes += Math.max(0, count);
    return count;
  }

  long bytesRead() {
    return lines == null ? streamedBytes : lines.bytesRead();
  }

  /** Estimates the heap for the text in memory, and for what has been parsed of a long record. */
  long bufferBytes() {
    return 2L * buffer().length + 8 * (streamedBytes - recordStart);
  }

  @Override
  public void close() throws IOException {
    stream.close();
  }
}
