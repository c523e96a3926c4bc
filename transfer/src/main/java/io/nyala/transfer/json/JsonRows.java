package io.nyala.transfer.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.nyala.cli.client.CommandException;
import io.nyala.cli.client.ConsolePrompter;
import io.nyala.cli.client.Printable;
import io.nyala.transfer.TransferFormat;
import io.nyala.transfer.read.CellTable;
import io.nyala.transfer.read.EncodingDetector;
import io.nyala.transfer.read.InputFile;
import io.nyala.transfer.read.RawRow;
import io.nyala.transfer.read.ReadOptions;
import io.nyala.transfer.value.Cell;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of a JSON file. The file may be an array of objects, a sequence of objects (JSON
 * Lines), or one object that has an array of objects as a member. Each object is a row, and each
 * key is a column.
 */
public final class JsonRows implements CellTable {

  /** Used in place of a member's key if no outer object wraps the rows. */
  private static final String KEY_FOR_ROWS_AT_TOP_LEVEL = ".";

  private static final int MAX_KEYS = 16_384;
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
          .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .build();

  private final InputFile file;
  private final ConsolePrompter console;
  private final Charset encoding;
  private final String keyOfRowArray;
  private final Set<Long> skippedLines;
  private final Map<String, Integer> columnByKey = new LinkedHashMap<>();

  public JsonRows(InputFile file, TransferFormat format, ReadOptions options) throws IOException {
    this.file = file;
    this.console = file.fileConsole();
    this.skippedLines = options.skippedLines;
    this.encoding = EncodingDetector.detect(file, options);
    if (options.jsonKey != null) {
      this.keyOfRowArray = options.jsonKey;
    } else {
      this.keyOfRowArray =
          format == TransferFormat.JSONL ? KEY_FOR_ROWS_AT_TOP_LEVEL : findRowsKey();
    }
  }

  /**
   * Returns the key of the member that holds the rows, if the file is a single object that wraps
   * them; otherwise {@link #KEY_FOR_ROWS_AT_TOP_LEVEL}. May ask the user.
   */
  private String findRowsKey() throws IOException {
    List<ConsolePrompter.Choice<String>> choices = new ArrayList<>();
    int memberCount = 0;
    try (JsonParser json = JSON.createParser(file.openText(encoding))) {
      if (json.nextToken() != JsonToken.START_OBJECT) {
        return KEY_FOR_ROWS_AT_TOP_LEVEL;
      }
      for (String key = json.nextFieldName(); key != null; key = json.nextFieldName()) {
        memberCount++;
        if (json.nextToken() != JsonToken.START_ARRAY) {
          json.skipChildren();
          continue;
        }
        if (json.nextToken() == JsonToken.START_OBJECT) {
          choices.add(
              new ConsolePrompter.Choice<>(
                  "its elements are the rows", "--json-key " + Printable.quoted(key), key));
        }
        while (!json.hasToken(JsonToken.END_ARRAY)) {
          json.skipChildren().nextToken();
        }
      }
      if (choices.isEmpty() || json.nextToken() != null) {
        return KEY_FOR_ROWS_AT_TOP_LEVEL;
      }
    } catch (JsonProcessingException e) {
      throw syntaxError(e);
    }
    if (memberCount == 1) {
      return choices.get(0).value();
    }
    choices.add(
        new ConsolePrompter.Choice<>(
            "the whole object is one row", "--json-key .", KEY_FOR_ROWS_AT_TOP_LEVEL));
    return console.ask(
        "The file is a single JSON object, and it is unclear which of its arrays holds the rows",
        choices);
  }

  @Override
  public List<String> headings() {
    return List.copyOf(columnByKey.keySet());
  }

  @Override
  public void read(Consumer<RawRow> visitor) throws IOException {
    try (JsonParser json = JSON.createParser(file.openText(encoding))) {
      while (json.nextToken() != null) {
        if (keyOfRowArray.equals(KEY_FOR_ROWS_AT_TOP_LEVEL)) {
          readRows(json, visitor);
        } else {
          readRowsFromMember(json, visitor);
        }
      }
    } catch (JsonProcessingException e) {
      throw syntaxError(e);
    }
  }

  private void readRowsFromMember(JsonParser json, Consumer<RawRow> visitor) throws IOException {
    long line = json.currentTokenLocation().getLineNr();
    boolean isFound = false;
    if (json.hasToken(JsonToken.START_OBJECT)) {
      for (String key = json.nextFieldName(); key != null; key = json.nextFieldName()) {
        json.nextToken();
        if (key.equals(keyOfRowArray)) {
          isFound = true;
          readRows(json, visitor);
        } else {
          json.skipChildren();
        }
      }
    }
    if (!isFound) {
      throw console.error(
          "The value in line "
              + line
              + " has no member "
              + Printable.quoted(keyOfRowArray)
              + ". Correct --json-key");
    }
  }

  private void readRows(JsonParser json, Consumer<RawRow> visitor) throws IOException {
    if (json.hasToken(JsonToken.START_ARRAY)) {
      while (json.nextToken() != JsonToken.END_ARRAY) {
        visitUnlessSkipped(readRow(json), visitor);
      }
    } else {
      visitUnlessSkipped(readRow(json), visitor);
    }
  }

  private void visitUnlessSkipped(RawRow row, Consumer<RawRow> visitor) {
    if (!skippedLines.contains(row.line())) {
      visitor.accept(row);
    }
  }

  private RawRow readRow(JsonParser json) throws IOException {
    long line = json.currentTokenLocation().getLineNr();
    if (!json.hasToken(JsonToken.START_OBJECT)) {
      throw console.error(
          "Line "
              + line
              + " has "
              + Printable.quoted(json.getText())
              + " where a row must begin. Write each row as an object, such as {\"name\": 1}");
    }
    List<@Nullable Cell> cells = new ArrayList<>(Collections.nCopies(columnByKey.size(), null));
    for (String key = json.nextFieldName(); key != null; key = json.nextFieldName()) {
      if (columnByKey.putIfAbsent(key, columnByKey.size()) == null) {
        cells.add(null);
        if (cells.size() > MAX_KEYS) {
          throw console.error(
              "The rows up to line "
                  + line
                  + " have more than "
                  + MAX_KEYS
                  + " different keys. Each key becomes a column, so put the data in JSON values,"
                  + " not in keys");
        }
      }
      json.nextToken();
      cells.set(columnByKey.get(key), readCell(json));
    }
    return new RawRow(line, cells, false);
  }

  private @Nullable Cell readCell(JsonParser json) throws IOException {
    return switch (json.currentToken()) {
      case VALUE_NULL -> null;
      case VALUE_STRING -> Cell.ofText(requireValidUnicode(json.getText(), json));
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> new Cell(Cell.Kind.NUMBER, json.getText());
      case START_ARRAY, START_OBJECT ->
          new Cell(Cell.Kind.NESTED, requireValidUnicode(nestedText(json), json));
      default -> Cell.withoutTypeHint(json.getText());
    };
  }

  /**
   * Returns the text, or throws if it contains half of a surrogate pair. A JSON escape can produce
   * such a half, but UTF-8 cannot store it.
   */
  private String requireValidUnicode(String text, JsonParser json) {
    if (text.codePoints()
        .anyMatch(c -> c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE)) {
      throw console.error(
          "A string in line "
              + json.currentTokenLocation().getLineNr()
              + " has half of a surrogate pair, which is not a character. Correct the file");
    }
    return text;
  }

  /**
   * Returns the JSON text of the current array or object, without white space and comments. Numbers
   * keep all their digits.
   */
  private static String nestedText(JsonParser json) throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator copy = JSON.createGenerator(text)) {
      do {
        if (json.currentToken().isNumeric()) {
          copy.writeNumber(json.getText());
        } else {
          copy.copyCurrentEvent(json);
        }
      } while (!copy.getOutputContext().inRoot() && json.nextToken() != null);
    }
    return text.toString();
  }

  private CommandException syntaxError(JsonProcessingException e) {
    String place = e.getLocation() == null ? "The file" : "Line " + e.getLocation().getLineNr();
    String reason =
        e.getOriginalMessage().replaceAll("(?s) \\((start marker|for \\w+ starting) at .*", "");
    return console.error(place + " is not valid JSON: " + reason + ". Correct the file");
  }
}
