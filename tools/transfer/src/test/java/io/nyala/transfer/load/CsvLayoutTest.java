package io.nyala.transfer.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.cli.client.CommandException;
import io.nyala.transfer.ImportResult;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** CSV files as people and programs save them: separators, encodings, titles and totals. */
class CsvLayoutTest {
  private static final String HEADER = "id,city,price\n";
  private static final String DATA = "1,Köln,12.50\n2,Orléans,7.25\n";
  private static final List<String> ROWS = List.of("1|Köln|12.50", "2|Orléans|7.25");

  @TempDir Path directory;

  private Path file(String text) throws IOException {
    return Files.writeString(directory.resolve("a.csv"), text);
  }

  private void assertRefused(String text, String... messageParts) {
    assertThatThrownBy(() -> ImportResult.of(file(text)))
        .isInstanceOf(CommandException.class)
        .hasMessageContainingAll(messageParts);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        HEADER + DATA,
        "\ufeffid,city,price\r\n1,Köln,12.50\r\n2,Orléans,7.25",
        "id,city,price\r1,Köln,12.50\r2,Orléans,7.25\r\032",
        "ID;City ;Price\n1;Köln;12,50\n2;Orléans;7,25\n",
        "id\tcity\tprice\n1\tKöln\t12.50\n2\tOrléans\t7.25\n",
        "sep=~\nid~city~price\n1~Köln~12.50\n2~Orléans~7.25\n",
        "\"id\",\"city\",\"price\"\n\"1\",\"Köln\",\"12.50\"\n\"2\",\"Orléans\",\"7.25\"\n",
        "id, city, price\n1, \"Köln\", 12.50\n2, Orléans, 7.25\n",
        ",id,city,price,\n,1,Köln,12.50,\n,,,,\n  \n,2,Orléans,7.25,\n,,,,\n",
        "Sales, by city\nExported on:,2024-01-31\n\n" + HEADER + DATA,
        "Key,,Values\n" + HEADER + DATA,
        "```csv\n" + HEADER + DATA + "```\n",
        HEADER + DATA + "Total,,19.75\n\nSource: our own shop\n",
        HEADER + "1,Köln,12.50\n" + HEADER + "2,Orléans,7.25\n"
      })
  void readsTheSameRows(String text) throws IOException {
    ImportResult result = ImportResult.of(file(text));
    assertThat(result.columns()).containsExactly("id bigint", "city string", "price decimal(18,2)");
    assertThat(result.rows()).isEqualTo(ROWS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16", "x-UTF-16LE-BOM", "UTF-16LE", "UTF-16BE", "windows-1252"})
  void findsTheEncodingInGzip(String encoding) throws IOException {
    Path file = directory.resolve("a.csv.gz");
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
      out.write((HEADER + DATA).getBytes(Charset.forName(encoding)));
    }
    assertThat(ImportResult.of(file).rows()).isEqualTo(ROWS);
  }

  @Test
  void refusesAGzipFileThatIsCutOff() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write((HEADER + DATA.repeat(1000)).getBytes(UTF_8));
    }
    Path file =
        Files.write(
            directory.resolve("a.csv.gz"), Arrays.copyOf(bytes.toByteArray(), bytes.size() - 12));
    assertThatThrownBy(() -> ImportResult.of(file))
        .hasMessageContainingAll("a.csv.gz", "ends too early");
  }

  @Test
  void namesEachSkippedLine() throws IOException {
    assertThat(ImportResult.of(file("Sales\n\n" + HEADER + DATA + "Total,,19.75\n")).output())
        .contains("Skipped line 1 ('Sales')", "Skipped line 6 ('Total | 19.75') as a total");
  }

  @Test
  void asksAboutRowsThatMayBeData() throws IOException {
    assertRefused(
        "name,price\nShell,3\nTotal,4\n", "line 3", "may be a total", "--extra-rows keep");
    assertThat(
            ImportResult.of(file("name,price\nShell,3\nTotal,4\n"), "--extra-rows", "keep").rows())
        .containsExactly("Shell|3", "Total|4");
    assertRefused(HEADER + ",,EUR\n" + DATA, "line 2", "units");
    assertThat(ImportResult.of(file(HEADER + ",,EUR\n" + DATA), "--extra-rows", "skip").rows())
        .isEqualTo(ROWS);
    assertRefused(HEADER + "-,,-\n" + DATA, "line 2", "units");
    assertRefused("city,a,b\nRome,1,2\nOslo,3,4\n,4,6\n", "line 4", "may be a total");
    assertRefused("name\nDoe, John\nRoe, Jane\n", "--header-line 1", "--header-line 2");
  }

  @Test
  void keepsASparseLastRow() throws IOException {
    assertThat(ImportResult.of(file("name,age,city\nAnn,3,Rome\nBob Lee,,\n")).rows())
        .containsExactly("Ann|3|Rome", "Bob Lee|<null>|<null>");
  }

  @Test
  void asksAboutAFirstRowOfNumbersOnlyIfItMayBeTheHeader() throws IOException {
    assertRefused("1,2,3\n4,7,6\n", "line 1", "looks like data", "--header-line 0");
    assertThat(ImportResult.of(List.of(file("1,2,3\n4,7,6\n")), List.of(), "9\n2\n").rows())
        .containsExactly("4|7|6");
    ImportResult result = ImportResult.of(file(DATA));
    assertThat(result.columns())
        .containsExactly("column_1 bigint", "column_2 string", "column_3 decimal(18,2)");
    assertThat(result.rows()).isEqualTo(ROWS);
  }

  @Test
  void refusesRowsWhoseFieldsMayHaveMoved() throws IOException {
    assertRefused(HEADER + DATA + "3,Paris, Texas,1.00\n", "line 4", "has 4 fields");
    assertRefused(HEADER + DATA + "3,Paris, Texas,\n", "line 4", "has 4 fields");
    assertRefused(HEADER + DATA + "3,Par", "line 4", "has 2 fields", "--ragged-rows");
    assertThat(ImportResult.of(file(HEADER + DATA + "3,Par"), "--ragged-rows").rows())
        .endsWith("3|Par|<null>");
  }

  @Test
  void refusesWrongQuotes() throws IOException {
    assertRefused(HEADER + "1,\"a\nb\",2\n3,\"open,4\n5,c,6\n", "line 4", "not valid CSV");
    assertRefused("id, name\n1, \"Al\"\n2, \"Weird\" Al\n", "line 3", "not valid CSV");
    assertRefused("id\tname\n1\t\"Weird\" Al\n2\t\"Jo\"\n", "line 2", "--no-quotes");
    assertThat(ImportResult.of(file("id\tname\n1\t\"Weird\" Al\n"), "--no-quotes").rows())
        .containsExactly("1|\"Weird\" Al");
  }

  @Test
  void keepsWhatIsInQuotes() throws IOException {
    assertThat(
            ImportResult.of(file("id,note\n1,\"a\r\nb, \"\"c\"\"\"\n2,\"\"\n3,\n4,\" d \"\n"))
                .rows())
        .containsExactly("1|a\r\nb, \"c\"", "2|", "3|<null>", "4| d ");
  }

  @Test
  void asksBetweenSeparatorsThatFitEquallyWell() {
    assertRefused("name, first;age\nDoe, Jo;3\n", "--separator ','", "--separator ';'");
  }

  @Test
  void givesEachColumnADistinctName() throws IOException {
    assertThat(
            ImportResult.of(
                    file("ORCID,Price (€),price,price_2,,a`b); DROP --,Größe\na,b,c,d,e,f,g\n"),
                    "--header-line",
                    "1")
                .columns())
        .containsExactly(
            "orcid string",
            "price string",
            "price_3 string",
            "price_2 string",
            "column_5 string",
            "a_b_drop string",
            "größe string");
    assertThat(ImportResult.of(file(",a\n0,x\n1,y\n")).columns())
        .containsExactly("column_1 bigint", "a string");
  }

  @ParameterizedTest
  @ValueSource(ints = {40, 9000})
  void readsStrayQuotesBetweenTabsAsText(int count) throws IOException {
    String start =
        "ham\tsee you at the station later\nspam\tcall now to claim your prize\n"
                .repeat(count / 2)
                .replaceFirst("later", "soon")
            + "ham\t\"Hi\"\nham\t\"Go\" he said\nham\t\"So\n";
    assertThat(ImportResult.of(file(start)).rows())
        .hasSize(count + 3)
        .startsWith("ham|see you at the station soon")
        .endsWith("ham|\"Hi\"", "ham|\"Go\" he said", "ham|\"So");
    assertRefused(start + "ham\t\"a \"\"b\"\"\"\n", "not valid CSV");
  }

  @Test
  void skipsHeadersWithAByteOrderMark() throws IOException {
    String header = "\ufeff\"name\",\"city\"\n";
    assertThat(ImportResult.of(file(header + "Ann,York\n" + header + "Bob,Hull\n")).rows())
        .containsExactly("Ann|York", "Bob|Hull");
    assertThat(ImportResult.of(file(DATA + DATA + "\ufeffid,city,price,tax\n")).rows())
        .hasSize(4)
        .hasSameElementsAs(ROWS);
  }

  @Test
  void refusesEmptyFieldsThatOnlySomeRowsEndWith() throws IOException {
    String shifted = "item,amount,tax\nA,500,50\nB,700,70\nC,1,200,\nD,2,500,\n";
    assertRefused(shifted, "line 4", "has 4 fields");
    assertThatThrownBy(() -> ImportResult.of(file(shifted), "--no-guess"))
        .hasMessageContaining("has 4 fields");
    assertThat(
            ImportResult.of(file(HEADER + DATA + DATA.replace("\n", ",\n")), "--ragged-rows")
                .rows())
        .hasSize(4)
        .hasSameElementsAs(ROWS);
    assertRefused(HEADER + DATA + "3,Paris, Texas,\n4,Rome, Ohio,\n", "has 4 fields");
    assertRefused("id,land,city,price\n" + DATA, "short too", "--ragged-rows");
  }

  @Test
  void narrowsTheLinesWithALaterOption() throws IOException {
    Path file = file(HEADER + DATA + "3,Rome,1.00\n");
    assertThat(ImportResult.of(file, "--lines", "1-", "--lines", "1-3").rows()).isEqualTo(ROWS);
    assertThatThrownBy(() -> ImportResult.of(file, "--lines", "1-2", "--lines", "4-"))
        .hasMessageContaining("only one range");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"Statement for May\n%s", "sep=,\nAccount:,12\n%s", "%s\nSource: a bank\n"})
  void skippedLinesDoNotChangeWhatQuotesMean(String frame) throws IOException {
    String table = "'Text','Out','In'\n'Fee','3.00',''\n'Wire','','20.00'\n".replace('\'', '"');
    ImportResult result = ImportResult.of(file(frame.formatted(table)));
    assertThat(result.columns()).endsWith("out decimal(18,2)", "in decimal(18,2)");
    assertThat(result.rows()).containsExactly("Fee|3.00|<null>", "Wire|<null>|20.00");
  }
}
