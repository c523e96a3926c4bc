package io.nyala.storage.format;

import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.StorageFormat.Kind;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Hive's file formats: the keyword after STORED AS, and the class names that represent the format
 * in the metastore.
 */
public enum FileFormat {
  TEXTFILE(
      Kind.TEXT,
      SharedClassNames.TEXT_INPUT_FORMAT,
      SharedClassNames.TEXT_OUTPUT_FORMAT,
      SerdeClasses.LAZY_SIMPLE_SERDE),
  /** Text files that are declared with ROW FORMAT SERDE OpenCSVSerde. */
  CSV(
      Kind.CSV,
      SharedClassNames.TEXT_INPUT_FORMAT,
      SharedClassNames.TEXT_OUTPUT_FORMAT,
      SerdeClasses.OPEN_CSV_SERDE),
  ORC(
      Kind.ORC,
      "org.apache.hadoop.hive.ql.io.orc.OrcInputFormat",
      "org.apache.hadoop.hive.ql.io.orc.OrcOutputFormat",
      SerdeClasses.ORC_SERDE,
      "ORCFILE"),
  PARQUET(
      Kind.PARQUET,
      "org.apache.hadoop.hive.ql.io.parquet.MapredParquetInputFormat",
      "org.apache.hadoop.hive.ql.io.parquet.MapredParquetOutputFormat",
      "org.apache.hadoop.hive.ql.io.parquet.serde.ParquetHiveSerDe",
      "PARQUETFILE"),
  JSONFILE(
      Kind.JSON,
      SharedClassNames.TEXT_INPUT_FORMAT,
      SharedClassNames.TEXT_OUTPUT_FORMAT,
      SerdeClasses.JSON_SERDE),
  /** JSON files with HCatalog's SerDe, which Hive used before it introduced STORED AS JSONFILE. */
  JSON(
      Kind.JSON,
      SharedClassNames.TEXT_INPUT_FORMAT,
      SharedClassNames.TEXT_OUTPUT_FORMAT,
      SerdeClasses.HCATALOG_JSON_SERDE),
  SEQUENCEFILE(
      Kind.SEQUENCE,
      "org.apache.hadoop.mapred.SequenceFileInputFormat",
      "org.apache.hadoop.hive.ql.io.HiveSequenceFileOutputFormat",
      SerdeClasses.LAZY_SIMPLE_SERDE),

  /** Text files whose lines are split into columns by a regular expression. */
  REGEX(TEXTFILE, SerdeClasses.REGEX_SERDE),

  /** Like {@link #REGEX}, with the SerDe class from Hive's contrib module. */
  CONTRIB_REGEX(TEXTFILE, SerdeClasses.CONTRIB_REGEX_SERDE),

  /** Text files whose field delimiter may have several characters. */
  MULTI_DELIMIT(TEXTFILE, SerdeClasses.MULTI_DELIMIT_SERDE),

  AVRO(
      Kind.AVRO,
      "org.apache.hadoop.hive.ql.io.avro.AvroContainerInputFormat",
      "org.apache.hadoop.hive.ql.io.avro.AvroContainerOutputFormat",
      "org.apache.hadoop.hive.serde2.avro.AvroSerDe",
      "AVROFILE"),
  RCFILE(
      Kind.RCFILE,
      "org.apache.hadoop.hive.ql.io.RCFileInputFormat",
      "org.apache.hadoop.hive.ql.io.RCFileOutputFormat",
      SerdeClasses.BINARY_COLUMNAR_SERDE),
  /** RC files whose values are text. */
  RCTEXT(RCFILE, "org.apache.hadoop.hive.serde2.columnar.ColumnarSerDe");

  /** Class names that several formats share. */
  private static final class SharedClassNames {
    private static final String TEXT_INPUT_FORMAT = "org.apache.hadoop.mapred.TextInputFormat";
    private static final String TEXT_OUTPUT_FORMAT =
        "org.apache.hadoop.hive.ql.io.HiveIgnoreKeyTextOutputFormat";
  }

  private final Kind kind;
  private final String inputFormat;
  private final String outputFormat;
  private final String serde;

  /** A second keyword for the same format; empty if there is none. */
  private final String alias;

  /** Creates a format with the file layout of {@code baseFormat} and a different SerDe. */
  FileFormat(FileFormat baseFormat, String serde) {
    this(baseFormat.kind, baseFormat.inputFormat, baseFormat.outputFormat, serde);
  }

  FileFormat(Kind kind, String inputFormat, String outputFormat, String serde) {
    this(kind, inputFormat, outputFormat, serde, "");
  }

  FileFormat(Kind kind, String inputFormat, String outputFormat, String serde, String alias) {
    this.kind = kind;
    this.inputFormat = inputFormat;
    this.outputFormat = outputFormat;
    this.serde = serde;
    this.alias = alias;
  }

  /** Returns the format for a keyword of STORED AS. The keyword's case does not matter. */
  public static Optional<FileFormat> fromKeyword(String word) {
    String upper = word.toUpperCase(Locale.ROOT);
    return Arrays.stream(values())
        .filter(FileFormat::hasKeyword)
        .filter(format -> format.name().equals(upper) || format.alias.equals(upper))
        .findFirst();
  }

  /** Returns the kind of the files that have this input format and SerDe class. */
  public static Kind kindOf(String input, String serde) {
    return FormatClasses.kindOf(input, serde);
  }

  /**
   * Returns whether the format has a STORED AS keyword. The other formats are selected with ROW
   * FORMAT SERDE.
   */
  private boolean hasKeyword() {
    return switch (this) {
      case TEXTFILE, ORC, PARQUET, JSONFILE, SEQUENCEFILE, AVRO, RCFILE -> true;
      default -> false;
    };
  }

  /** Returns the kind of this format. The kind determines which reader and writer are used. */
  public Kind kind() {
    return kind;
  }

  public String inputFormat() {
    return inputFormat;
  }

  public String outputFormat() {
    return outputFormat;
  }

  public String serde() {
    return serde;
  }

  /** Converts this format into a {@link StorageFormat} with the given SerDe properties. */
  public StorageFormat toStorageFormat(Map<String, String> serdeProperties) {
    Map<String, String> all = new java.util.LinkedHashMap<>(serdeProperties);
    all.putIfAbsent("serialization.format", serdeProperties.getOrDefault("field.delim", "1"));
    return new StorageFormat(kind, inputFormat, outputFormat, serde, all);
  }

  /** Returns the keywords that STORED AS accepts, as a comma-separated list for error messages. */
  public static String storedAsKeywords() {
    return Arrays.stream(values())
        .filter(FileFormat::hasKeyword)
        .map(Enum::name)
        .collect(Collectors.joining(", "));
  }
}
