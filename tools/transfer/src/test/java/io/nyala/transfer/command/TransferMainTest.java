package io.nyala.transfer.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.cli.client.ConsolePrompter;
import io.nyala.cli.client.LoginOptions;
import io.nyala.cli.client.ProgressBar;
import io.nyala.cli.client.QuotedSql;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TransferMainTest {
  private final StringWriter output = new StringWriter();

  @TempDir Path directory;

  private int run(String... arguments) {
    PrintWriter out = new PrintWriter(output, true);
    return TransferMain.RUNNER.run(
        new ConsolePrompter(out, null, new ProgressBar(null)), out, out, arguments);
  }

  @Test
  void dryRunShowsTypesAndRowsWithoutAServer() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("Café Sales.csv"), "day,note,secret\n45322,\033[2Jhi,x\n45323,,y\n");
    assertThat(
            run(
                "import",
                file.toString(),
                "--dry-run",
                "--type",
                "Day=date",
                "--skip-column",
                "secret"))
        .isZero();
    assertThat(output.toString()).contains("'45322' in line 2 is read as days of a spreadsheet");
    assertThat(output.toString())
        .contains("Note: " + file + ": Read 3 lines: 2 as rows, line 1 as the header, 0 skipped\n");
    assertThat(output.toString().lines().skip(2))
        .containsExactly(
            "day         note",
            "date        string",
            "----------  -----------",
            "2024-01-31  \\u001b[2Jhi",
            "2024-02-01  NULL",
            "2 rows for the table cafe_sales. This was a dry run: nothing was imported.");
  }

  @Test
  void aScriptGetsAllQuestionsAndTheOptionsThatAnswerThem() throws IOException {
    Path first =
        Files.writeString(
            directory.resolve("a.csv"), "day,n\n01/02/2024,1\n03/04/2024,2\n05/06/2024,7\n");
    Path second = Files.writeString(directory.resolve("b.csv"), "day,n\n01/02/31,1\n");
    List<String> arguments =
        new ArrayList<>(List.of("import", first.toString(), second.toString(), "--dry-run"));
    assertThat(run(arguments.toArray(String[]::new))).isEqualTo(1);
    List<String> lines = output.toString().lines().toList();
    assertThat(lines.get(0)).startsWith("nyala: 3 questions are open");
    assertThat(lines.get(1)).contains("a.csv", "'01/02/2024' in line 2", "--date-order");
    assertThat(lines.get(3)).contains("b.csv", "'01/02/31' in line 2", "--first-year");
    arguments.addAll(List.of(lines.get(lines.size() - 1).strip().split(" ")));
    assertThat(run(arguments.toArray(String[]::new))).as(output::toString).isZero();
  }

  @Test
  void anErrorAfterAQuestionSaysWhetherItDependsOnTheAnswer() throws IOException {
    Path first =
        Files.writeString(
            directory.resolve("a.csv"), "a,b;c\n1,2;3\n" + "1,2;3\n".repeat(300) + "4,5,6;7\n");
    Path second = directory.resolve("b.csv");
    assertThat(run("import", first.toString(), second.toString(), "--dry-run")).isEqualTo(1);
    assertThat(output.toString())
        .contains(
            "another answer may avoid it: " + first,
            "There is also an error: " + second,
            "  --separator");
  }

  @Test
  void doesNotOfferOneLineOfOptionsThatWouldMisreadAnotherFile() throws IOException {
    Path first = Files.writeString(directory.resolve("a.csv"), "a,b;c\n1,2;3\n");
    Path second = Files.writeString(directory.resolve("b.csv"), "a\tc\n1\t3\n");
    assertThat(run("import", first.toString(), second.toString(), "--dry-run")).isEqualTo(1);
    assertThat(output.toString())
        .contains("import these files separately", first + ":\n  --separator");
  }

  @Test
  void exportRefusesAnExistingFileBeforeItConnects() throws IOException {
    Path file = Files.writeString(directory.resolve("a.csv"), "old");
    assertThat(run("export", file.toString(), "--table", "t", "-u", "not a URL")).isEqualTo(1);
    assertThat(output.toString())
        .isEqualTo("nyala: " + file + " exists. Add --overwrite to replace it\n");
  }

  @Test
  void wrongArgumentsPointToTheHelp() {
    assertThat(run("export", "a.csv")).isEqualTo(2);
    assertThat(run("import", "--help")).isZero();
    assertThat(run("export", "--help")).isZero();
    assertThat(output.toString())
        .contains("see nyala export --help", "Usage: nyala import", "--date-order", "--query-file");
  }

  @Test
  void aTableNameStaysAName() {
    assertThat(QuotedSql.quoteTableName("db.t; DROP TABLE x")).isEqualTo("`db`.`t; DROP TABLE x`");
    assertThat(QuotedSql.quoteTableName("`a``b`.c")).isEqualTo("`a``b`.`c`");
    assertThatThrownBy(() -> QuotedSql.quoteTableName("t` WHERE `x"))
        .hasMessageContaining("is not the name of a table");
  }

  @Test
  void acceptsTheUrlsOfBeeline() {
    assertThat(
            LoginOptions.toNyalaUrl(
                "jdbc:hive2://h:10001/db;transportMode=http;ssl=true;sslTrustStore=t.jks"))
        .isEqualTo("jdbc:nyala://h:10001/db;transport=http;ssl=true;trustStore=t.jks");
  }
}
