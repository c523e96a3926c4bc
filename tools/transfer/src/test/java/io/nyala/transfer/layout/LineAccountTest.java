package io.nyala.transfer.layout;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.transfer.ImportResult;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.poi.ss.usermodel.Sheet;
import org.apache.poi.ss.usermodel.Workbook;
import org.apache.poi.ss.usermodel.WorkbookFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The notes of an import say what has become of each line. */
class LineAccountTest {
  private static final int FILES = Integer.getInteger("nyala.layout.tables", 100);
  private static final Pattern SUMMARY =
      Pattern.compile(
          "Read (\\d+) lines?: (\\d+) as (\\d*) ?rows?, (.*) as the header, (\\d+) skipped");
  private static final Pattern LINES = Pattern.compile("lines? (\\d+)(?:-(\\d+))?");
  private static final List<String> EXTRAS =
      List.of("", " ", ",,", "---,---,---", "# a remark", "Total,,");

  @TempDir Path directory;

  /** Data rows hold their line numbers, so the table shows which lines it has received. */
  @Test
  void eachLineIsDataOrHeaderOrSkipped() throws IOException {
    for (int seed = 0; seed < FILES; seed++) {
      Random random = new Random(seed * 0x9E3779B97F4A7C15L);
      List<String> options = new ArrayList<>(List.of("--extra-rows=skip"));
      List<String> lines = randomLines(random, options);
      String end = List.of("\n", "\r\n", "\r").get(random.nextInt(3));
      String text = String.join(end, lines) + (random.nextBoolean() ? end : "");
      ImportResult result = read("a.csv", text, options.toArray(String[]::new));
      String context =
          "seed " + seed + options + "\n" + String.join("\n", lines) + "\n" + result.output();

      Matcher summary = SUMMARY.matcher(result.output());
      assertThat(summary.find()).as(context).isTrue();
      List<Integer> data = linesIn(String.join(" ", result.rows()));
      List<Integer> skipped = new ArrayList<>();
      result
          .output()
          .lines()
          .filter(note -> note.contains(": Skipped "))
          .forEach(note -> skipped.addAll(linesIn(note.replaceAll("\\('.*?'\\)", ""))));
      int total = (int) text.lines().count();
      assertThat(
              IntStream.of(1, 2, summary.group(3).isEmpty() ? 2 : 3, 5)
                  .map(group -> Integer.parseInt(summary.group(group))))
          .as(context)
          .containsExactly(total, data.size(), result.rows().size(), skipped.size());
      List<Integer> all = new ArrayList<>(linesIn(summary.group(4)));
      all.addAll(data);
      all.addAll(skipped);
      assertThat(all)
          .as(context)
          .containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, total).boxed().toList());
    }
  }

  private static List<String> randomLines(Random random, List<String> options) {
    List<String> lines = new ArrayList<>();
    for (String start : List.of("sep=,", "", "# by a script", "Stock report", "")) {
      if (random.nextInt(3) == 0) {
        lines.add(start);
      }
    }
    switch (random.nextInt(4)) {
      case 0 ->
          Collections.addAll(options, "--header-line=0", "--lines=" + (lines.size() + 1) + "-");
      case 1 -> Collections.addAll(lines, "id,\"long", "text\",amount");
      default -> lines.add("id,text,amount");
    }
    if (random.nextInt(4) == 0) {
      options.add("--columns=1-3");
    }
    for (int row = 0, count = 4 + random.nextInt(12); row < count; row++) {
      int line = lines.size() + 1;
      if (row > 3 && random.nextInt(6) == 0) {
        options.add("--skip-line=" + line);
      }
      if (random.nextInt(4) == 0) {
        Collections.addAll(lines, row + ",\"lines " + line + "-" + (line + 2), "", "end\",2.5");
      } else {
        lines.add(row + ",line " + line + ",7.25");
      }
      if (row > 2 && random.nextInt(3) == 0) {
        lines.add(
            EXTRAS
                .get(random.nextInt(EXTRAS.size()))
                .replace("Total,,", "Total,line " + (lines.size() + 1) + ",99"));
      }
    }
    return lines;
  }

  private static List<Integer> linesIn(String text) {
    return LINES
        .matcher(text)
        .results()
        .flatMapToInt(
            range ->
                IntStream.rangeClosed(
                    Integer.parseInt(range.group(1)),
                    Integer.parseInt(range.group(range.group(2) == null ? 1 : 2))))
        .boxed()
        .toList();
  }

  @Test
  void countsTheLinesThatItDoesNotName() throws IOException {
    assertThat(read("a.csv", "id,name\n" + "1,a\n\n".repeat(30), "--lines=1-51").output())
        .contains(
            "Read 51 lines: 25 as rows, line 1 as the header, 25 skipped",
            "line 41 and 5 more lines as empty",
            "The lines after 51 are outside the table");
  }

  @Test
  void countsTheRecordsOfJson() throws IOException {
    assertThat(read("a.jsonl", "{\"a\":1}\n{\"a\":2}\n{\"a\":3}\n", "--skip-line=2").output())
        .contains("Read 3 records: 2 as rows, 1 skipped", "line 2 ('2') as requested");
    assertThat(read("a.json", "[[\"id\",\"n\"],[1,2],[5,3],[]]").output())
        .contains("Read 4 lines: 2 as rows, line 1 as the header, 1 skipped");
  }

  private ImportResult read(String name, String text, String... options) throws IOException {
    return ImportResult.of(Files.writeString(directory.resolve(name), text), options);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("ci")
  void countsTheRowsOfASheet(boolean isXlsx) throws IOException {
    Path file = directory.resolve(isXlsx ? "a.xlsx" : "a.xls");
    try (Workbook workbook = WorkbookFactory.create(isXlsx);
        OutputStream out = Files.newOutputStream(file)) {
      Sheet sheet = workbook.createSheet();
      sheet.createRow(1).createCell(0).setCellValue("amount");
      sheet.createRow(2).createCell(0).setCellValue(5);
      sheet.createRow(4);
      workbook.write(out);
    }
    assertThat(ImportResult.of(file).output())
        .contains("Read 5 lines: 1 as rows, line 2 as the header", "line 1, lines 4-5 as empty");
  }
}
