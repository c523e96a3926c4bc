package io.nyala.storage.hdfs;

import io.nyala.spi.memory.MemoryContext;
import java.io.IOException;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSInputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FilterFileSystem;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;

/**
 * A file system that prefetches the end of one file. It serves files that are read without the file
 * cache. ORC and Parquet readers read the footer first and then the data before it. Each request to
 * a DataNode costs as much CPU time as transferring a few hundred KiB. This class saves requests by
 * fetching the whole tail of the file, or all of a small file, at once.
 */
public final class TailPrefetchFileSystem extends FilterFileSystem {
  /**
   * Number of bytes fetched from the end of a file. In most files these bytes contain the file
   * footer and the footer of the last ORC stripe.
   */
  static final int TAIL_BYTES = 64 << 10;

  /** A file of up to this length is fetched completely. */
  static final int SMALL_FILE_MAX_BYTES = 512 << 10;

  private final Path file;
  private final long length;
  private final MemoryContext memory;

  /**
   * Creates a view for one file.
   *
   * @param length length of the file
   * @param memory the memory context in which the fetched bytes are reserved while the file is open
   */
  public TailPrefetchFileSystem(
      FileSystem fileSystem, Path file, long length, MemoryContext memory) {
    super(fileSystem);
    this.file = file;
    this.length = length;
    this.memory = memory;
  }

  @Override
  public FSDataInputStream open(Path path, int bufferSize) throws IOException {
    FSDataInputStream input = super.open(path, bufferSize);
    return path.equals(file)
        ? new FSDataInputStream(
            new TailBufferedInput(input, length, memory.createChild("file end")))
        : input;
  }

  /** Does nothing: the underlying file system is shared and stays open. */
  @Override
  public void close() {}

  /**
   * Serves positioned reads at the end of the file from memory. Sequential reads are not buffered.
   * Only one thread at a time may use the stream.
   */
  private static final class TailBufferedInput extends FSInputStream {
    private final FSDataInputStream input;
    private final long length;
    private final long tailStart;
    private final MemoryContext memory;
    private byte @Nullable [] tail;

    TailBufferedInput(FSDataInputStream input, long length, MemoryContext memory) {
      this.input = input;
      this.length = length;
      this.tailStart = length <= SMALL_FILE_MAX_BYTES ? 0 : length - TAIL_BYTES;
      this.memory = memory;
    }

    @Override
    public int read(long from, byte[] buffer, int offset, int count) throws IOException {
      int size = (int) Math.min(length - tailStart, SMALL_FILE_MAX_BYTES);
      boolean isInTail = from >= tailStart && from < length && count > 0;
      if (!isInTail || (tail == null && !memory.tryReserve(size))) {
        return input.read(from, buffer, offset, count);
      }
      byte[] tailBytes = tail;
      if (tailBytes == null) {
        tailBytes = new byte[size];
        input.readFully(tailStart, tailBytes);
        tail = tailBytes;
      }
      int bytesToCopy = (int) Math.min(count, length - from);
      System.arraycopy(tailBytes, (int) (from - tailStart), buffer, offset, bytesToCopy);
      return bytesToCopy;
    }

    @Override
    public void readFully(long from, byte[] buffer, int offset, int count) throws IOException {
      if (from < tailStart) {
        input.readFully(from, buffer, offset, count);
      } else {
        super.readFully(from, buffer, offset, count);
      }
    }

    @Override
    public int read() throws IOException {
      return input.read();
    }

    @Override
    public int read(byte[] buffer, int offset, int count) throws IOException {
      return input.read(buffer, offset, count);
    }

    @Override
    public void seek(long target) throws IOException {
      input.seek(target);
    }

    @Override
    public long getPos() throws IOException {
      return input.getPos();
    }

    @Override
    public boolean seekToNewSource(long target) throws IOException {
      return input.seekToNewSource(target);
    }

    @Override
    public void close() throws IOException {
      tail = null;
      memory.close();
      input.close();
    }
  }
}
