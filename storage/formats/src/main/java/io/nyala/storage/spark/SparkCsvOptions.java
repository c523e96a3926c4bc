package io.nyala.storage.spark;

import com.univocity.parsers.csv.CsvFormat;
import com.univocity.parsers.csv.CsvParserSettings;
import com.univocity.parsers.csv.UnescapedQuoteHandling;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The options of Spark's CSV.
 *
 * @param settings the settings of the library that Spark splits records with
 * @param specialNumbers the texts for NaN and the infinities
 */
record SparkCsvOptions(
    boolean hasHeader, CsvParserSettings settings, Map<String, Double> specialNumbers) {
  private static final int BUFFER_CHARACTERS = 32 << 10;
  private static final int MAX_COLUMNS = 20_480;

  static SparkCsvOptions of(SparkOptions options, SparkTextOptions text) {
    CsvParserSettings settings = new CsvParserSettings();
    CsvFormat format = settings.getFormat();
    String delimiterOption = options.text("sep").isPresent() ? "sep" : "delimiter";
    format.setDelimiter(options.parse(delimiterOption, SparkCsvOptions::unescape).orElse(","));
    format.setQuote(options.character("quote", '"'));
    format.setQuoteEscape(options.character("escape", '\\'));
    char escapeOfEscape = options.character("charToEscapeQuoteEscaping", '\0');
    if (escapeOfEscape != 0) {
      format.setCharToEscapeQuoteEscaping(escapeOfEscape);
    }
    format.setComment(options.character("comment", '\0'));
    settings.setCommentProcessingEnabled(format.getComment() != 0);
    if (text.lineSeparator().length() > 2) {
      throw options.unsupported("lineSep");
    }
    if (text.lineSeparator().isEmpty()) {
      format.setLineSeparator("\n");
      settings.setLineSeparatorDetectionEnabled(text.isMultiLine());
    } else {
      format.setLineSeparator(text.lineSeparator());
      settings.setNormalizeLineEndingsWithinQuotes(!text.isMultiLine());
    }
    settings.setIgnoreLeadingWhitespaces(options.flag("ignoreLeadingWhiteSpace", false));
    settings.setIgnoreTrailingWhitespaces(options.flag("ignoreTrailingWhiteSpace", false));
    settings.setNullValue(options.text("nullValue").orElse(""));
    settings.setEmptyValue(options.text("emptyValue").orElse(""));
    settings.setUnescapedQuoteHandling(
        options
            .parse(
                "unescapedQuoteHandling",
                name -> UnescapedQuoteHandling.valueOf(name.toUpperCase(Locale.ROOT)))
            .orElse(UnescapedQuoteHandling.STOP_AT_DELIMITER));
    settings.setReadInputOnSeparateThread(false);
    settings.setInputBufferSize(BUFFER_CHARACTERS);
    settings.setMaxColumns(MAX_COLUMNS);
    settings.setMaxCharsPerColumn(-1);
    settings.setErrorContentLength(0);
    Map<String, Double> special = new HashMap<>();
    special.put(options.text("positiveInf").orElse("Inf"), Double.POSITIVE_INFINITY);
    special.put(options.text("negativeInf").orElse("-Inf"), Double.NEGATIVE_INFINITY);
    special.put(options.text("nanValue").orElse("NaN"), Double.NaN);
    return new SparkCsvOptions(options.flag("header", false), settings, special);
  }

  /** Replaces the escape sequences that Spark allows in a delimiter, such as {@code \t}. */
  private static String unescape(String delimiter) {
    if (delimiter.isEmpty()) {
      throw new IllegalArgumentException("no delimiter");
    }
    return delimiter.replace("\\u0000", "\0").translateEscapes();
  }
}
