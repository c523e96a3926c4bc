package io.nyala.storage.text;

import com.github.luben.zstd.ZstdInputStream;
import com.github.luben.zstd.ZstdOutputStream;
import io.airlift.compress.hadoop.HadoopStreams;
import io.airlift.compress.lz4.Lz4HadoopStreams;
import io.airlift.compress.lzo.LzoHadoopStreams;
import io.airlift.compress.lzo.LzopHadoopStreams;
import io.airlift.compress.snappy.SnappyHadoopStreams;
import io.airlift.compress.zstd.ZstdHadoopStreams;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.format.FormatClasses;
import io.nyala.storage.format.NativeCodecs;
import io.nyala.storage.lzo.LzoIndexFiles;
import io.nyala.storage.lzo.LzopInputStream;
import io.nyala.storage.sequence.HadoopCodec;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Locale;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorOutputStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.io.compress.CompressionCodec;
import org.apache.hadoop.io.compress.CompressionCodecFactory;
import org.apache.hadoop.io.compress.DecompressorStream;
import org.apache.hadoop.io.compress.zlib.BuiltInGzipDecompressor;

/**
 * Compresses and decompresses text files. The codec is found by the file's extension, as in Hadoop.
 * Where Hadoop's codec needs Hadoop's native library, this class uses another implementation.
 */
public final class TextCompression {
  /** Old versions of Hadoop's LzoCodec cannot read larger blocks. */
  private static final int LZO_BLOCK_BYTES = 64 << 10;

  /** The setting that gives new files an extension, such as {@code .csv}. */
  public static final String EXTENSION_SETTING = "hive.output.file.extension";

  private static final List<HadoopStreams> JAVA_CODECS =
      List.of(
          new ZstdHadoopStreams(),
          new SnappyHadoopStreams(),
          new Lz4HadoopStreams(),
          new LzoHadoopStreams(LZO_BLOCK_BYTES),
          new LzopHadoopStreams());

  /** With Hadoop's default of 4 KiB, inflating takes a fifth longer. */
  private static final int GZIP_INPUT_BYTES = 64 << 10;

  private TextCompression() {}

  /**
   * Opens a decompressing stream.
   *
   * @throws NyalaException NOT_SUPPORTED for a codec that cannot run in this process
   */
  public static InputStream openDecompressingStream(
      Configuration hadoop, Path path, InputStream file) throws IOException {
    String name = path.getName().toLowerCase(Locale.ROOT);
    if (name.endsWith(".zst") && NativeCodecs.hasZstd()) {
      return new ZstdInputStream(file);
    }
    if (name.endsWith(".lzo")) {
      return new LzopInputStream(file, path.toString());
    }
    if (name.endsWith(".gz")) {
      return new DecompressorStream(file, new BuiltInGzipDecompressor(), GZIP_INPUT_BYTES) {
        @Override
        public void close() throws IOException {
          try {
            super.close();
          } finally {
            decompressor.end(); // frees native memory
          }
        }
      };
    }
    for (HadoopStreams streams : JAVA_CODECS) {
      if (name.endsWith(streams.getDefaultFileExtension())) {
        return streams.createInputStream(file);
      }
    }
    CompressionCodec codec = new CompressionCodecFactory(hadoop).getCodec(path);
    if (codec == null) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "File "
              + path
              + " cannot be read: it is compressed with an unsupported codec. Rewrite the file"
              + " with another codec");
    }
    try {
      return codec.createInputStream(file);
    } catch (RuntimeException | LinkageError e) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "File "
              + path
              + " cannot be decompressed: the server cannot use the native library of "
              + codec.getClass().getSimpleName()
              + ". Rewrite the file with another codec",
          e);
    }
  }

  /**
   * Opens a compressing stream. The file's extension selects the codec and must be one that {@link
   * #openDecompressingStream} supports.
   */
  public static OutputStream createCompressingStream(String fileName, OutputStream file)
      throws IOException {
    String name = fileName.toLowerCase(Locale.ROOT);
    if (name.endsWith(".zst") && NativeCodecs.hasZstd()) {
      return new ZstdOutputStream(file);
    }
    for (HadoopStreams streams : JAVA_CODECS) {
      if (name.endsWith(streams.getDefaultFileExtension())) {
        return streams.createOutputStream(file);
      }
    }
    if (name.endsWith(".bz2")) {
      return new BZip2CompressorOutputStream(file);
    }
    return name.endsWith(".gz")
        ? new GZIPOutputStream(file, GZIP_INPUT_BYTES)
        : new DeflaterOutputStream(file);
  }

  /** Returns the memory that the compressor of a file needs. */
  static long compressorBytes(String extension) {
    return extension.endsWith(".bz2") ? 10 << 20 : extension.endsWith(".zst") ? 4 << 20 : 1 << 20;
  }

  /**
   * Returns the extension of a table's new files; empty if they need none. For text files, it ends
   * with the extension of their codec.
   *
   * @param storage storage format, merged with the table's and the session's properties
   * @throws NyalaException NOT_SUPPORTED for an unknown codec or an unusable extension
   */
  public static String extensionOfNewFiles(StorageFormat storage) {
    String codec =
        switch (storage.kind()) {
          case TEXT, CSV, JSON ->
              FormatClasses.isLzoText(storage)
                  ? ".lzo"
                  : HadoopCodec.textExtension(storage.serdeProperties());
          default -> "";
        };
    String wanted = storage.serdeProperties().getOrDefault(EXTENSION_SETTING, "").strip();
    String extension = wanted.endsWith(codec) ? wanted : wanted + codec;
    if (!wanted.matches("[\\w.-]{0,30}")
        || LzoIndexFiles.isIndex(extension)
        || (codec.isEmpty() && TextFiles.isCompressed(extension))) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Files cannot be written with "
              + EXTENSION_SETTING
              + "='"
              + wanted
              + "'; use up to 30 letters, digits and dots that do not name another codec");
    }
    return extension;
  }
}
