package io.nyala.storage.format;

import io.nyala.spi.catalog.StorageFormat;

/** The class names of Hive's SerDes. */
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

  private SerdeClasses() {}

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
