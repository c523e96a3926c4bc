package io.nyala.storage.sequence;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.format.OutputCompression;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The compression codecs that the header of a sequence file or RC file can specify, by the name of
 * a Hadoop class. Nyala implements the codecs itself and never loads these classes, for two
 * reasons. The content of a file must not decide which code runs, and some of the classes need
 * native libraries.
 */
public enum HadoopCodec {
  ZLIB("org.apache.hadoop.io.compress.DefaultCodec", "org.apache.hadoop.io.compress.DeflateCodec"),
  GZIP("org.apache.hadoop.io.compress.GzipCodec"),
  BZIP2("org.apache.hadoop.io.compress.BZip2Codec"),
  SNAPPY("org.apache.hadoop.io.compress.SnappyCodec"),
  LZ4("org.apache.hadoop.io.compress.Lz4Codec"),
  ZSTD("org.apache.hadoop.io.compress.ZStandardCodec"),
  LZO("com.hadoop.compression.lzo.LzoCodec", "org.apache.hadoop.io.compress.LzoCodec");

  /** LZO in the container of lzop. Sequence and RC files have their own container. */
  private static final List<String> LZOP_CLASS_NAMES =
      List.of("com.hadoop.compression.lzo.LzopCodec", "org.apache.hadoop.io.compress.LzopCodec");

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
  private final List<String> classNames;

  HadoopCodec(String... classNames) {
    this.classNames = List.of(classNames);
  }

  public String className() {
    return classNames.get(0);
  }

  static Optional<HadoopCodec> forClassName(String className) {
    return Arrays.stream(values()).filter(codec -> codec.classNames.contains(className)).findAny();
  }

  static String joinedClassNames() {
    return Arrays.stream(values()).map(HadoopCodec::className).collect(Collectors.joining(", "));
  }

  /**
   * Returns the codec that the properties specify for new files; empty if the files are not to be
   * compressed.
   *
   * @throws NyalaException NOT_SUPPORTED for an unknown codec
   */
  public static Optional<HadoopCodec> forWriting(Map<String, String> properties) {
    String name = properties.get(OutputCompression.CODEC);
    if (name == null) {
      return Optional.empty();
    }
    Optional<HadoopCodec> codec =
        LZOP_CLASS_NAMES.contains(name.trim()) ? Optional.of(LZO) : forClassName(name.trim());
    if (codec.isEmpty()) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Files cannot be written with "
              + OutputCompression.CODEC
              + "='"
              + name
              + "'; use one of "
              + joinedClassNames()
              + ", "
              + LZOP_CLASS_NAMES.get(0));
    }
    return codec;
  }

  /** Returns the extension of new text files with the codec of {@link #forWriting}, if any. */
  public static String textExtension(Map<String, String> properties) {
    if (LZOP_CLASS_NAMES.contains(properties.getOrDefault(OutputCompression.CODEC, "").trim())) {
      return ".lzo";
    }
    return forWriting(properties).map(HadoopCodec::extension).orElse("");
  }

  private String extension() {
    return switch (this) {
      case ZLIB -> ".deflate";
      case GZIP -> ".gz";
      case BZIP2 -> ".bz2";
      case SNAPPY -> ".snappy";
      case LZ4 -> ".lz4";
      case ZSTD -> ".zst";
      case LZO -> ".lzo_deflate";
    };
  }
}
