package io.nyala.it.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.it.TestClient;
import io.nyala.it.TestSandbox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code nyala import} and {@code nyala export} against the sandbox. */
@ExtendWith(TestSandbox.class)
@Tag("ci")
final class ImportExportTest {
  private static final String TABLE = "default.imported_prices";

  @TempDir Path directory;

  private record Outcome(int status, String output) {}

  @Test
  void importsAndExportsUnderTheRightsOfTheUser()
      throws IOException, InterruptedException, SQLException {
    Files.writeString(
        directory.resolve("prices.csv"),
        "Prices\r\n\r\nItem;Valid from;Price (€)\r\n=Käse;31.01.2024;1.234,50\r\n;01.02.2024;-2\r\n");
    try (TestClient etl = TestClient.of("etl")) {
      try {
        Outcome created = run("import", "prices.csv", "--table", TABLE, "--principal", "etl");
        assertThat(created.output())
            .contains("decimal(18,2)", "Created the table " + TABLE + " with 2 rows");
        assertThat(created.status()).isZero();

        Outcome denied = run("import", "prices.csv", "--table", TABLE, "--principal", "audrey");
        assertThat(denied.output()).contains("does not have [UPDATE] privilege");
        assertThat(denied.status()).isEqualTo(1);
        assertThat(denied.output()).as("no preview before the refusal").doesNotContain("decimal");
        assertThat(run("import", "prices.csv").output())
            .contains("needs CREATE", "--principal etl")
            .doesNotContain("SELECT", "decimal");

        String query = "SELECT *, array(valid_from) AS days FROM " + TABLE + " ORDER BY valid_from";
        assertThat(run("export", "out.csv", "--query", query, "--principal", "audrey"))
            .isEqualTo(new Outcome(0, "Exported 2 rows to out.csv.\n"));
        assertThat(Files.readAllLines(directory.resolve("out.csv")))
            .containsExactly(
                "item,valid_from,price,days",
                "\"'=Käse\",2024-01-31,1234.50,\"[\"\"2024-01-31\"\"]\"",
                ",2024-02-01,-2.00,\"[\"\"2024-02-01\"\"]\"");
      } finally {
        etl.execute("DROP TABLE IF EXISTS " + TABLE);
      }
    }
  }

  @Test
  void anExportComesBackThroughTheServer() throws IOException, InterruptedException, SQLException {
    // Both times are 02:30 in Berlin.
    String query =
        """
        SELECT '=1' AS s, array(unhex('5D2CFF'), NULL) AS b, array(-0.0D, 1.5D) AS d,
          named_struct('t', CAST(t AS TIMESTAMP WITH LOCAL TIME ZONE)) AS z
        FROM (SELECT explode(array('2024-10-27 00:30:00 UTC', '2024-10-27 01:30:00 UTC')) AS t) x
        ORDER BY t""";
    String table = "default.exported_again";
    try (TestClient etl = TestClient.of("etl")) {
      try {
        assertThat(run("export", "a.xlsx", "-e", query, "--time-zone=Europe/Berlin"))
            .isEqualTo(new Outcome(0, "Exported 2 rows to a.xlsx.\n"));
        assertThat(run("import", "a.xlsx", "--table", table, "--principal=etl").output())
            .contains("with 2 rows");
        assertThat(run("export", "b.jsonl", "--table", table, "--principal=etl").status()).isZero();
        String row =
            "{\"s\":\"=1\",\"b\":[\"XSz/\",null],\"d\":[-0.0,1.5],\"z\":{\"t\":\"2024-10-27 %s:30:00Z\"}}";
        assertThat(Files.readAllLines(directory.resolve("b.jsonl")))
            .containsExactlyInAnyOrder(row.formatted("00"), row.formatted("01"));
        assertThat(
                run("export", "c.csv", "-e", "SELECT CAST(unhex('4BF6') AS STRING) AS s").output())
            .contains("not UTF-8");
      } finally {
        etl.execute("DROP TABLE IF EXISTS " + table);
      }
    }
  }

  private Outcome run(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(TestSandbox.launcherCommand());
    command.addAll(List.of(arguments));
    command.addAll(
        List.of("--data-dir", TestSandbox.get().layout().root().toAbsolutePath().toString()));
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("NYALA_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1");
    Process process = builder.start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Outcome(process.waitFor(), output);
  }
}
