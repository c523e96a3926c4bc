package io.nyala.transfer.read;

import io.nyala.spi.type.DataType;
import io.nyala.transfer.TransferFormat;
import io.nyala.transfer.archive.ArchiveOptions;
import io.nyala.transfer.encoding.EncodingNames;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/**
 * The command-line options that say how to read files. Each option answers a question that the
 * import might otherwise ask the user.
 */
public final class ReadOptions implements Cloneable {
  /**
   * Says whether to skip or to keep a row that seems to hold units, totals, notes or a repeated
   * header instead of data.
   */
  public enum ExtraRows {
    SKIP,
    KEEP
  }

  /** Says how a JSON value holds the rows of a table. */
  public enum JsonLayout {
    /** Each element of an array is a row, and an object is one row. */
    ELEMENTS,
    /** Each member of an object is a row, with its key in the first column. */
    MEMBERS,
    /** Each member of an object is a column, as pandas writes it. */
    COLUMNS,
    /** Each element is a feature of GeoJSON, whose properties are columns. */
    FEATURES
  }

  @Option(
      names = "--format",
      paramLabel = "<format>",
      description =
          "csv, tsv, json, jsonl, xlsx, xls, parquet, orc or avro (default: from the "
              + "content and the name).")
  public @Nullable TransferFormat format;

  @Option(
      names = "--no-guess",
      description = "Guess nothing: line 1 is the header, and every other row is data.")
  public boolean guessesNothing;

  @Option(
      names = "--encoding",
      paramLabel = "<name>",
      converter = EncodingNames.class,
      description =
          "Encoding of text, such as UTF-8, windows-1250, cp932 or GB18030 (default: detected).")
  public @Nullable Charset encoding;

  @Option(
      names = "--separator",
      paramLabel = "<character>",
      converter = CsvCharacters.Separator.class,
      description =
          "Separator of CSV fields: a character, signs such as '::', a code such as '\\001', tab, spaces (any run of them), or none for a single column.")
  public @Nullable String separator;

  @Option(
      names = "--quote",
      paramLabel = "<character>",
      converter = CsvCharacters.class,
      description = "Character around CSV fields, or none (default: the double quote).")
  public @Nullable Character quote;

  @Option(
      names = "--escape",
      paramLabel = "<character>",
      converter = CsvCharacters.class,
      description = "Character that makes the next quote or separator text, such as '\\', or none.")
  public @Nullable Character escape;

  @Option(
      names = "--no-quotes",
      description = "Double quotes in CSV fields are ordinary characters.")
  public boolean hasNoQuotes;

  @Option(names = "--keep-spaces", description = "Keep the spaces around unquoted CSV fields.")
  public boolean keepsSpaces;

  @Option(
      names = "--no-formula-guard",
      description =
          "Keep the apostrophe in CSV fields such as \"'=1+2\", and the formula in =\"007\".")
  public boolean keepsApostrophes;

  /** Whether the file has the form of an export. In other files, an apostrophe is data. */
  public boolean isExport;

  @Option(
      names = "--ragged-rows",
      description = "Accept CSV rows that omit their last fields or end with extra empty fields.")
  public boolean allowsRaggedRows;

  @Option(
      names = "--sheet",
      paramLabel = "<name>",
      description = "Sheet of an Excel workbook. May be repeated.")
  public List<String> sheets = new ArrayList<>();

  @Option(
      names = "--all-sheets",
      description = "Import all visible sheets except covers and notes, like several files.")
  public boolean readsAllSheets;

  @Option(
      names = "--json-key",
      paramLabel = "<path>",
      description =
          "Key or path of the rows in a JSON document, such as items, hits.hits or [1].data. Give a dot (.) if the whole object is one row.")
  public @Nullable String jsonKey;

  @Option(
      names = "--json-rows",
      paramLabel = "<layout>",
      description =
          "How the JSON value holds its rows: elements (of an array; an object is one row), members (a row for each key), columns (a column for each key) or features (GeoJSON).")
  public @Nullable JsonLayout jsonLayout;

  @Option(
      names = "--header-line",
      paramLabel = "<line>",
      description =
          "Line with the column names; lines above it are skipped. 0 means that the file has no"
              + " column names.")
  public @Nullable Long headerLine;

  @CommandLine.Mixin public LayoutOptions layout = new LayoutOptions();

  @Option(
      names = "--skip-line",
      paramLabel = "<line>",
      split = ",",
      description = "Line to leave out. May be repeated.")
  public Set<Long> skippedLines = new HashSet<>();

  @Option(
      names = "--extra-rows",
      paramLabel = "skip|keep",
      description =
          "What to do with rows that look like units, totals, notes or a repeated header.")
  public @Nullable ExtraRows extraRows;

  @Option(
      names = "--null",
      paramLabel = "<text>",
      description = "Text that means NULL in all columns, such as n/a. May be repeated.")
  public Set<String> nullTexts = new HashSet<>();

  @CommandLine.Mixin public ValueOptions values = new ValueOptions();

  @Option(
      names = "--first-year",
      paramLabel = "<year>",
      description = "First year of the 100-year range in which two-digit years are read.")
  public @Nullable Integer centuryWindowStart;

  /** Whether the file is in Hive's text format. This is detected, and is not an option. */
  public boolean isHiveText;

  /**
   * Whether totals are a question although nothing is guessed, as in exported CSV. Not an option.
   */
  public boolean asksAboutTotals;

  /** Whether the file is a workbook that counts days from 1904. This is not an option. */
  public boolean countsFrom1904;

  @CommandLine.Mixin public ArchiveOptions archives = new ArchiveOptions();

  /** The types that an export has recorded for the columns of the file; empty for other files. */
  public List<DataType> recordedTypes = List.of();

  /** Returns a shallow copy, whose fields can be changed for one file. */
  public ReadOptions copy() {
    try {
      return (ReadOptions) super.clone();
    } catch (CloneNotSupportedException e) {
      throw new AssertionError(e);
    }
  }

  /** Returns whether an option describes a file that an export cannot have written. */
  public boolean contradictsExport() {
    return hasNoQuotes
        || (quote != null && quote != '"')
        || escape != null
        || (separator != null && separator.length() > 1)
        || (headerLine != null && headerLine != 1)
        || layout.headerRows != null
        || layout.lines().first() > 1
        || layout.columns != null
        || centuryWindowStart != null
        || values.givesOtherNotation();
  }

  /** Reads a separator that can be written, as that of an export. */
  public static final class SeparatorConverter implements CommandLine.ITypeConverter<Character> {
    @Override
    public Character convert(String text) {
      char separator = new CsvCharacters().convert(text);
      if (separator == '"' || separator == CsvCharacters.SPACES) {
        throw new CommandLine.TypeConversionException(
            "give one character other than a quote or a line break, or the word tab");
      }
      return separator;
    }
  }
}
