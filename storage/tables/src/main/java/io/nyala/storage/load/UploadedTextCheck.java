package io.nyala.storage.load;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdIOException;
import com.github.luben.zstd.ZstdInputStream;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.load.SourceFiles.SourceFile;
import io.nyala.storage.lzo.LzoIndexFiles;
import io.nyala.storage.text.TextCompression;
import io.nyala.storage.text.TextFiles;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.Path;

/**
 * Checks that a text table can read the files of one LOAD DATA LOCAL. Refuses files that the table
 * would show as junk rows, and compressed files that would make its queries fail. Used by one
 * thread; blocks on HDFS.
 */
final class UploadedTextCheck {
  static final String IMPORT_COMMAND = "'nyala import FILE --table TABLE'";

  private static final int HEAD_BYTES = 512;
  private static final int BUFFER_BYTES = 64 << 10;

  /**
   * Decompression stops after this multiple of a file's size, plus what is left of {@link
   * #SHARED_ALLOWANCE_BYTES}. The work thus grows with the size of the upload only.
   */
  private static final int MAX_COMPRESSION_RATIO = 30;

  private static final long SHARED_ALLOWANCE_BYTES = 256 << 20;

  /**
   * Limits the memory of a check to 8 MiB for a window of zstd, or for a block of Snappy, LZ4 or
   * raw LZO. The rest of a file that needs more stays unchecked.
   */
  private static final int MAX_MEMORY_LOG = 23;

  /** No writer makes such blocks, but four bytes of plain text give a greater length. */
  private static final long IMPOSSIBLE_BLOCK_BYTES = 128 << 20;

  /** These codecs have no magic bytes. Their files begin with the length of a block. */
  private static final Pattern BLOCK_CODEC = Pattern.compile("(?s).*\\.(snappy|lz4|lzo_deflate)");

  /** Decompressing bzip2 is about this much slower. Its end marker reveals a truncated file. */
  private static final int BZIP2_COST_FACTOR = 16;

  /** The 48 bits that end a bzip2 stream, before a checksum of 32 bits and up to 7 of padding. */
  private static final long BZIP2_END_MARKER = 0x177245385090L;

  private static final int BZIP2_TAIL_BYTES = 11;

  /**
   * A kind of content other than text.
   *
   * @param extension the extension with which a table reads such content; empty if there is none
   */
  private record Signature(String description, String extension, Pattern head) {
    Signature(String description, String extension, String head) {
      this(description, extension, Pattern.compile(head, Pattern.DOTALL));
    }
  }

  private static final List<Signature> SIGNATURES =
      List.of(
          new Signature("compressed with gzip", ".gz", "\\x1F\\x8B\\x08"),
          new Signature("compressed with bzip2", ".bz2", "BZh[1-9](1AY&SY|\\x17rE8P\\x90)"),
          new Signature("compressed with zstd", ".zst", "\\x28\\xB5\\x2F\\xFD|P\\x2A\\x4D\\x18"),
          new Signature("compressed with lzop", ".lzo", "\\x89LZO\\x00"),
          new Signature("compressed with xz", "", "\\xFD7zXZ\\x00"),
          new Signature("in the frame format of LZ4", "", "\\x04\\x22\\x4D\\x18"),
          new Signature("in the frame format of Snappy", "", "\\xFF\\x06\\x00\\x00sNaPpY"),
          new Signature("a workbook or a zip archive", "", "PK(\\x03\\x04|\\x05\\x06|\\x07\\x08)"),
          new Signature("an xls workbook or another Office file", "", "\\xD0\\xCF\\x11\\xE0"),
          new Signature("an archive", "", "7z\\xBC\\xAF|Rar!\\x1A|.{257}ustar(\\x00|  \\x00)"),
          new Signature("a Parquet file", "", "PAR1\\x15"),
          new Signature("an ORC file", "", "ORC(?=.{0,32}\\x00)"),
          new Signature("an Avro file", "", "Obj\\x01.*avro\\.(schema|codec)"),
          new Signature("an Arrow file", "", "ARROW1\\x00"),
          new Signature("a database", "", "SQLite format 3\\x00|.{8}DUCK.\\x00"),
          new Signature(
              "a PDF file or an image", "", "%PDF-\\d|\\x89PNG|\\xFF\\xD8\\xFF|GIF8[79]a"),
          new Signature(
              "text in UTF-16 or UTF-32",
              "",
              "\\xFF\\xFE|(\\x00\\x00)?\\xFE\\xFF|([^\\x00]\\x00){16}|(\\x00[^\\x00]){16}"
                  + "|([^\\x00]\\x00)+\\n\\x00|(\\x00[^\\x00])+\\x00\\n"));

  private final HdfsAccess hdfs;
  private final Runnable cancellationCheck;
  private long allowanceBytes = SHARED_ALLOWANCE_BYTES;

  UploadedTextCheck(HdfsAccess hdfs, Runnable cancellationCheck) {
    this.hdfs = hdfs;
    this.cancellationCheck = cancellationCheck;
  }

  /**
   * Checks a file.
   *
   * @param readsToEnd whether to look for damage beyond the beginning of a compressed file
   * @throws NyalaException WRONG_FILE_FORMAT
   */
  void check(SourceFile file, boolean readsToEnd) {
    if (file.bytes() == 0 || LzoIndexFiles.isIndex(file.name())) {
      return;
    }
    Path path = new Path(file.path());
    String name = file.name().toLowerCase(Locale.ROOT);
    try (FSDataInputStream in = hdfs.fileSystem(path).open(path)) {
      byte[] head = in.readNBytes(HEAD_BYTES);
      boolean beginsWithLength = head[0] == 0 && BLOCK_CODEC.matcher(name).matches();
      requireMatchingName(file, name, beginsWithLength ? Optional.empty() : signatureOf(head));
      if (TextFiles.isCompressed(name)) {
        boolean isBzip2 = name.endsWith(".bz2");
        if (isBzip2 && !hasBzip2EndMarker(in, file.bytes())) {
          throw damagedError(file);
        }
        in.seek(0);
        decompress(file, in, readsToEnd, isBzip2 ? BZIP2_COST_FACTOR : 1);
      }
    } catch (IOException e) {
      throw HdfsAccess.storageError("read", path, e);
    }
  }

  private static Optional<Signature> signatureOf(byte[] head) {
    String text = new String(head, StandardCharsets.ISO_8859_1);
    return SIGNATURES.stream().filter(kind -> kind.head().matcher(text).lookingAt()).findFirst();
  }

  private static void requireMatchingName(
      SourceFile file, String name, Optional<Signature> content) {
    if (content.isEmpty()) {
      for (String extension : List.of(".gz", ".bz2", ".zst")) {
        if (name.endsWith(extension)) {
          throw refusal(
              file, "is not compressed as its name says. Remove " + extension + " from the name");
        }
      }
    } else if (content.get().extension().isEmpty()) {
      throw notTextError(file, "is", content.get());
    } else if (!name.endsWith(content.get().extension())) {
      throw refusal(
          file,
          "is %s, which a table knows only by the name. Give it a name that ends with %s"
              .formatted(content.get().description(), content.get().extension()));
    }
  }

  private static boolean hasBzip2EndMarker(FSDataInputStream in, long length) throws IOException {
    if (length < BZIP2_TAIL_BYTES) {
      return false;
    }
    byte[] tail = new byte[BZIP2_TAIL_BYTES];
    in.readFully(length - tail.length, tail);
    BigInteger bits = new BigInteger(1, tail);
    for (int padding = 0; padding < Byte.SIZE; padding++) {
      long marker = bits.shiftRight(Integer.SIZE + padding).longValue() & 0xFFFF_FFFF_FFFFL;
      if (marker == BZIP2_END_MARKER) {
        return true;
      }
    }
    return false;
  }

  /** Reads the file with the decompressor that queries use. */
  private void decompress(SourceFile file, InputStream in, boolean readsToEnd, int costFactor) {
    Path path = new Path(file.path());
    boolean hasBlocks = BLOCK_CODEC.matcher(file.name().toLowerCase(Locale.ROOT)).matches();
    try (InputStream content =
        TextCompression.openDecompressingStream(
            hdfs.configuration(), path, new StoredBytes(in, path, hasBlocks))) {
      if (content instanceof ZstdInputStream zstd) {
        zstd.setLongMax(MAX_MEMORY_LOG);
      }
      Optional<Signature> inner = signatureOf(content.readNBytes(HEAD_BYTES));
      if (inner.isPresent()) {
        throw notTextError(file, "has content that is", inner.get());
      }
      long remaining = allowanceBytes + (costFactor > 1 ? 0 : MAX_COMPRESSION_RATIO * file.bytes());
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int count = 0; readsToEnd && count >= 0 && remaining > 0; count = content.read(buffer)) {
        cancellationCheck.run();
        remaining -= (long) count * costFactor;
      }
      allowanceBytes = Math.max(0, Math.min(allowanceBytes, remaining));
    } catch (NyalaException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      if (!exceedsMemoryLimit(e)) {
        throw damagedError(file);
      }
    }
  }

  private static boolean exceedsMemoryLimit(Exception e) {
    return e instanceof LargeBlockException
        || (e instanceof ZstdIOException zstd
            && zstd.getErrorCode() == Zstd.errFrameParameterWindowTooLarge());
  }

  private static final class LargeBlockException extends IOException {
    private static final long serialVersionUID = 1;
  }

  /**
   * Tells a failure of the file system from a damaged file, by throwing another exception. Checks
   * the lengths of blocks before the decompressor allocates them. The decompressors of blocks read
   * lengths byte by byte, and everything else in bulk.
   */
  private static final class StoredBytes extends FilterInputStream {
    private final Path path;
    private final boolean hasBlocks;
    private int blockLength;
    private long singleReads;

    StoredBytes(InputStream in, Path path, boolean hasBlocks) {
      super(new BufferedInputStream(in, BUFFER_BYTES));
      this.path = path;
      this.hasBlocks = hasBlocks;
    }

    @Override
    public int read() throws IOException {
      int next;
      try {
        next = in.read();
      } catch (IOException e) {
        throw HdfsAccess.storageError("read", path, e);
      }
      if (hasBlocks && next >= 0) {
        blockLength = blockLength << Byte.SIZE | next;
        if (++singleReads % Integer.BYTES == 0) {
          checkBlockLength(Integer.toUnsignedLong(blockLength));
        }
      }
      return next;
    }

    private static void checkBlockLength(long length) throws IOException {
      if (length >= IMPOSSIBLE_BLOCK_BYTES) {
        throw new IOException("A block has " + length + " bytes");
      }
      if (length > 1 << MAX_MEMORY_LOG) {
        throw new LargeBlockException();
      }
    }

    @Override
    public int read(byte[] target, int offset, int length) {
      try {
        return in.read(target, offset, length);
      } catch (IOException e) {
        throw HdfsAccess.storageError("read", path, e);
      }
    }
  }

  private static NyalaException damagedError(SourceFile file) {
    return wrongFormatError(
        file,
        "is incomplete or damaged, and cannot be decompressed. Get the complete file, and load it again or with "
            + IMPORT_COMMAND);
  }

  private static NyalaException notTextError(SourceFile file, String verb, Signature content) {
    return refusal(
        file,
        verb + " " + content.description() + ", but the table needs lines of text. Convert it");
  }

  private static NyalaException refusal(SourceFile file, String problemAndAdvice) {
    return wrongFormatError(file, problemAndAdvice + ", or load it with " + IMPORT_COMMAND);
  }

  private static NyalaException wrongFormatError(SourceFile file, String problemAndAdvice) {
    return HiveErrors.moveTaskError(
        ErrorCode.WRONG_FILE_FORMAT,
        "Wrong file format. The file "
            + file.name().substring(file.name().indexOf('-') + 1)
            + " "
            + problemAndAdvice
            + ". Nothing was loaded");
  }
}
