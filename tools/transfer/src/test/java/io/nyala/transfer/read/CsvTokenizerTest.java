package io.nyala.transfer.read;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CsvTokenizerTest {
  private static final CsvDialect COMMAS = new CsvDialect(',', '"', CsvDialect.NONE, false);

  /** Returns each row as its line and its fields. All rows are read before any is looked at. */
  private static List<String> rows(CsvDialect dialect, String text) throws IOException {
    CsvTokenizer tokenizer =
        new CsvTokenizer(dialect, new ByteArrayInputStream(text.getBytes(UTF_8)), 1, false);
    List<CsvRow> rows = new ArrayList<>();
    for (CsvRow row = tokenizer.next(); row != null; row = tokenizer.next()) {
      rows.add(row);
    }
    return rows.stream().map(row -> row.line() + ":" + String.join("|", row.texts())).toList();
  }

  /** The characters are the separator, the quote and the escape. The text spans many blocks. */
  @ParameterizedTest
  @ValueSource(strings = {",\"\"", ";'\\", "\t\"\\", "§«¬", "、「〃"})
  void readsWhatWasWritten(String characters) throws IOException {
    String separator = characters.substring(0, 1);
    String quote = characters.substring(1, 2);
    String escape = characters.substring(2);
    List<String> pieces =
        List.of(separator, quote, escape, "\n", "\r\n", "\rx", "a", "bcd", "°", "。", "😀", " ");
    Random random = new Random(characters.hashCode());
    StringBuilder text = new StringBuilder();
    List<String> expected = new ArrayList<>();
    for (long line = 1; text.length() < 400_000; ) {
      List<String> values = new ArrayList<>();
      List<String> fields = new ArrayList<>();
      for (int i = random.nextInt(2000) == 0 ? 9000 : 2 + random.nextInt(4); i > 0; i--) {
        boolean isQuoted = random.nextBoolean();
        StringBuilder value = new StringBuilder();
        StringBuilder field = new StringBuilder();
        for (int k = random.nextInt(5); k > 0; k--) {
          int choice = random.nextInt(pieces.size());
          if (choice < 6 && !isQuoted && escape.equals(quote)) {
            continue;
          }
          boolean isEscaped = isQuoted ? choice == 1 || choice == 2 : choice < 6;
          value.append(pieces.get(choice));
          field.append(isEscaped ? escape : "").append(pieces.get(choice));
        }
        values.add(value.toString());
        fields.add(isQuoted ? quote + field + quote : field.toString());
      }
      expected.add(line + ":" + String.join("|", values));
      line += (String.join("|", values) + ".").lines().count();
      text.append(String.join(separator, fields));
      text.append(List.of("\n", "\r\n", "\r").get(random.nextInt(3)));
    }
    CsvDialect dialect =
        new CsvDialect(separator.charAt(0), quote.charAt(0), escape.charAt(0), false);
    assertThat(rows(dialect, text.toString())).isEqualTo(expected);
  }

  @Test
  void acceptsLooseQuoting() throws IOException {
    assertThat(rows(COMMAS, "\"a\"\t ,5\" disk, \"b\"\n\n\"c\" \r"))
        .containsExactly("1:a|5\" disk| \"b\"", "2:", "3:c");
    assertThat(rows(new CsvDialect('\t', '"', '\\', true), " \"a\" \t\t\\N\tC:\\usr\\"))
        .containsExactly("1:a||\\N|C:\\usr\\");
    assertThat(rows(new CsvDialect(',', '"', '\\', false), "a\\tb\\\\n,\"\\n\""))
        .containsExactly("1:a\tb\\n|\n");
    assertThat(rows(new CsvDialect(' ', '"', CsvDialect.NONE, true), "  a \t\"b c\"  d\te \n \n1"))
        .containsExactly("1:a|b c|d|e", "2:", "3:1");
    assertThat(rows(COMMAS, "a,")).containsExactly("1:a|");
    assertThat(rows(COMMAS, "")).isEmpty();
    assertThat(new CsvSample.Text("a,\"b\nc", false).parse(COMMAS, 1).rows().get(0).texts())
        .containsExactly("a", "b\nc");
  }

  @Test
  void namesTheCauseOfAnError() {
    assertThatThrownBy(() -> rows(COMMAS, "a\n\"b\nc")).hasMessage("a quote is never closed");
    assertThatThrownBy(() -> rows(COMMAS, "a\n\"b\nc\"é"))
        .hasMessage("'é' follows a closing quote in line 3");
    assertThatThrownBy(() -> rows(COMMAS, ",".repeat(CsvTokenizer.MAX_FIELDS)))
        .hasMessageContaining("more than 100000 fields");
    assertThatThrownBy(() -> rows(COMMAS, "\"" + "a".repeat(CsvTokenizer.MAX_ROW_BYTES)))
        .hasMessage("a quote is not closed within 24 MiB");
  }
}
