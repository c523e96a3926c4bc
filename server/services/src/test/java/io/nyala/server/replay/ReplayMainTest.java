package io.nyala.server.replay;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands that read a bundle. The fixture has format version 1, and must never change. */
final class ReplayMainTest {
  @TempDir private Path directory;

  private record Result(int status, String text) {}

  private static String fixture() throws IOException {
    try (InputStream in = ReplayMainTest.class.getResourceAsStream("bundle-version1.json")) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private Result run(String bundle, String... words) throws IOException {
    List<String> arguments = new ArrayList<>(List.of(words));
    arguments.add(1, Files.writeString(directory.resolve("bundle.json"), bundle).toString());
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    return new Result(ReplayMain.run(out, out, arguments.toArray(String[]::new)), text.toString());
  }

  @Test
  void showPrintsTheRunItsPlanAndItsTables() throws IOException {
    assertThat(run(fixture(), "show").text())
        .contains(
            "FINISHED, started 2026-03-09T08:00:00.250Z in database sales",
            "Scan sales.orders  [rows 3; work 5 ms;",
            "partitions 1 of 4; on the slowest path]",
            "sales.orders  [orc; partitions 4; rows 400,000,000; bytes 9,000,000,000]",
            "A note");
  }

  @Test
  void planUsesTheStatisticsOfTheBundle() throws IOException {
    String moreRegions = fixture().replace("\"distinctValues\": 4\n", "\"distinctValues\": 40\n");

    assertThat(run(fixture(), "plan").text())
        .contains("Filter (region = 'north')  rows≈100000000\n", "differs from");
    assertThat(run(moreRegions, "plan").text())
        .contains("Filter (region = 'north')  rows≈10000000\n");
  }

  @Test
  void aByteOrderMarkIsIgnored() throws IOException {
    assertThat(run("\uFEFF" + fixture(), "show")).isEqualTo(run(fixture(), "show"));
  }

  @Test
  void controlCharactersOfABundleDoNotReachTheTerminal() throws IOException {
    assertThat(run(fixture().replace("A note", "A \\u001b[2J note"), "show").text())
        .contains("A ?[2J note");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "\"bundleVersion\": 1 | \"bundleVersion\": 2 | format version 2",
        "\"bundleVersion\"    | \"other\"            | not a complete replay bundle",
        "\"run\"              | \"other\"            | not a complete replay bundle",
        "\"tables\": [        | \"tables\": {        | not a complete replay bundle",
        "decimal(10,2)        | nonsense             | nonsense",
        "join customers       | join missing         | missing"
      })
  void aDamagedOrNewerBundleGivesOneLineOfError(String part, String replacement, String error)
      throws IOException {
    Result result = run(fixture().replace(part, replacement), "plan");

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.text()).startsWith("nyala: ").contains(error).hasLineCount(1);
  }

  @ParameterizedTest
  @CsvSource({"plan --executors 0", "plan --set", "show --sql x", "plan second.json", "run"})
  void wrongArgumentsPointToTheHelp(String words) throws IOException {
    Result result = run(fixture(), words.split(" "));

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.text()).contains("see nyala replay --help");
  }
}
