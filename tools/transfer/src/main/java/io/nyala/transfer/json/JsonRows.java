package io.nyala.transfer.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.nyala.cli.client.CommandException;
import io.nyala.cli.client.ConsolePrompter;
import io.nyala.cli.client.Printable;
import io.nyala.transfer.TransferFormat;
import io.nyala.transfer.json.JsonOutline.Kind;
import io.nyala.transfer.read.CellGrid;
import io.nyala.transfer.read.CellTable;
import io.nyala.transfer.read.EncodingDetector;
import io.nyala.transfer.read.InputFile;
import io.nyala.transfer.read.RawRow;
import io.nyala.transfer.read.ReadOptions;
import io.nyala.transfer.read.ReadOptions.JsonLayout;
import io.nyala.transfer.read.SkippedLines;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reads the rows of a JSON file: a sequence of values (JSON Lines), or a document in which {@link
 * JsonTableFinder} finds them. A row is an object whose keys are columns, an array of cells, or a
 * single scalar.
 */
public final class JsonRows implements CellTable {
  static final int MAX_KEYS = 16_384;

  private static final JsonFactory JSON =
      JsonFactory.builder()
          .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
          .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .build();

  private final InputFile file;
  private final ConsolePrompter console;
  private final ReadOptions options;
  private final Charset encoding;
  private final JsonRowBuilder builder;
  private final RowPath path;
  private final JsonLayout layout;

  /** The kind of the first row. The other rows must be of the same kind, or all be scalars. */
  private final Kind rowKind;

  /** Whether each array at the outermost level is one row, and not a list of rows. */
  private final boolean hasArrayOnEachLine;

  /** The names that the document gives to the cells of rows that are arrays. */
  private final List<String> arrayHeadings;

  private SkippedLines skipped = new SkippedLines();
  private long rowCount;

  /** Finds the rows. May ask the user. */
  public JsonRows(InputFile file, TransferFormat format, ReadOptions options) throws IOException {
    this.file = file;
    this.console = file.fileConsole();
    this.options = options;
    this.encoding = EncodingDetector.detect(file, options);
    this.builder = new JsonRowBuilder(console);
    JsonOutline root;
    boolean isAlone;
    try (JsonParser json = JSON.createParser(file.openText(encoding))) {
      root = json.nextToken() == null ? JsonOutline.EMPTY_ARRAY : JsonOutline.read(json);
      isAlone = !json.getParsingContext().inRoot() || json.nextToken() == null;
    } catch (JsonProcessingException e) {
      throw syntaxError(e);
    }
    JsonTableFinder.Table table =
        new JsonTableFinder(root, options, console).find(isAlone, format == TransferFormat.JSONL);
    this.path = table.path();
    this.layout = table.layout();
    JsonOutline value = path.find(root);
    JsonOutline firstRow =
        value != null && value.kind() == Kind.ARRAY && !value.children().isEmpty()
            ? value.children().get(0)
            : null;
    this.hasArrayOnEachLine = !isAlone && path.steps().isEmpty() && root.isArrayOfScalars();
    this.rowKind =
        hasArrayOnEachLine
            ? Kind.ARRAY
            : firstRow == null || layout != JsonLayout.ELEMENTS ? Kind.OBJECT : firstRow.kind();
    this.arrayHeadings =
        firstRow != null && rowKind == Kind.ARRAY && options.headerLine == null
            ? JsonMetadata.findColumnNames(root, firstRow.size())
            : List.of();
  }

  /** Returns whether the rows are arrays without names, so that the first one may be a header. */
  public boolean lacksHeadings() {
    return rowKind == Kind.ARRAY && arrayHeadings.isEmpty();
  }

  /** Returns the rows that are arrays. Their positions, counted from 1, serve as line numbers. */
  public CellGrid asGrid() {
    return new CellGrid() {
      @Override
      public long read(Predicate<RawRow> visitor) throws IOException {
        long[] count = {0};
        try {
          readAll(
              row -> {
                RawRow numbered = new RawRow(++count[0], row.cells(), false);
                if (!row.cells().isEmpty() && !visitor.test(numbered)) {
                  throw new CancellationException();
                }
              });
          return count[0];
        } catch (CancellationException e) {
          return -1;
        }
      }

      @Override
      public boolean hasFixedFieldCount() {
        return true;
      }
    };
  }

  @Override
  public List<String> headings() {
    return arrayHeadings.isEmpty() ? builder.headings() : arrayHeadings;
  }

  @Override
  public void read(Consumer<RawRow> visitor) throws IOException {
    skipped = new SkippedLines();
    rowCount = 0;
    readAll(
        row -> {
          if (options.skippedLines.contains(row.line())) {
            skipped.add(row, SkippedLines.BY_OPTION);
          } else {
            requireWidthOfHeadings(row);
            visitor.accept(row);
            rowCount++;
          }
        });
  }

  @Override
  public void printAccount() {
    String all = Printable.countWithNoun(rowCount + skipped.count(), "record");

    console.note(
        String.format(
            Locale.ROOT, "Read %s: %,d as rows, %,d skipped", all, rowCount, skipped.count()));
    skipped.print(console);
  }

  private void requireWidthOfHeadings(RawRow row) {
    int surplus = row.cells().size() - arrayHeadings.size();
    if (!arrayHeadings.isEmpty() && (surplus > 0 || (surplus < 0 && !options.allowsRaggedRows))) {
      throw console.error(
          "The row in "
              + row.describe()
              + " has "
              + Printable.countWithNoun(row.cells().size(), "value")
              + ", but the document names "
              + arrayHeadings.size()
              + " columns. Correct the file, or add --ragged-rows if rows omit their last values");
    }
  }

  private void readAll(Consumer<RawRow> visitor) throws IOException {
    try (JsonParser json = JSON.createParser(file.openText(encoding))) {
      RowPath.ValueReader rows = value -> readRows(value, visitor);
      while (json.nextToken() != null) {
        long missingAt = path.visit(json, rows);
        if (missingAt > 0) {
          throw console.error(
              "The value in line "
                  + missingAt
                  + " has no member "
                  + Printable.quoted(path.format(JsonOutline.EMPTY_ARRAY))
                  + ". Correct --json-key, or leave it out to see the paths");
        }
      }
    } catch (JsonProcessingException e) {
      throw syntaxError(e);
    }
  }

  private void readRows(JsonParser json, Consumer<RawRow> visitor) throws IOException {
    if (layout == JsonLayout.MEMBERS || layout == JsonLayout.COLUMNS) {
      require(
          json.hasToken(JsonToken.START_OBJECT),
          json,
          "--json-rows needs an object. Correct --json-key or --json-rows");
      if (layout == JsonLayout.COLUMNS) {
        builder.readColumns(json).forEach(visitor);
      }
      while (layout == JsonLayout.MEMBERS && json.nextFieldName() != null) {
        visitor.accept(builder.readMember(json));
      }
    } else if (json.hasToken(JsonToken.START_ARRAY) && !hasArrayOnEachLine) {
      while (json.nextToken() != JsonToken.END_ARRAY) {
        visitor.accept(readRow(json));
      }
    } else {
      visitor.accept(readRow(json));
    }
  }

  private RawRow readRow(JsonParser json) throws IOException {
    switch (rowKind) {
      case OBJECT -> {
        require(
            json.hasToken(JsonToken.START_OBJECT),
            json,
            "a row must begin. Write each row as an object, such as {\"name\": 1}, or give the --json-key of the rows");
        return layout == JsonLayout.FEATURES ? builder.readFeature(json) : builder.readObject(json);
      }
      case ARRAY -> {
        require(
            json.hasToken(JsonToken.START_ARRAY),
            json,
            "an array must begin, as in the first row. Correct the file");
        return builder.readArray(json);
      }
      default -> {
        require(
            json.currentToken().isScalarValue(),
            json,
            "a single value must stand, as in the first row. Correct the file, or give the --json-key of the rows");
        return builder.readScalar(json);
      }
    }
  }

  private void require(boolean isExpectedToken, JsonParser json, String expectation)
      throws IOException {
    if (!isExpectedToken) {
      throw console.error(
          "Line "
              + json.currentTokenLocation().getLineNr()
              + " has "
              + Printable.quoted(json.getText())
              + " where "
              + expectation);
    }
  }

  private CommandException syntaxError(JsonProcessingException e) {
    String place = e.getLocation() == null ? "The file" : "Line " + e.getLocation().getLineNr();
    String reason =
        e.getOriginalMessage().replaceAll("(?s) \\((start marker|for \\w+ starting) at .*", "");
    return console.error(place + " is not valid JSON: " + reason + ". Correct the file");
  }
}
