package io.nyala.inprocess.formats;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.StatementOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The SerDes and class names of third parties. */
class JsonSerdesTest extends FormatFixture {
  private static final String OPENX = " row format serde 'org.openx.data.jsonserde.JsonSerDe' ";

  /** The file has a type, a property, a line, and the JSON of the value that OpenX's 1.3 reads. */
  @Test
  @Tag("ci")
  void openxGivesTheAnswersOfTheOriginal() throws IOException {
    SoftAssertions softly = new SoftAssertions();
    int number = 0;
    for (String line : new String(resource("openx.tsv"), UTF_8).lines().toList()) {
      String[] parts = line.split("\t", -1);
      String properties =
          parts[1].isEmpty() ? "" : "with serdeproperties ('" + parts[1].replace("=", "'='") + "')";
      String table = "t" + number++;
      createOver(table, "(a " + parts[0] + ")" + OPENX + properties, parts[2]);
      StatementOutcome outcome = admin.ask("select a from " + table);
      if (parts[3].equals("ERROR")) {
        softly.assertThat(outcome.error()).as(line).startsWith("CORRUPT_FILE");
      } else {
        String plain = "row format serde 'org.apache.hadoop.hive.serde2.JsonSerDe'";
        createOver(table + "e", "(a " + parts[0] + ") " + plain, "{\"a\":" + parts[3] + "}");
        softly
            .assertThat(outcome.error() + outcome.text())
            .as(line)
            .isEqualTo(run("select a from " + table + "e"));
      }
    }
    softly.assertAll();
  }

  @Test
  void otherSerdesFindTheirMembers() throws IOException {
    String line = "{\"Id\":7,\"user\":{\"Name\":\"a\\nb\",\"tags\":[\"x\",\"y\"]}}";
    createOver(
        "amazon",
        "(a int, b string, c string) row format serde 'com.amazon.elasticmapreduce.JsonSerde' with serdeproperties ('paths'='Id,\n user.Name, user.tags')",
        line);
    assertThat(run("select c, b, a from amazon")).isEqualTo("[[[\"x\",\"y\"], a\nb, 7]]");
    assertThat(admin.ask("explain insert into amazon values (1, 'b', 'c')").error())
        .contains("column b no top-level member");

    createOver(
        "cloudera",
        "(id int, `user` struct<name:string>) row format serde 'com.cloudera.hive.serde.JSONSerDe'",
        line);
    assertThat(run("select id, `user`.name from cloudera")).isEqualTo("[[7, a\\nb]]");

    createOver(
        "contrib",
        "(n int, tag string) row format serde 'org.apache.hadoop.hive.contrib.serde2.JsonSerde' with serdeproperties ('rename_columns'='id>n', 'tag'='$.user.tags[1]')",
        line,
        "{");
    assertThat(run("select * from contrib order by n")).isEqualTo("[[7, y], [null, null]]");

    createOver(
        "proofpoint",
        "(id int) row format serde 'com.proofpoint.hive.serde.JsonSerde' with serdeproperties ('errors.ignore'='true')",
        line,
        "{id:1}",
        "{\"id\":\"8\"}");
    assertThat(run("select * from proofpoint order by id")).isEqualTo("[[0], [7], [null]]");
  }

  @Test
  void openxWritesTheMappedNames() throws IOException {
    run(
        "create table t (ts int, s struct<ts:int>, n int)"
            + OPENX
            + "with serdeproperties ('mapping.ts'='timestamp')",
        "insert into t select 1, named_struct('ts', 2), null");
    assertThat(Files.readString(filesIn(server.location("t")).get(0)))
        .isEqualTo("{\"timestamp\":1,\"s\":{\"timestamp\":2}}\n");
    assertThat(run("select ts, s.ts, n from t")).isEqualTo("[[1, 2, null]]");
  }

  @Test
  void propertiesOfHiveAndOfAnEarlierSerdeAreAccepted() throws IOException {
    run(
        "create table t (a string) row format serde 'org.apache.hadoop.hive.serde2.OpenCSVSerde' with serdeproperties ('separatorChar' = ';')");
    run(
        "alter table t set serde 'org.openx.data.jsonserde.JsonSerDe' with serdeproperties ('skip.header.line.count' = '1')");
    run("insert into t values ('x')");
    assertThat(Files.readAllLines(filesIn(server.location("t")).get(0))).hasSize(2);
    assertThat(run("select a from t")).isEqualTo("[[x]]");
  }

  @Test
  void unknownPropertiesAreRefused() {
    String unknown = " serdeproperties ('strip.outer.array'='true')";
    run("create table t (a int)" + OPENX);
    for (String sql :
        List.of(
            "create table u (a int)" + OPENX + "with" + unknown, "alter table t set" + unknown)) {
      assertThat(admin.ask(sql).error()).contains("'strip.outer.array'", "not supported");
    }
    assertThat(admin.ask("create table u (a int) row format serde 'com.example.Own'").error())
        .contains("loads no SerDes from jars");
  }

  @Test
  void deepLinesFailWithoutShowingTheirText() throws IOException {
    createOver("t", "(a int)" + OPENX, "{\"secret\":" + "[".repeat(100_000));
    assertThat(admin.ask("select a from t").error())
        .contains("levels", "ignore.malformed.json")
        .doesNotContain("secret");
  }

  @Test
  void lineSerdesWorkInSequenceFiles() throws IOException {
    int number = 0;
    for (String serde :
        List.of(
            "org.openx.data.jsonserde.JsonSerDe",
            "org.apache.hive.hcatalog.data.JsonSerDe",
            "com.bizo.hive.serde.csv.CSVSerde")) {
      String table = "t" + number++;
      run(
          "create table %s (a int, b string) row format serde '%s' stored as sequencefile"
              .formatted(table, serde),
          "insert into " + table + " values (1, 'x,\"y')");
      assertThat(run("select * from " + table)).isEqualTo("[[1, x,\"y]]");
      assertThat(Files.readAllBytes(filesIn(server.location(table)).get(0)))
          .startsWith("SEQ".getBytes(UTF_8));
    }
  }

  @Test
  void oldClassNamesAreKept() {
    run(
        "create table t (a int) row format serde 'parquet.hive.serde.ParquetHiveSerDe' stored as inputformat 'parquet.hive.DeprecatedParquetInputFormat' outputformat 'parquet.hive.DeprecatedParquetOutputFormat'",
        "insert into t values (1)");
    assertThat(run("select * from t")).isEqualTo("[[1]]");
    assertThat(run("show create table t"))
        .contains(
            "parquet.hive.serde.ParquetHiveSerDe", "parquet.hive.DeprecatedParquetOutputFormat");
    run(
        "create table u (a int) stored as inputformat 'org.apache.hadoop.mapred.TextInputFormat' outputformat 'com.example.Own'");
    assertThat(admin.ask("explain insert into u values (1)").error())
        .contains("output format com.example.Own");
  }
}
