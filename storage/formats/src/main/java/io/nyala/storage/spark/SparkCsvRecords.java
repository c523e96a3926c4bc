package io.nyala.storage.spark;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.univocity.parsers.common.TextParsingException;
import com.univocity.parsers.csv.CsvParser;
import com.univocity.parsers.csv.CsvParserSettings;
import io.nyala.semantics.value.ByteSearch;
import io.nyala.semantics.vector.FlatVectorBuilder;
import io.nyala.semantics.vector.Literals;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.TypeKind;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.DateTimeException;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Parses Spark's CSV. Fields are found by position. A record is malformed if it has more or fewer
 * fields than the table, or if a field is no value of its type. Such a field gets its column's
 * default value, usually NULL.
 *
 * <p>Lines without quotes are split in place. Spark's own library splits all others.
 */
final class SparkCsvRecords implements SparkTextReader.Records {
  /** An integer with at most this many digits fits into an INT. */
  private static final int SAFE_INT_DIGITS = 9;

  private final SparkTextInput input;
  private final SparkTextRows rows;
  private final SparkTextOptions text;
  private final SparkCsvOptions csv;
  private final CsvParser parser;
  private final String nullText;
  private final byte[] nullBytes;
  private final byte delimiter;
  private final byte quote;
  private final char comment;
  private final boolean canSplitInPlace;
  private final @Nullable Object[] values;
  private boolean isBeforeHeader;
  private boolean isParsingStream;
  private boolean isMalformed;

  SparkCsvRecords(
      SparkTextInput input,
      SparkTextRows rows,
      SparkTextOptions text,
      SparkCsvOptions csv,
      boolean isFirst) {
    this.input = input;
    this.rows = rows;
    this.text = text;
    this.csv = csv;
    CsvParserSettings settings = csv.settings();
    String delimiters = settings.getFormat().getDelimiterString();
    parser = new CsvParser(settings);
    nullText = settings.getNullValue();
    nullBytes = nullText.getBytes(UTF_8);
    delimiter = (byte) delimiters.charAt(0);
    quote = (byte) settings.getFormat().getQuote();
    comment = settings.getFormat().getComment();
    canSplitInPlace =
        !rows.needsAllFields()
            && text.charset().equals(UTF_8)
            && text.lineSeparator().isEmpty()
            && delimiters.length() == 1
            && (delimiters.charAt(0) | settings.getFormat().getQuote() | comment) < 0x80
            && !settings.getIgnoreLeadingWhitespaces()
            && !settings.getIgnoreTrailingWhitespaces();
    values = new Object[rows.fields.size()];
    isBeforeHeader = isFirst && csv.hasHeader();
  }

  @Override
  public boolean advance() throws IOException {
    try {
      return text.isMultiLine() ? advanceInStream() : advanceByLine();
    } catch (TextParsingException e) {
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        if (cause instanceof IOException failure) {
          throw failure;
        }
        if (cause instanceof NyalaException failure) {
          throw failure;
        }
      }
      // The library's message can quote the record, which a policy may hide.
      throw new NyalaException(
          ErrorCode.CORRUPT_FILE,
          "A CSV file has a record with too many fields, or with a quote that the table's option unescapedQuoteHandling forbids. Correct the file");
    }
  }

  private boolean advanceInStream() {
    if (!isParsingStream) {
      isParsingStream = true;
      parser.beginParsing(new InputStreamReader(input, text.charset()));
    } else if (parser.getContext().isStopped()) {
      return false;
    }
    String[] tokens = parser.parseNext();
    input.endRecord();
    if (tokens == null) {
      return false;
    }
    if (isBeforeHeader) {
      isBeforeHeader = false;
    } else if (convert(tokens)) {
      rows.add(values, null);
    } else {
      String record = Objects.requireNonNullElse(parser.getContext().currentParsedContent(), "");
      rows.add(values, record.replaceFirst("\r?\n\\z", ""));
    }
    return true;
  }

  private boolean advanceByLine() throws IOException {
    if (!input.nextLine()) {
      return false;
    }
    byte[] data = input.buffer();
    int start = input.lineStart();
    int end = input.lineEnd();
    if (canSplitInPlace
        && !isBeforeHeader
        && data[start] != comment
        && ByteSearch.indexOfAny(data, start, end, quote, (byte) 0) == end) {
      splitInPlace(data, start, end);
      return true;
    }
    String line = new String(data, start, end - start, text.charset());
    if (comment != 0 && (isBeforeHeader ? line.trim() : line).charAt(0) == comment) {
      return true;
    }
    if (isBeforeHeader) {
      isBeforeHeader = false;
    } else {
      String[] tokens = parser.parseLine(line);
      rows.add(values, convert(tokens == null ? new String[0] : tokens) ? null : line);
    }
    return true;
  }

  /** Fills {@link #values}, and returns whether the record is well-formed. */
  private boolean convert(String[] tokens) {
    isMalformed = tokens.length != values.length;
    for (int field = 0; field < values.length; field++) {
      if (rows.needsAllFields() || rows.builder(field) != null) {
        values[field] =
            field < tokens.length ? valueOf(field, tokens[field]) : rows.defaults[field];
      }
    }
    return !isMalformed;
  }

  private @Nullable Object valueOf(int field, @Nullable String token) {
    if (token == null || token.equals(nullText)) {
      return null;
    }
    SparkType type = rows.fields.get(field).type();
    TypeKind kind = type.type().kind();
    if ((kind == TypeKind.FLOAT || kind == TypeKind.DOUBLE)
        && csv.specialNumbers().containsKey(token)) {
      return csv.specialNumbers().get(token);
    }
    try {
      return SparkValues.parse(token, type, text.times());
    } catch (IllegalArgumentException | DateTimeException e) {
      isMalformed = true;
      return rows.defaults[field];
    }
  }

  private void splitInPlace(byte[] data, int lineStart, int lineEnd) {
    int row = rows.addRow();
    int start = lineStart;
    for (int field = 0; field < values.length; field++) {
      boolean exists = start <= lineEnd;
      int end = exists ? ByteSearch.indexOfAny(data, start, lineEnd, delimiter, delimiter) : start;
      FlatVectorBuilder builder = rows.builder(field);
      if (builder != null && !(exists && trySetDirectly(builder, row, field, data, start, end))) {
        Literals.writeValue(
            builder,
            row,
            rows.fields.get(field).type().type(),
            exists
                ? rows.requireUncut(
                    field, valueOf(field, new String(data, start, end - start, UTF_8)))
                : rows.defaults[field]);
      }
      start = end + 1;
    }
  }

  /** Sets the most common values without creating an object. */
  private boolean trySetDirectly(
      FlatVectorBuilder builder, int row, int field, byte[] data, int start, int end) {
    if (start == end || Arrays.equals(data, start, end, nullBytes, 0, nullBytes.length)) {
      builder.setNull(row);
      return true;
    }
    TypeKind kind = rows.fields.get(field).type().type().kind();
    if (kind == TypeKind.STRING && ByteSearch.indexOfNonAscii(data, start, end) == end) {
      builder.setBytes(row, data, start, end - start);
      return true;
    }
    if (!(kind == TypeKind.INT && end - start <= SAFE_INT_DIGITS)
        && !(kind == TypeKind.BIGINT && end - start <= 2 * SAFE_INT_DIGITS)) {
      return false;
    }
    long value = 0;
    for (int i = start; i < end; i++) {
      if (data[i] < '0' || data[i] > '9') {
        return false;
      }
      value = 10 * value + data[i] - '0';
    }
    builder.setLong(row, value);
    return true;
  }
}
