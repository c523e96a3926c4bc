package io.nyala.transfer;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The file formats that can be imported and exported. */
public enum TransferFormat {
  CSV("csv", "txt"),
  TSV("tsv", "tab"),
  JSON("json"),
  JSONL("jsonl", "ndjson"),
  XLSX("xlsx", "xlsm"),
  XLS("xls"),
  PARQUET("parquet", "pq"),
  ORC("orc"),
  AVRO("avro");

  private static final String GZIP_EXTENSION = ".gz";

  /** The extensions of file names, as a regular expression. */
  private final String extensionPattern;

  TransferFormat(String... extensionPattern) {
    this.extensionPattern = String.join("|", extensionPattern);
  }

  /** Returns the format that belongs to the file's extension. A final {@code .gz} is ignored. */
  public static Optional<TransferFormat> fromFileName(Path file) {
    String name = lowerCaseName(file);
    return Arrays.stream(values())
        .filter(format -> name.matches("(?s).*\\.(" + format.extensionPattern + ")(\\.gz)?"))
        .findFirst();
  }

  public static boolean hasGzipExtension(Path file) {
    return lowerCaseName(file).endsWith(GZIP_EXTENSION);
  }

  private static String lowerCaseName(Path file) {
    return String.valueOf(file.getFileName()).toLowerCase(Locale.ROOT);
  }

  public boolean isText() {
    return this == CSV || this == TSV || this == JSON || this == JSONL;
  }

  /** Returns whether files of this format declare the types of their columns. */
  public boolean hasSchema() {
    return this == PARQUET || this == ORC || this == AVRO;
  }
}
