package io.nyala.storage.format;

import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.StorageFormat.Kind;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Recognizes the class names of input and output formats, including those of old versions and of
 * third parties. Nyala never loads these classes: a name only selects one of its own readers.
 */
public final class FormatClasses {
  private static final Set<String> LZO_INPUT_FORMATS =
      Set.of(
          "com.hadoop.mapred.DeprecatedLzoTextInputFormat",
          "com.hadoop.mapreduce.LzoTextInputFormat",
          "com.twitter.elephantbird.mapred.input.DeprecatedLzoTextInputFormat",
          "com.twitter.elephantbird.mapreduce.input.LzoTextInputFormat");

  private static final Map<String, FileFormat> OTHER_INPUT_FORMATS =
      Map.of(
          "org.apache.hadoop.mapred.lib.CombineTextInputFormat", FileFormat.TEXTFILE,
          "org.apache.hadoop.mapred.lib.NLineInputFormat", FileFormat.TEXTFILE,
          "parquet.hive.DeprecatedParquetInputFormat", FileFormat.PARQUET,
          "parquet.hive.MapredParquetInputFormat", FileFormat.PARQUET,
          "com.cloudera.impala.hive.serde.ParquetInputFormat", FileFormat.PARQUET);

  private static final Map<String, FileFormat> OTHER_OUTPUT_FORMATS =
      Map.of(
          "org.apache.hadoop.mapred.TextOutputFormat", FileFormat.TEXTFILE,
          "parquet.hive.DeprecatedParquetOutputFormat", FileFormat.PARQUET,
          "parquet.hive.MapredParquetOutputFormat", FileFormat.PARQUET,
          "com.cloudera.impala.hive.serde.ParquetOutputFormat", FileFormat.PARQUET);

  /** The output formats whose names Hive replaces before it stores a table. */
  private static final Map<String, FileFormat> REPLACED_OUTPUT_FORMATS =
      Map.of(
          "org.apache.hadoop.hive.ql.io.IgnoreKeyTextOutputFormat", FileFormat.TEXTFILE,
          "org.apache.hadoop.mapred.SequenceFileOutputFormat", FileFormat.SEQUENCEFILE);

  private static final String OLD_PARQUET_SERDE = "parquet.hive.serde.ParquetHiveSerDe";

  private FormatClasses() {}

  /** Returns the format of the files that an input format reads. */
  public static Optional<FileFormat> ofInputFormat(String name) {
    if (LZO_INPUT_FORMATS.contains(name)) {
      return Optional.of(FileFormat.TEXTFILE);
    }
    for (FileFormat format : FileFormat.values()) {
      if (format.inputFormat().equals(name)) {
        return Optional.of(format);
      }
    }
    return Optional.ofNullable(OTHER_INPUT_FORMATS.get(name));
  }

  /** Returns the format of the files that usually go with a SerDe. */
  public static Optional<FileFormat> ofSerde(String serde) {
    return Arrays.stream(FileFormat.values())
        .filter(format -> kindOf(format.inputFormat(), serde) != Kind.UNSUPPORTED)
        .findFirst();
  }

  static Kind kindOf(String input, String serde) {
    FileFormat files = ofInputFormat(input).orElse(null);
    if (files == null) {
      return Kind.UNSUPPORTED;
    }
    Kind lines = SerdeClasses.lineKindOf(serde);
    if (files == FileFormat.TEXTFILE) {
      return lines;
    }
    boolean isReadable =
        switch (files) {
          case SEQUENCEFILE -> lines != Kind.UNSUPPORTED;
          case PARQUET -> serde.equals(files.serde()) || serde.equals(OLD_PARQUET_SERDE);
          case RCFILE -> serde.equals(files.serde()) || serde.equals(FileFormat.RCTEXT.serde());
          default -> serde.equals(files.serde());
        };
    return isReadable ? files.kind() : Kind.UNSUPPORTED;
  }

  /** Returns the name under which Hive stores an output format. */
  public static String storedOutputFormat(String name) {
    FileFormat replacement = REPLACED_OUTPUT_FORMATS.get(name);
    return replacement == null ? name : replacement.outputFormat();
  }

  /** Returns whether the output format writes the kind of files that the input format reads. */
  public static boolean hasMatchingOutputFormat(StorageFormat format) {
    String output = storedOutputFormat(format.outputFormat());
    return output.isEmpty()
        || ofInputFormat(format.inputFormat())
            .map(
                files ->
                    output.equals(files.outputFormat())
                        || OTHER_OUTPUT_FORMATS.get(output) == files)
            .orElse(true);
  }

  /** Returns whether Hive reads only the files of the format whose names end with {@code .lzo}. */
  public static boolean isLzoText(StorageFormat format) {
    return LZO_INPUT_FORMATS.contains(format.inputFormat());
  }
}
