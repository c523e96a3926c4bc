package io.nyala.storage.spark;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import java.io.CharConversionException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses Spark's JSON. A record is the first value of a line, or of the file with the option
 * multiLine. An object is one row, and an array has a row for each object. Members are matched to
 * columns by their exact names. A record with a syntax error is one malformed row of NULLs.
 */
final class SparkJsonRecords implements SparkTextReader.Records {
  private static final Map<String, JsonReadFeature> FEATURES =
      Map.of(
          "allowComments", JsonReadFeature.ALLOW_JAVA_COMMENTS,
          "allowUnquotedFieldNames", JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES,
          "allowSingleQuotes", JsonReadFeature.ALLOW_SINGLE_QUOTES,
          "allowNumericLeadingZeros", JsonReadFeature.ALLOW_LEADING_ZEROS_FOR_NUMBERS,
          "allowNonNumericNumbers", JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS,
          "allowBackslashEscapingAnyCharacter",
              JsonReadFeature.ALLOW_BACKSLASH_ESCAPING_ANY_CHARACTER,
          "allowUnquotedControlChars", JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS);

  private final SparkTextInput input;
  private final SparkTextRows rows;
  private final SparkTextOptions text;
  private final JsonFactory factory;
  private final SparkJsonValues converter;
  private final Map<String, Integer> fieldsByName = new HashMap<>();

  /** The rows of the current record that have not been added. */
  private final Deque<@Nullable Object[]> pending = new ArrayDeque<>();

  private @Nullable String malformedText;
  private boolean hasReadFile;

  SparkJsonRecords(
      SparkTextInput input, SparkTextRows rows, SparkTextOptions text, JsonFactory factory) {
    this.input = input;
    this.rows = rows;
    this.text = text;
    this.factory = factory;
    this.converter = new SparkJsonValues(factory, text.times());
    // A column with a default value gets that value only in well-formed rows.
    boolean hasDefaults = rows.fields.stream().anyMatch(one -> one.existenceDefault().isPresent());
    for (int field = 0; field < rows.fields.size(); field++) {
      if (rows.needsAllFields() || hasDefaults || rows.builder(field) != null) {
        fieldsByName.put(rows.fields.get(field).name(), field);
      }
    }
  }

  /** Returns the factory of the parsers that accept what the options allow. */
  static JsonFactory factory(SparkOptions options) {
    JsonFactoryBuilder builder = new JsonFactoryBuilder();
    FEATURES.forEach(
        (name, feature) ->
            builder.configure(
                feature,
                options.flag(
                    name,
                    feature == JsonReadFeature.ALLOW_SINGLE_QUOTES
                        || feature == JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)));
    return builder
        .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
        .streamReadConstraints(
            StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
        .build();
  }

  @Override
  public boolean advance() throws IOException {
    if (!pending.isEmpty()) {
      rows.add(pending.remove(), malformedText);
    } else if (text.isMultiLine() && !hasReadFile) {
      hasReadFile = true;
      byte[] file = input.readAllBytes();
      parse(file, 0, file.length);
    } else if (input.nextLine()) {
      parse(input.buffer(), input.lineStart(), input.lineEnd() - input.lineStart());
    } else {
      return false;
    }
    return true;
  }

  private void parse(byte[] data, int start, int length) throws IOException {
    boolean isWellFormed;
    try (JsonParser parser =
        text.charset().equals(UTF_8)
            ? factory.createParser(data, start, length)
            : factory.createParser(new String(data, start, length, text.charset()))) {
      converter.begin(parser, data, start);
      isWellFormed = readRecord(parser);
    } catch (JsonProcessingException | CharConversionException e) {
      isWellFormed = replaceWithNulls();
    }
    malformedText = isWellFormed ? null : new String(data, start, length, text.charset());
  }

  /** Returns whether the record is well-formed. */
  private boolean readRecord(JsonParser parser) throws IOException {
    JsonToken first = parser.nextToken();
    if (first == null) {
      return true;
    }
    if (first != JsonToken.START_ARRAY) {
      return first == JsonToken.START_OBJECT ? readRow(parser) : replaceWithNulls();
    }
    boolean isWellFormed = true;
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      if (!parser.hasToken(JsonToken.START_OBJECT)) {
        return replaceWithNulls();
      }
      isWellFormed &= readRow(parser);
    }
    return isWellFormed;
  }

  private boolean replaceWithNulls() {
    pending.clear();
    pending.add(new Object[rows.fields.size()]);
    return false;
  }

  private boolean readRow(JsonParser parser) throws IOException {
    int mismatchesBefore = converter.mismatchCount();
    @Nullable Object[] row = rows.defaults.clone();
    boolean[] isPresent = new boolean[row.length];
    for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      Integer field = fieldsByName.get(name);
      parser.nextToken();
      if (field == null) {
        parser.skipChildren();
      } else {
        row[field] = converter.readOrNull(rows.fields.get(field).type());
        isPresent[field] = true;
      }
    }
    boolean isWellFormed = converter.mismatchCount() == mismatchesBefore;
    for (int field = 0; !isWellFormed && field < row.length; field++) {
      row[field] = isPresent[field] ? row[field] : null;
    }
    pending.add(row);
    return isWellFormed;
  }
}
