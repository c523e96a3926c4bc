package io.nyala.assess.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.assess.report.Assessment;
import io.nyala.spi.session.SqlDialect;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InputsTest {
  private static final String SCRIPT =
      """
      #!/usr/bin/env hive -f
      -- it's a comment; really
      !echo don't; stop
      SET hivevar:day=2026-01-31;
      /* "another; one */ select 'a;b', 'NAME'
        from t where day = '${day}'; -- ${unset}
      select 2""";

  @TempDir Path directory;
  private final Assessment report = new Assessment(10);

  private List<Script> read(Path path) throws IOException {
    return Inputs.read(
        List.of(path),
        new Inputs.Options(Map.of("hiveconf:n", "7"), "default", List.of(), Optional.empty()),
        report);
  }

  private List<String> steps(Path path) throws IOException {
    return read(path).stream()
        .flatMap(script -> script.steps().stream())
        .map(
            step ->
                step.place().line()
                    + " "
                    + step.sql()
                    + step.database().map(name -> " in " + name).orElse("")
                    + (step.place().count() > 1 ? " x" + step.place().count() : "")
                    + step.doubt().map(doubt -> " [" + doubt.cause() + "]").orElse(""))
        .toList();
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text);
  }

  @Test
  void encodingsAndLineEndsGiveTheSameStatements() throws IOException {
    for (String form :
        List.of(
            "UTF-8 für",
            "UTF-16 für",
            "UTF-16LE 订单",
            "x-UTF-16LE-BOM für",
            "UTF-16BE für",
            "ISO-8859-1 für",
            "GBK 订单")) {
      for (String lineEnd : List.of("\n", "\r\n", "\r")) {
        String name = form.split(" ", 2)[1];
        String text =
            (form.startsWith("UTF-8") ? "\uFEFF" : "")
                + SCRIPT.replace("NAME", name).replace("\n", lineEnd);
        Path file =
            Files.write(
                directory.resolve("a.hql"), text.getBytes(Charset.forName(form.split(" ", 2)[0])));
        assertThat(steps(file))
            .as(form)
            .containsExactly(
                "4 SET hivevar:day=2026-01-31",
                "5 select 'a;b', '" + name + "'\n  from t where day = '2026-01-31'",
                "7 select 2");
      }
    }
  }

  @Test
  void includedFileIsNoScriptOfItsOwn() throws IOException {
    write("a.sql", "select ${hiveconf:n}, ${x};");
    write("b.sql", "set hivevar:x=1;\nsource /opt/jobs/a.sql;\n!run missing.sql\nsource b.sql;");
    write("notes.txt", "select 3");
    assertThat(steps(directory))
        .containsExactly(
            "1 set hivevar:x=1",
            "1 select 7, 1",
            "3  [An included file is missing]",
            "4  [Files include each other without end]");
  }

  @Test
  void textThatWouldGrowTooLongKeepsItsVariables() throws IOException {
    String script = "set hivevar:r=" + "x".repeat(20_000) + ";select " + "${r}".repeat(1_000);
    assertThat(steps(write("a.q", script)))
        .last()
        .asString()
        .endsWith("[The variable ${r} would make the statement too long]");
  }

  @Test
  void variableWithoutValueIsGuessed() throws IOException {
    assertThat(
            steps(
                write(
                    "a.q",
                    "create table ${db}.t_${x} (a int) location '${env:DIR}/t';\nset hivevar:r=${r}${r};select ${r}")))
        .startsWith(
            "1 create table default.t_var_x (a int) location '/tmp/dir/t' [The variable ${db} has no value]")
        .allMatch(step -> step.endsWith("has no value]"));
  }

  @Test
  void shellScriptGivesItsQuotedStatements() throws IOException {
    String script =
        "# it's a job\nAPP=shop\necho \"select a file\" >x\nsql=\"\nselect \\\"a\\\" from $APP.t\"\nhive -e \"$sql\"\nbeeline <<END\ndrop table ${APP}.t;\nEND\n";
    assertThat(steps(write("job.sh", script)))
        .containsExactly("5 select \"a\" from shop.t", "8 drop table shop.t");
  }

  @Test
  void callWithUnrecognizedSqlIsNotJudged() throws IOException {
    String unknown = "0  [A shell script calls an SQL client, but its SQL was not found]";
    for (String call :
        List.of(
            "hive -e \"$1\"",
            "cat a | /usr/bin/beeline -u x",
            "n=$(impala-shell \\\n -q \"$(make)\")",
            "$HIVE <a")) {
      assertThat(steps(write("job.sh", call))).as(call).containsExactly(unknown);
    }
    assertThat(steps(write("job.sh", "hive -e 'show tables'\nbeeline \\\n -e 'drop table t'")))
        .containsExactly(unknown, "3 drop table t");
    assertThat(
            steps(
                write(
                    "job.sh",
                    "# a; hive -e x\nbeeline -u x \\\n -f a.sql\nls /user/hive\nsudo -u hive ls")))
        .isEmpty();
  }

  @Test
  void binaryFileIsReported() throws IOException {
    assertThat(steps(write("a.sql", "PK\u0003\u0004\0\0\0\0 some bytes of an archive")))
        .containsExactly("0  [A file cannot be read]");
  }

  @Test
  void hiveLogCountsRepeatsAndFollowsSessions() throws IOException {
    String head =
        "2026-01-31T10:00:00,001  INFO [%s-0000-0000-0000-000000000000 HiveServer2-Handler-Pool: Thread-1] ql.Driver: ";
    String one = head.formatted("aaaaaaaa") + "Compiling command(queryId=q): ";
    String two = head.formatted("bbbbbbbb") + "Compiling command(queryId=q): ";
    Path log =
        write(
            "hiveserver2.log.1",
            String.join(
                "\n",
                one + "use sales",
                one + "select a",
                "from t",
                head + "Executing command(queryId=q): select a",
                "from t",
                two + "select a from t",
                one + "select  a from t"));
    assertThat(steps(log))
        .containsExactly("1 use sales", "2 select a\nfrom t in sales x2", "6 select a from t");
  }

  @Test
  void impalaLogGivesDatabaseAndDialect() throws IOException {
    Path log = directory.resolve("impalad.INFO.gz");
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(log))) {
      out.write(
          "I0131 10:00:00.1 7 Frontend.java:1] a:b] Analyzing query: select\nnow() db: sales\nI0131 10:00:00.2 7 other"
              .getBytes(StandardCharsets.UTF_8));
    }
    assertThat(steps(directory)).containsExactly("1 select\nnow() in sales");
    assertThat(read(log).get(0).origin()).contains(SqlDialect.IMPALA);
  }

  @Test
  void auditEventsOfOneStatementCountOnce() throws IOException {
    String event =
        "{\"sess\":\"s\",\"evtTime\":\"2026-01-31 10:00:0%d.5\",\"resource\":\"sales/%s/a\",\"reqData\":\"select a from t, u\"}";
    List<String> events =
        List.of(event.formatted(1, "t"), event.formatted(1, "u"), event.formatted(5, "t"));
    assertThat(steps(write("lines.log", String.join("\n", events) + "\n{\"reqData\":\"cut")))
        .containsExactly("1 select a from t, u in sales x2", "4  [A record of a log is damaged]");
    assertThat(
            steps(
                write(
                    "solr.json",
                    "{\"response\":{\"docs\":[\n" + String.join(",\n", events) + "]}}")))
        .containsExactly("2 select a from t, u in sales x2");
  }

  @Test
  void inputThatGivesNoStatementIsNotPassedOver() throws IOException {
    assertThat(steps(write("a.log", "2026-01-31 10:00:00,001 INFO started")))
        .containsExactly("0  [A log has no statements]");
    Files.createSymbolicLink(directory.resolve("b.sql"), directory.resolve("gone"));
    assertThat(steps(directory)).containsExactly("0  [A file cannot be read]");
  }

  @Test
  void recordsThatAreNoWholeStatementsAreNotJudgedAsSuch() throws IOException {
    assertThat(
            steps(
                write(
                    "ranger.log",
                    "{\"reqData\":\"show tables / views\"}\n{\"reqData\":\"select 1\"}")))
        .containsExactly("2 select 1");
    // Impala's audit has a blank for each line end.
    String event = "{\"1\":{\"sql_statement\":\"%s\"}}\n";
    String lost = " [Impala's audit has lost the end of a comment]";
    assertThat(
            steps(
                write(
                    "impala_audit",
                    event.formatted("-- daily select a from t")
                        + event.formatted("select 1 -- one , b from t")
                        + event.formatted("select '--'"))))
        .containsExactly("1  x2" + lost, "3 select '--'");
  }
}
