package io.nyala.storage.text;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.storage.format.SerdeClasses;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;

/** Determines how to read a text file, based on the file name and the table's parameters. */
public final class TextFiles {
  /**
   * A file is divided into splits only if its header has at most this many lines. A longer header
   * might extend beyond the first split.
   */
  private static final int MAX_SPLITTABLE_HEADER_LINES = 100;

  private TextFiles() {}

  /**
   * Checks that the properties of a table in a text format are supported.
   *
   * @param storage storage format, merged with the table properties
   * @throws io.nyala.spi.error.NyalaException NOT_SUPPORTED if a property has an unsupported value
   */
  public static void requireSupportedProperties(StorageFormat storage) {
    switch (SerdeClasses.rowKindOf(storage)) {
      case TEXT -> {
        if (SerdeClasses.isRegex(storage)) {
          var unused = RegexLineFormat.countGroups(storage);
        } else {
          var unused = TextLayout.of(storage);
        }
        var unusedCharset = TextEncoding.charsetOf(storage);
      }
      case RCFILE -> {
        var unused = TextLayout.of(storage);
      }
      case CSV -> {
        var unused = new CsvLineSplitter(storage);
        var unusedCharset = TextEncoding.charsetOf(storage);
      }
      case JSON -> {
        var unused = new TimestampFormats(storage.serdeProperties());
        var unusedCharset = TextEncoding.charsetOf(storage);
      }
      default -> {
        // The other formats are not text formats; their libraries check the properties.
      }
    }
  }

  /**
   * Checks that the serde of a table can read a column.
   *
   * @throws io.nyala.spi.error.NyalaException NOT_SUPPORTED if the serde does not support the
   *     column's type
   */
  public static void requireReadableColumn(Column column, StorageFormat storage) {
    if (SerdeClasses.isRegex(storage)) {
      RegexLineFormat.requireSupportedType(storage, column.name(), column.type());
    }
  }

  /** Returns the number of lines to skip at the start of each file. */
  public static int headerLineCount(Map<String, String> tableParameters) {
    return parseLineCount(tableParameters.get("skip.header.line.count"));
  }

  /** Returns the number of lines to skip at the end of each file. */
  public static int footerLineCount(Map<String, String> tableParameters) {
    return parseLineCount(tableParameters.get("skip.footer.line.count"));
  }

  private static int parseLineCount(@org.jspecify.annotations.Nullable String text) {
    if (text == null) {
      return 0;
    }
    try {
      return Math.max(0, Integer.parseInt(text.trim()));
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  /**
   * Returns the bytes that end a row, or an empty array if rows end with LF or CR.
   *
   * @param storage storage format, merged with the table properties
   */
  public static byte[] recordDelimiter(StorageFormat storage) {
    return storage
        .serdeProperties()
        .getOrDefault("textinputformat.record.delimiter", "")
        .getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Returns whether the file can be divided into byte ranges that are read independently. A file
   * with a custom record delimiter is not split. A reader that starts in the middle of the file
   * could not tell where a delimiter such as {@code ||} begins, for example within {@code |||}.
   */
  public static boolean isSplittable(
      String fileName, StorageFormat storage, Map<String, String> tableParameters) {
    if (storage.kind() == StorageFormat.Kind.SEQUENCE) {
      return footerLineCount(tableParameters) == 0;
    }
    return !isCompressed(fileName) && hasSplittableLines(storage, tableParameters);
  }

  /** Returns whether a table's properties let a reader begin in the middle of a text file. */
  public static boolean hasSplittableLines(
      StorageFormat storage, Map<String, String> tableParameters) {
    return footerLineCount(tableParameters) == 0
        && headerLineCount(tableParameters) <= MAX_SPLITTABLE_HEADER_LINES
        && recordDelimiter(storage.withTableParameters(tableParameters)).length == 0;
  }

  /** Returns whether the file name has the extension of one of Hadoop's codecs. */
  public static boolean isCompressed(String fileName) {
    String name = fileName.toLowerCase(Locale.ROOT);
    return name.endsWith(".gz")
        || name.endsWith(".bz2")
        || name.endsWith(".deflate")
        || name.endsWith(".zst")
        || name.endsWith(".lz4")
        || name.endsWith(".lzo")
        || name.endsWith(".lzo_deflate")
        || name.endsWith(".snappy");
  }
}
