package io.nyala.storage.text;

import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.WriteSpec;
import io.nyala.storage.format.ByteOutputBuffer;
import io.nyala.storage.sequence.SequenceOrRcHeader;
import io.nyala.storage.sequence.SequenceRecordWriter;
import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/**
 * Writes the text of rows as lines of a text file or as records of a sequence file.
 *
 * <p>A table can tell readers to skip header or footer lines. This class then writes filler lines
 * in those places, so that readers skip no real row.
 *
 * <p>Sequence files are an exception. They never get header lines, and their readers treat only
 * empty records at the end as a footer. Filler records are therefore written only if the last real
 * row is empty, because a reader would otherwise mistake that row for the footer.
 */
abstract class LineOutput {
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int MAX_FILLER_LINES = 100_000;

  private final FSDataOutputStream file;
  private final int footerLineCount;
  private final String fillerLine;

  private LineOutput(
      FSDataOutputStream file, Map<String, String> tableParameters, String fillerLine) {
    this.file = file;
    this.footerLineCount = TextFiles.footerLineCount(tableParameters);
    this.fillerLine = fillerLine;
  }

  final LineOutput writeHeaderLines(Map<String, String> tableParameters) throws IOException {
    writeFillerLines(TextFiles.headerLineCount(tableParameters));
    return this;
  }

  private void writeFillerLines(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      stream().write(fillerLine.getBytes(StandardCharsets.US_ASCII));
      endLine();
    }
  }

  /** Returns the stream for the bytes of the current row. */
  abstract OutputStream stream();

  abstract void endLine() throws IOException;

  /** Writes all buffered bytes to the file. */
  abstract void flush() throws IOException;

  /** Writes all buffered bytes, and the trailer of the codec. */
  void endContent() throws IOException {
    flush();
  }

  /** Returns the heap size of the buffers, in bytes. */
  long bufferBytes() {
    return BUFFER_BYTES;
  }

  /**
   * Returns whether the file must end with filler lines, so that readers do not skip real rows as
   * the footer.
   */
  boolean needsFillerFooter() {
    return true;
  }

  final long writtenBytes() {
    return file.getPos();
  }

  /** Completes the file and returns its length. */
  long finish() throws IOException {
    writeFillerLines(needsFillerFooter() ? footerLineCount : 0);
    endContent();
    long length = file.getPos();
    file.hsync();
    file.close();
    return length;
  }

  void abandon() throws IOException {
    file.close();
  }

  /**
   * Creates a text file, or a sequence file if the table has that format.
   *
   * @param fillerLine text to write for the header and footer lines of a text file
   */
  static LineOutput create(FileSystem fileSystem, WriteSpec write, Path path, String fillerLine)
      throws IOException {
    int fillerLines =
        Math.max(
            TextFiles.headerLineCount(write.tableParameters()),
            TextFiles.footerLineCount(write.tableParameters()));
    if (fillerLines > MAX_FILLER_LINES) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Cannot write to table "
              + write.table()
              + ", because each file would need "
              + fillerLines
              + " filler lines; the limit is "
              + MAX_FILLER_LINES
              + ". Lower skip.header.line.count and skip.footer.line.count");
    }
    StorageFormat storage = write.storage().withTableParameters(write.tableParameters());
    if (storage.kind() == StorageFormat.Kind.SEQUENCE) {
      SequenceOrRcHeader header = SequenceRecordWriter.createHeader(storage.serdeProperties());
      return forSequenceFile(fileSystem.create(path, false), header, write.tableParameters());
    }
    String extension = TextCompression.extensionOfNewFiles(storage);
    return forTextFile(fileSystem.create(path, false), write, extension, fillerLine);
  }

  /** Creates an output for lines that end with LF or with the table's record delimiter. */
  private static LineOutput forTextFile(
      FSDataOutputStream file, WriteSpec write, String extension, String fillerLine)
      throws IOException {
    Map<String, String> tableParameters = write.tableParameters();
    byte[] delimiter =
        TextFiles.recordDelimiter(write.storage().withTableParameters(tableParameters));
    byte[] lineEnd = delimiter.length == 0 ? new byte[] {'\n'} : delimiter;
    boolean isCompressed = TextFiles.isCompressed(extension);
    OutputStream unclosed = new UnclosedStream(file);
    OutputStream encoder =
        isCompressed ? TextCompression.createCompressingStream(extension, unclosed) : unclosed;
    OutputStream out = new UnsynchronizedBuffer(encoder);
    return new LineOutput(file, tableParameters, fillerLine) {
      @Override
      OutputStream stream() {
        return out;
      }

      @Override
      void endLine() throws IOException {
        out.write(lineEnd);
      }

      @Override
      void flush() throws IOException {
        out.flush();
      }

      @Override
      long bufferBytes() {
        return super.bufferBytes()
            + (isCompressed ? TextCompression.compressorBytes(extension) : 0);
      }

      @Override
      void endContent() throws IOException {
        out.close();
      }

      @Override
      void abandon() throws IOException {
        try (file) {
          encoder.close(); // frees native memory
        }
      }
    }.writeHeaderLines(tableParameters);
  }

  /**
   * Creates an output for messages, such as Kafka records. The rows are written to a buffer,
   * without line ends.
   */
  static LineOutput forMessages(ByteOutputBuffer buffer) {
    return new LineOutput(new FSDataOutputStream(buffer, null), Map.of(), "") {
      @Override
      OutputStream stream() {
        return buffer;
      }

      @Override
      void endLine() {}

      @Override
      void flush() {}
    };
  }

  /** Creates an output for the records of a sequence file. */
  private static LineOutput forSequenceFile(
      FSDataOutputStream file, SequenceOrRcHeader header, Map<String, String> tableParameters) {
    SequenceRecordWriter records = new SequenceRecordWriter(file, header);
    ByteOutputBuffer row = new ByteOutputBuffer();
    return new LineOutput(file, tableParameters, "") {
      private boolean isLastRowEmpty;

      @Override
      boolean needsFillerFooter() {
        return isLastRowEmpty;
      }

      @Override
      OutputStream stream() {
        return row;
      }

      @Override
      void endLine() throws IOException {
        isLastRowEmpty = row.size() == 0;
        records.append(row);
        row.reset();
      }

      @Override
      void flush() throws IOException {
        records.flush();
      }

      @Override
      long bufferBytes() {
        return super.bufferBytes() + records.bufferBytes() + row.array().length;
      }

      @Override
      long finish() throws IOException {
        long length = super.finish();
        records.releaseCodec();
        return length;
      }

      @Override
      void abandon() throws IOException {
        records.releaseCodec();
        super.abandon();
      }
    };
  }

  /** Takes the lock of its superclass only when the buffer is full, not for each field. */
  @SuppressWarnings("UnsynchronizedOverridesSynchronized") // one thread at a time writes a file
  private static final class UnsynchronizedBuffer extends BufferedOutputStream {
    UnsynchronizedBuffer(OutputStream file) {
      super(file, BUFFER_BYTES);
    }

    @Override
    public void write(int value) throws IOException {
      if (count < buf.length) {
        buf[count++] = (byte) value;
      } else {
        super.write(value);
      }
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      if (length <= buf.length - count) {
        System.arraycopy(bytes, from, buf, count, length);
        count += length;
      } else {
        super.write(bytes, from, length);
      }
    }
  }

  /** Lets a codec end its data without closing the file, which must be synced first. */
  private static final class UnclosedStream extends FilterOutputStream {
    UnclosedStream(OutputStream file) {
      super(file);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      out.write(bytes, from, length);
    }

    @Override
    public void close() throws IOException {
      flush();
    }
  }
}
