package io.nyala.storage.iceberg;

import io.nyala.spi.catalog.TableName;
import io.nyala.storage.hdfs.HdfsAccess;
import java.io.IOException;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.Path;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.io.SeekableInputStream;

/**
 * Gives the Iceberg library read-only access to the files of one table, on behalf of one user.
 * Files outside the table's permitted directories are rejected. Thread-safe.
 */
@SuppressWarnings("serial") // FileIO extends Serializable, but this class is never serialized.
final class MetadataFiles implements FileIO {
  /**
   * Maximum size of a manifest or manifest list. The limit protects the heap, because the library
   * holds all entries of a manifest list in memory. A normal manifest has at most about 8 MB.
   */
  static final long MAX_FILE_BYTES = 128L << 20;

  private final HdfsAccess hdfs;
  private final PermittedDirectories directories;

  MetadataFiles(HdfsAccess hdfs, PermittedDirectories directories) {
    this.hdfs = hdfs;
    this.directories = directories;
  }

  @Override
  public InputFile newInputFile(String location) {
    return newInputFile(location, -1);
  }

  @Override
  public InputFile newInputFile(String location, long length) {
    return new Input(
        hdfs,
        directories.table(),
        location,
        new Path(directories.requirePermitted(location)),
        length);
  }

  @Override
  public OutputFile newOutputFile(String location) {
    throw new UnsupportedOperationException(
        "Cannot create a file, because MetadataFiles is read-only. Use WritableFiles");
  }

  @Override
  public void deleteFile(String location) {
    throw new UnsupportedOperationException(
        "Cannot delete a file, because MetadataFiles is read-only. Use WritableFiles");
  }

  /**
   * A file that the Iceberg library reads.
   *
   * @param knownLength length in bytes; negative if the file system must be asked
   */
  private record Input(
      HdfsAccess hdfs, TableName table, String location, Path path, long knownLength)
      implements InputFile {
    @Override
    public long getLength() {
      if (knownLength >= 0) {
        return knownLength;
      }
      try {
        long length = hdfs.fileSystem(path).getFileStatus(path).getLen();
        requireWithinSizeLimit(table, length);
        return length;
      } catch (IOException e) {
        throw HdfsAccess.storageError("read", path, e);
      }
    }

    @Override
    public SeekableInputStream newStream() {
      requireWithinSizeLimit(table, knownLength);
      try {
        return new SeekableInput(table, hdfs.fileSystem(path).open(path));
      } catch (IOException e) {
        throw HdfsAccess.storageError("read", path, e);
      }
    }

    @Override
    public boolean exists() {
      return hdfs.statusOrNull(path) != null;
    }
  }

  private static void requireWithinSizeLimit(TableName table, long bytes) {
    if (bytes > MAX_FILE_BYTES) {
      throw IcebergErrors.unsupportedTableError(
          table,
          "it has a manifest or manifest list of more than "
              + (MAX_FILE_BYTES >> 20)
              + " MB. Rewrite its manifests with another engine");
    }
  }

  /**
   * An input stream that enforces {@link #MAX_FILE_BYTES} during reading, because the file length
   * recorded in the table's metadata may be wrong.
   */
  private static final class SeekableInput extends SeekableInputStream {
    private final TableName table;
    private final FSDataInputStream in;

    SeekableInput(TableName table, FSDataInputStream in) {
      this.table = table;
      this.in = in;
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
    public int read() throws IOException {
      return in.read();
    }

    @Override
    public int read(byte[] target, int from, int count) throws IOException {
      requireWithinSizeLimit(table, in.getPos());
      return in.read(target, from, count);
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
