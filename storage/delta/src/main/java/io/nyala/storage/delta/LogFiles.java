package io.nyala.storage.delta;

import io.delta.kernel.defaults.engine.DefaultEngine;
import io.delta.kernel.defaults.engine.fileio.FileIO;
import io.delta.kernel.defaults.engine.fileio.InputFile;
import io.delta.kernel.defaults.engine.fileio.OutputFile;
import io.delta.kernel.defaults.engine.fileio.SeekableInputStream;
import io.delta.kernel.engine.Engine;
import io.delta.kernel.engine.MetricsReporter;
import io.delta.kernel.internal.util.Utils;
import io.delta.kernel.utils.CloseableIterator;
import io.delta.kernel.utils.FileStatus;
import io.nyala.storage.filesystem.FileIdentity;
import io.nyala.storage.hdfs.HdfsAccess;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;

/**
 * Gives delta-kernel read access to the log of one table, through {@link HdfsAccess}. The log's
 * directory is listed only once, so all steps of one operation see the same commits. Used by one
 * thread.
 */
final class LogFiles implements FileIO {
  /** The kernel holds each line of a JSON file in memory, several times. */
  private static final int MAX_LINE_BYTES = 32 << 20;

  /** Tells a failure of the file system from the IOException of a parser. */
  static final class StorageFailure extends IOException {
    StorageFailure(IOException cause) {
      super(cause);
    }
  }

  private final DeltaDirectory directory;
  private @Nullable NavigableMap<String, FileStatus> filesByName;

  LogFiles(DeltaDirectory directory) {
    this.directory = directory;
  }

  /** The engine does not log a report for each snapshot, as the default engine would. */
  Engine newEngine() {
    return new DefaultEngine(this) {
      @Override
      public List<MetricsReporter> getMetricsReporters() {
        return List.of();
      }
    };
  }

  @Override
  public CloseableIterator<FileStatus> listFrom(String path) throws IOException {
    if (filesByName == null) {
      filesByName = list();
    }
    return Utils.toCloseableIterator(
        filesByName.tailMap(new Path(path).getName(), true).values().iterator());
  }

  /** Returns the commit with a number if the listing has shown it, or else null. */
  @Nullable FileStatus listedCommit(long number) {
    return filesByName == null ? null : filesByName.get(directory.commitFile(number).getName());
  }

  private NavigableMap<String, FileStatus> list() throws IOException {
    Path log = new Path(directory.logDirectory());
    NavigableMap<String, FileStatus> files = new TreeMap<>();
    try {
      var entries = directory.hdfs().fileSystem(log).listStatusIterator(log);
      while (entries.hasNext()) {
        var entry = entries.next();
        String name = entry.getPath().getName();
        if (entry.isFile()) {
          files.put(
              name,
              FileStatus.of(
                  directory.logDirectory() + name,
                  entry.getLen(),
                  FileIdentity.modificationTime(entry)));
        }
      }
    } catch (FileNotFoundException e) {
      throw e;
    } catch (IOException e) {
      throw new StorageFailure(e);
    }
    return files;
  }

  @Override
  public FileStatus getFileStatus(String path) throws IOException {
    var status = directory.hdfs().statusOrNull(toReadablePath(path));
    if (status == null) {
      throw new FileNotFoundException(path);
    }
    return FileStatus.of(path, status.getLen(), FileIdentity.modificationTime(status));
  }

  /**
   * Hides {@code _last_checkpoint}. That hint only shortens a listing, which Hadoop cannot begin in
   * the middle, and the kernel sleeps for seconds if the hint is damaged.
   */
  private Path toReadablePath(String path) throws FileNotFoundException {
    if (path.endsWith("/_last_checkpoint")) {
      throw new FileNotFoundException(path);
    }
    return new Path(directory.requireInside(path));
  }

  @Override
  public String resolvePath(String path) {
    return path;
  }

  @Override
  public InputFile newInputFile(String path, long size) {
    return new InputFile() {
      @Override
      public long length() throws IOException {
        return size > 0 ? size : getFileStatus(path).getSize();
      }

      @Override
      public String path() {
        return path;
      }

      @Override
      public SeekableInputStream newStream() throws IOException {
        Path file = toReadablePath(path);
        try {
          return new LogInput(
              directory.hdfs().fileSystem(file).open(file), !path.endsWith(".parquet"));
        } catch (FileNotFoundException e) {
          throw e;
        } catch (IOException e) {
          throw new StorageFailure(e);
        }
      }
    };
  }

  private final class LogInput extends SeekableInputStream {
    private final FSDataInputStream in;
    private final boolean hasLines;
    private int lineBytes;

    LogInput(FSDataInputStream in, boolean hasLines) {
      this.in = in;
      this.hasLines = hasLines;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      int count;
      try {
        count = in.read(buffer, offset, length);
      } catch (IOException e) {
        throw new StorageFailure(e);
      }
      for (int i = 0; hasLines && i < count; i++) {
        lineBytes = buffer[offset + i] == '\n' ? 0 : lineBytes + 1;
      }
      if (lineBytes > MAX_LINE_BYTES) {
        throw directory.unsupported(
            "its log has a line of more than 32 MB. Let Spark write a checkpoint");
      }
      return count;
    }

    @Override
    public int read() throws IOException {
      return in.read();
    }

    @Override
    public void readFully(byte[] buffer, int offset, int length) throws IOException {
      if (readNBytes(buffer, offset, length) < length) {
        throw new EOFException();
      }
    }

    @Override
    public long getPos() throws IOException {
      return in.getPos();
    }

    @Override
    public void seek(long position) throws IOException {
      in.seek(position);
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }

  @Override
  public Optional<String> getConf(String key) {
    return Optional.empty();
  }

  @Override
  public boolean mkdirs(String path) {
    throw readOnlyError();
  }

  @Override
  public OutputFile newOutputFile(String path) {
    throw readOnlyError();
  }

  @Override
  public boolean delete(String path) {
    throw readOnlyError();
  }

  @Override
  public void copyFileAtomically(String source, String target, boolean overwrite) {
    throw readOnlyError();
  }

  private static UnsupportedOperationException readOnlyError() {
    return new UnsupportedOperationException("Delta Lake tables are only read");
  }
}
