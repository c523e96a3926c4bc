package io.nyala.storage.load;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.load.SourceFiles.SourceFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.Path;
import org.apache.orc.FileFormatException;
import org.apache.orc.OrcFile;
import org.apache.orc.Reader;

/**
 * Checks that a file has a table's storage format, using the magic numbers at the file's start and
 * end.
 */
final class FileFormatCheck {
  private final HdfsAccess hdfs;

  FileFormatCheck(HdfsAccess hdfs) {
    this.hdfs = hdfs;
  }

  /** Formats whose files begin with a magic number. */
  private enum MagicFormat {
    ORC("orc.OrcInputFormat", "ORC", 4),
    PARQUET("MapredParquetInputFormat", "PAR1", 4),
    SEQUENCE_FILE("SequenceFileInputFormat", "SEQ\u0006", 0),
    AVRO("AvroContainerInputFormat", "Obj\u0001", 0),
    RC_FILE("RCFileInputFormat", "RCF\u0001", 0),
    /**
     * An RC file in the old layout. It starts like a sequence file whose key class is Hive's {@code
     * RCFile$KeyBuffer}.
     */
    OLD_RC_FILE("RCFileInputFormat", "SEQ\u0006-org.apache.hadoop.hive.ql.io.RCFile$KeyBuffer", 0);

    /** The end of the class name of the Hadoop input format that reads this file format. */
    private final String inputFormatSuffix;

    private final String magic;

    /**
     * Number of bytes from the start of the trailing magic number to the end of the file; 0 if the
     * format has no trailing magic number.
     */
    private final int trailingMagicOffsetFromEnd;

    MagicFormat(String inputFormatSuffix, String magic, int trailingMagicOffsetFromEnd) {
      this.inputFormatSuffix = inputFormatSuffix;
      this.magic = magic;
      this.trailingMagicOffsetFromEnd = trailingMagicOffsetFromEnd;
    }

    boolean matches(FSDataInputStream in, long length) throws IOException {
      return length >= 2L * magic.length() + 1
          && hasMagicAt(in, 0)
          && (trailingMagicOffsetFromEnd == 0
              || hasMagicAt(in, length - trailingMagicOffsetFromEnd));
    }

    private boolean hasMagicAt(FSDataInputStream in, long position) throws IOException {
      byte[] found = new byte[magic.length()];
      in.readFully(position, found);
      return magic.equals(new String(found, StandardCharsets.ISO_8859_1));
    }
  }

  /**
   * Checks that a file has the given input format. Returns the number of rows for an ORC file, and
   * -1 for other formats.
   */
  long checkAndCountRows(SourceFile file, String inputFormat) {
    requireFormat(file, inputFormat, "");
    return inputFormat.endsWith(MagicFormat.ORC.inputFormatSuffix)
        ? readOrcRowCount(new Path(file.path()))
        : -1;
  }

  /** Checks that a file has the given input format. The error message ends with the advice. */
  void requireFormat(SourceFile file, String inputFormat, String advice) {
    Path path = new Path(file.path());
    MagicFormat actual = null;
    try (FSDataInputStream in = hdfs.fileSystem(path).open(path)) {
      for (MagicFormat format : MagicFormat.values()) {
        if (format.matches(in, file.bytes())) {
          actual = format == MagicFormat.OLD_RC_FILE ? MagicFormat.RC_FILE : format;
        }
      }
    } catch (IOException e) {
      throw HdfsAccess.storageError("read", path, e);
    }
    MagicFormat expected = null;
    for (MagicFormat format : MagicFormat.values()) {
      if (expected == null && inputFormat.endsWith(format.inputFormatSuffix)) {
        expected = format;
      }
    }
    if (actual != expected) {
      throw wrongFormatError(path, expected, actual, advice);
    }
  }

  private long readOrcRowCount(Path path) {
    OrcFile.ReaderOptions options =
        OrcFile.readerOptions(hdfs.configuration()).filesystem(hdfs.fileSystem(path));
    try (Reader reader = OrcFile.createReader(path, options)) {
      return reader.getNumberOfRows();
    } catch (FileFormatException e) {
      throw wrongFormatError(path, MagicFormat.ORC, null, "");
    } catch (IOException e) {
      throw HdfsAccess.storageError("read", path, e);
    }
  }

  private static NyalaException wrongFormatError(
      Path path,
      @org.jspecify.annotations.Nullable MagicFormat expected,
      @org.jspecify.annotations.Nullable MagicFormat actual,
      String advice) {
    return HiveErrors.moveTaskError(
        ErrorCode.WRONG_FILE_FORMAT,
        "Wrong file format. Please check the file's format. "
            + path
            + " is "
            + displayName(actual)
            + ", the table needs "
            + displayName(expected)
            + advice);
  }

  private static String displayName(@org.jspecify.annotations.Nullable MagicFormat format) {
    return format == null ? "text or unknown" : format.name();
  }
}
