package io.nyala.inprocess.formats;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.security.AccessAction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** INSERT OVERWRITE LOCAL DIRECTORY, and LOAD DATA LOCAL from a client that sends no files. */
class LocalDirectoriesSqlTest extends FormatFixture {
  @TempDir Path permitted;

  @Override
  Map<String, String> settings() {
    return Map.of("nyala.local.directories", permitted.toString());
  }

  private static String export(Path target) {
    return "insert overwrite local directory '"
        + target
        + "' row format delimited fields terminated by ',' select * from t";
  }

  private static String load(Object source) {
    return "load data local inpath '" + source + "' into table t";
  }

  @Test
  void rowsGoOutAndComeBack() throws IOException {
    Path out = permitted.resolve("new/out");
    run(
        "create table t (a int, b string) row format delimited fields terminated by ','",
        export(out));
    assertThat(out).isDirectory();
    Files.writeString(out.resolve("old"), "9,z\n");
    run("insert into t values (1, 'x')", export(out));
    assertThat(filesIn(out)).containsExactly(out.resolve("000000_0"));
    assertThat(out.resolve("000000_0")).hasContent("1,x");
    run(load(out), load(out + "/0*"), load("file://" + out + "/000000_0"));
    assertThat(run("select count(*), min(b) from t")).isEqualTo("[[4, x]]");

    run(
        "set hive.exec.compress.output=true",
        "create table u (a int)",
        "from t insert into u select a insert overwrite local directory '" + out + "' select a");
    assertThat(filesIn(out)).containsExactly(out.resolve("000000_0.deflate"));
    assertThat(run("select count(*) from u")).isEqualTo("[[4]]");
  }

  @Test
  void patternsAreThoseOfHadoop() throws IOException {
    run("create table t (a int)");
    Files.writeString(permitted.resolve("a:" + "x".repeat(40)), "1\n");
    Files.writeString(permitted.resolve("b"), "2\n");
    assertThat(run(load(permitted + "/[^a]*"), "select * from t")).isEqualTo("[[2]]");
    assertThat(admin.ask(load(permitted + "/[a")).error()).contains("not a valid pattern");
    // A matcher that backtracks would never finish.
    assertThat(admin.ask(load(permitted + "/" + "*x".repeat(20) + "y")).error())
        .contains("No files matching");
  }

  @Test
  void aRehearsalWritesNothing() {
    run("create table t (a int)");
    assertThat(admin.rehearsing().ask(export(permitted.resolve("out"))).error()).isEmpty();
    assertThat(permitted).isEmptyDirectory();
  }

  @Test
  void nothingLeadsOutOfThePermittedDirectories() throws IOException {
    run("create table t (a int)");
    Path outside = Files.createDirectory(directory.resolve("outside"));
    Path file = Files.writeString(outside.resolve("file"), "1\n");
    Path link = Files.createSymbolicLink(permitted.resolve("link"), outside);
    for (Path path : List.of(outside, link, permitted.resolve(permitted.relativize(outside)))) {
      for (String sql : List.of(export(path), load(path), load(path + "/*"))) {
        assertThat(admin.ask(sql).error())
            .as(sql)
            .startsWith("NOT_SUPPORTED")
            .contains("nyala.local.directories");
      }
    }
    assertThat(admin.ask(load(permitted)).error()).contains("links to other places");
    Files.createFile(permitted.resolve("functions.jar"));
    assertThat(admin.ask(export(permitted)).error()).contains("holds jars");
    assertThat(file).exists();
  }

  @Test
  void bothNeedThePrivilegeOnTheUrl() throws IOException {
    run("create table t (a int)", "insert into t values (1), (2)");
    Path out = permitted.resolve("out");
    Path file = Files.writeString(permitted.resolve("file"), "1\n");
    TestAccessControl rights =
        new TestAccessControl()
            .allow("ann", "default/t")
            .allow("ann", AccessAction.UPDATE, "default/t");
    LocalServer.Client ann = server.client("ann", rights);
    for (String sql :
        List.of(
            export(out),
            "explain " + export(out),
            load(file),
            load(permitted.resolve("missing")))) {
      assertThat(ann.ask(sql).error()).as(sql).startsWith("ACCESS_DENIED");
    }
    rights.allow("ann", AccessAction.WRITE, "file://" + out).rowFilter("ann", "default.t", "a = 2");
    assertThat(ann.ask(export(out)).error()).isEmpty();
    assertThat(out.resolve("000000_0")).hasContent("2");
  }
}
