package io.nyala.storage.format;

import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.StorageFormat.Kind;

/** The class names of the SerDes that Nyala implements. */
public final class SerdeClasses {
  public static final String LAZY_SIMPLE_SERDE =
      "org.apache.hadoop.hive.serde2.lazy.LazySimpleSerDe";
  public static final String OPEN_CSV_SERDE = "org.apache.hadoop.hive.serde2.OpenCSVSerde";
  public static final String REGEX_SERDE = "org.apache.hadoop.hive.serde2.RegexSerDe";
  public static final String CONTRIB_REGEX_SERDE =
      "org.apache.hadoop.hive.contrib.serde2.RegexSerDe";
  public static final String MULTI_DELIMIT_SERDE =
      "org.apache.hadoop.hive.serde2.MultiDelimitSerDe";

  /** The name of MultiDelimitSerDe before Hive 4.0. */
  public static final String CONTRIB_MULTI_DELIMIT_SERDE =
      "org.apache.hadoop.hive.contrib.serde2.MultiDelimitSerDe";

  public static final String BINARY_COLUMNAR_SERDE =
      "org.apache.hadoop.hive.serde2.columnar.LazyBinaryColumnarSerDe";
  public static final String ORC_SERDE = "org.apache.hadoop.hive.ql.io.orc.OrcSerde";

  public static final String JSON_SERDE = "org.apache.hadoop.hive.serde2.JsonSerDe";
  public static final String HCATALOG_JSON_SERDE = "org.apache.hive.hcatalog.data.JsonSerDe";
  public static final String OPENX_JSON_SERDE = "org.openx.data.jsonserde.JsonSerDe";
  public static final String AMAZON_JSON_SERDE = "com.amazon.elasticmapreduce.JsonSerde";
  public static final String CLOUDERA_JSON_SERDE = "com.cloudera.hive.serde.JSONSerDe";
  public static final String CONTRIB_JSON_SERDE = "org.apache.hadoop.hive.contrib.serde2.JsonSerde";
  public static final String PROOFPOINT_JSON_SERDE = "com.proofpoint.hive.serde.JsonSerde";

  /** The name of HCatalog's JsonSerDe before Hive 0.12. */
  private static final String OLD_HCATALOG_JSON_SERDE = "org.apache.hcatalog.data.JsonSerDe";

  /** The SerDe that became Hive's OpenCSVSerde. */
  private static final String BIZO_CSV_SERDE = "com.bizo.hive.serde.csv.CSVSerde";

  private SerdeClasses() {}

  /** Returns how a SerDe parses a line: TEXT, CSV or JSON. UNSUPPORTED if it reads no lines. */
  static Kind lineKindOf(String serde) {
    return switch (serde) {
      case LAZY_SIMPLE_SERDE,
          REGEX_SERDE,
          CONTRIB_REGEX_SERDE,
          MULTI_DELIMIT_SERDE,
          CONTRIB_MULTI_DELIMIT_SERDE ->
          Kind.TEXT;
      case OPEN_CSV_SERDE, BIZO_CSV_SERDE -> Kind.CSV;
      case JSON_SERDE,
          HCATALOG_JSON_SERDE,
          OLD_HCATALOG_JSON_SERDE,
          OPENX_JSON_SERDE,
          AMAZON_JSON_SERDE,
          CLOUDERA_JSON_SERDE,
          CONTRIB_JSON_SERDE,
          PROOFPOINT_JSON_SERDE ->
          Kind.JSON;
      default -> Kind.UNSUPPORTED;
    };
  }

  /**
   * Returns the kind that decides how rows are encoded. For sequence files, that is the kind of
   * text files with the same SerDe. For all other formats, it is their own kind.
   */
  public static Kind rowKindOf(StorageFormat format) {
    return format.kind() == Kind.SEQUENCE ? lineKindOf(format.serdeLibrary()) : format.kind();
  }

  /**
   * Returns whether the format uses RegexSerDe, which reads each column from a capturing group of a
   * regular expression.
   */
  public static boolean isRegex(StorageFormat format) {
    return format.serdeLibrary().equals(REGEX_SERDE)
        || format.serdeLibrary().equals(CONTRIB_REGEX_SERDE);
  }

  /** Returns whether the delimiter between fields is a string instead of one byte. */
  public static boolean isMultiDelimited(StorageFormat format) {
    return format.serdeLibrary().equals(MULTI_DELIMIT_SERDE)
        || format.serdeLibrary().equals(CONTRIB_MULTI_DELIMIT_SERDE);
  }
}
