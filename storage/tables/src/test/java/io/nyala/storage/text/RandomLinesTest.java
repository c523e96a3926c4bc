package io.nyala.storage.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nyala.semantics.vector.Literals;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.Selection;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.FileFormat;
import io.nyala.storage.format.testing.Rows;
import io.nyala.storage.format.testing.StorageFixture;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares the parsers of lines with simple loops over characters, and with libraries. */
class RandomLinesTest {
  private static final int LINES = Integer.getInteger("nyala.text.lines", 3_000);

  private final Random random = new Random(11);

  /** Lines in one array, with a byte between them. */
  private static final class Lines {
    final List<String> texts = new ArrayList<>();
    final int[] starts = new int[LINES];
    final int[] ends = new int[LINES];
    final byte[] data;

    Lines(Supplier<String> next) {
      for (int i = 0; i < LINES; i++) {
        texts.add(next.get());
        starts[i] = i == 0 ? 1 : ends[i - 1] + 1;
        ends[i] = starts[i] + texts.get(i).getBytes(UTF_8).length;
      }
      data = ("\"" + String.join("\"", texts)).getBytes(UTF_8);
    }
  }

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private String text(int maxPieces, String... pieces) {
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(maxPieces + 1); i > 0; i--) {
      text.append(pick(pieces));
    }
    return text.toString();
  }

  private Lines quotedLines() {
    return new Lines(
        () -> text(16, ",", ",", "\"", "\"", "\",\"", "\\", " ", "a", "é", "😀", "abcdefghi"));
  }

  private static void assertFields(
      FieldRanges ranges, int[] fields, byte[] data, int line, List<String> expected, String text) {
    for (int slot = 0; slot < fields.length; slot++) {
      int length = ranges.lengths(slot)[line];
      assertThat(length < 0 ? null : new String(data, ranges.starts(slot)[line], length, UTF_8))
          .as("field %d of %s", fields[slot], text)
          .isEqualTo(fields[slot] < expected.size() ? expected.get(fields[slot]) : null);
    }
  }

  private static List<String> splitCsv(String line) {
    List<String> fields = new ArrayList<>();
    StringBuilder field = new StringBuilder();
    boolean quoted = false;
    boolean started = false;
    for (int i = 0; i < line.length(); i++) {
      char c = line.charAt(i);
      char next = i + 1 < line.length() ? line.charAt(i + 1) : ',';
      if (c == '\\') {
        if ((quoted || started) && (next == '"' || next == '\\')) {
          field.append(line.charAt(++i));
        }
      } else if (c == '"') {
        if ((quoted || started) && next == '"') {
          field.append(line.charAt(++i));
        } else {
          if (i > 2 && line.charAt(i - 1) != ',' && next != ',') {
            if (field.length() > 0 && field.toString().isBlank()) {
              field.setLength(0);
            } else {
              field.append(c);
            }
          }
          quoted = !quoted;
        }
        started = !started;
      } else if (c == ',' && !quoted) {
        fields.add(field.toString());
        field.setLength(0);
        started = false;
      } else {
        field.append(c);
        started = true;
      }
    }
    if (!quoted && !line.isEmpty()) {
      fields.add(field.toString());
    }
    return fields;
  }

  @Test
  void quotedFieldsAgreeWithALoopOverCharacters() {
    Lines lines = quotedLines();
    CsvLineSplitter splitter = new CsvLineSplitter(FileFormat.TEXTFILE.toStorageFormat(Map.of()));
    for (int[] fields : List.of(new int[] {0, 1, 2, 3}, new int[] {2, 1}, new int[0])) {
      FieldRanges ranges = new FieldRanges(fields, LINES);
      splitter.splitLines(lines.data, lines.starts, lines.ends, LINES, ranges);
      for (int i = 0; i < LINES; i++) {
        String text = lines.texts.get(i);
        assertFields(ranges, fields, splitter.fieldBytes(), i, splitCsv(text), text);
      }
    }
  }

  private static TextLayout layout(Map<String, String> properties) {
    return TextLayout.of(FileFormat.TEXTFILE.toStorageFormat(properties));
  }

  @Test
  void escapedFieldsAgreeWithALoopOverCharacters() {
    Lines lines = quotedLines();
    int[] fields = {3, 0, 1};
    FieldRanges ranges = new FieldRanges(fields, LINES);
    TextLayout layout = layout(Map.of("field.delim", ",", "escape.delim", "\\"));
    ranges.splitLines(lines.data, lines.starts, lines.ends, LINES, layout, true, 4);
    Vector first =
        new TextColumnParser(layout, ZoneOffset.UTC)
            .parse(DataType.STRING, lines.data, ranges.starts(1), ranges.lengths(1), LINES);
    for (int line = 0; line < LINES; line++) {
      String text = lines.texts.get(line);
      List<String> expected = new ArrayList<>();
      int start = 0;
      for (int i = 0; i < text.length() && expected.size() < 3; i++) {
        if (text.charAt(i) == ',') {
          expected.add(text.substring(start, i));
          start = i + 1;
        } else if (text.charAt(i) == '\\') {
          i++;
        }
      }
      expected.add(text.substring(start));
      assertFields(ranges, fields, lines.data, line, expected, text);
      assertThat(Literals.readValue(first, line, DataType.STRING))
          .isEqualTo(expected.get(0).replaceAll("\\\\(.)", "$1"));
    }
  }

  @Test
  void selectedRowsAgreeWithWholeColumns() {
    Lines lines = quotedLines();
    ScanSpec scan =
        StorageFixture.scan(
            StorageFixture.columns("a", DataType.STRING, "b", DataType.STRING), Map.of());
    DelimitedLineFormat format =
        new DelimitedLineFormat(
            scan,
            scan.outputColumns(),
            FileFormat.TEXTFILE.toStorageFormat(Map.of("field.delim", ",", "escape.delim", "\\")),
            ZoneOffset.UTC);
    Vector whole = format.parseLines(lines.data, lines.starts, lines.ends, LINES)[1];
    LazyVector lazy = (LazyVector) format.lazyColumns(lines.data, lines.starts, lines.ends)[1];
    int[] rows = random.ints(100, 0, LINES).distinct().sorted().toArray();
    Vector selected = lazy.loadSelectedRows(rows, rows.length);
    for (int i = 0; i < rows.length; i++) {
      assertThat(Literals.readValue(selected, i, DataType.STRING))
          .isEqualTo(Literals.readValue(whole, rows[i], DataType.STRING));
    }
  }

  private String number() {
    String[] digits = "0 0 1 2 3 4 5 6 7 8 9 9".split(" ");
    int length = 1 + random.nextInt(20);
    return pick("", "-")
        + pick(digits)
        + text(length, digits)
        + (random.nextBoolean() ? "." + pick(digits) + text(length, digits) : "")
        + (random.nextInt(8) == 0 ? "e" + (random.nextInt(9) - 4) : "");
  }

  private static @Nullable Object convert(String text, DataType type) {
    if (type instanceof DecimalType decimal) {
      BigDecimal value = new BigDecimal(text).setScale(decimal.scale(), RoundingMode.HALF_UP);
      return value.precision() > decimal.precision() ? null : value;
    }
    return type.equals(DataType.FLOAT) ? Float.parseFloat(text) : Double.parseDouble(text);
  }

  @Test
  void numbersAgreeWithTheJdk() {
    Lines lines = new Lines(this::number);
    int[] lengths = lines.texts.stream().mapToInt(String::length).toArray();
    TextColumnParser parser = new TextColumnParser(layout(Map.of()), ZoneOffset.UTC);
    for (DataType type :
        List.of(
            DataType.FLOAT,
            DataType.DOUBLE,
            new DecimalType(5, 5),
            new DecimalType(18, 4),
            new DecimalType(20, 10),
            new DecimalType(30, 18))) {
      Vector values = parser.parse(type, lines.data, lines.starts, lengths, LINES);
      for (int i = 0; i < LINES; i++) {
        assertThat(Literals.readValue(values, i, type))
            .as("%s as %s", lines.texts.get(i), type)
            .isEqualTo(convert(lines.texts.get(i), type));
      }
    }
  }

  private String jsonString() {
    return '"'
        + text(4, "a", "}", " ", "abcdefghi", "é", "\\\"", "\\\\", "\\n", "\\ud83d\\ude00")
        + '"';
  }

  /** Returns an object whose names repeat, change their order, and are sometimes new. */
  private String jsonObject(int depth) {
    StringJoiner members = new StringJoiner(pick(",", " , "), "{", pick("}", " }"));
    for (int i = random.nextInt(8); i > 0; i--) {
      members.add(
          switch (random.nextInt(depth == 0 ? 5 : 3)) {
            case 0 -> pick("\"s\":", "\"S\" : ", "\"\\u0073\":", "\"ss\":") + jsonString();
            case 1 -> "\"" + "id".repeat(20) + random.nextInt() + "\":" + jsonString();
            case 2 -> jsonString() + ":" + pick(jsonString(), "null", "true", "-12", "1.50");
            case 3 -> "\"m\":" + jsonObject(1);
            default -> "\"x\":[1e3, " + jsonObject(1) + "]";
          });
    }
    return members.toString();
  }

  @Test
  void jsonMembersAgreeWithJackson() throws IOException {
    Lines lines = new Lines(() -> jsonObject(0));
    DataType map = new DataType.MapType(DataType.STRING, DataType.STRING);
    List<ScanColumn> columns =
        List.of(new ScanColumn("s", DataType.STRING, false, 0), new ScanColumn("m", map, false, 1));
    Vector[] parsed =
        new JsonLineFormat(columns, List.of(), Map.of(), false)
            .parseLines(lines.data, lines.starts, lines.ends, LINES);
    ObjectMapper mapper = new ObjectMapper();
    for (int i = 0; i < LINES; i++) {
      String text = lines.texts.get(i);
      JsonNode row = mapper.readTree(text.replace("\"S\" : ", "\"s\":"));
      assertThat(Literals.readValue(parsed[0], i, DataType.STRING))
          .as(text)
          .isEqualTo(row.path("s").asText(null));
      Map<String, String> entries = new LinkedHashMap<>();
      JsonNode object = mapper.readTree(text).path("m");
      object.properties().forEach(e -> entries.put(e.getKey(), e.getValue().asText(null)));
      assertThat(
              String.valueOf(
                  Rows.of(
                          List.of(map),
                          new VectorBatch(1, Selection.selectRowsLazily(parsed[1], new int[] {i})))
                      .get(0)
                      .get(0)))
          .as(text)
          .isEqualTo(object.isMissingNode() ? "null" : entries.toString());
    }
  }
}
