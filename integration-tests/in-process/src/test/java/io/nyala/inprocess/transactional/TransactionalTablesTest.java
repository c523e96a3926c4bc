package io.nyala.inprocess.transactional;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.hadoop.hive.metastore.api.FieldSchema;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads a transactional table that Hive has written, with policies, and tries to change it. */
final class TransactionalTablesTest {
  /** Hive's rows after inserts, an update, deletes, a MERGE, an aborted and an open write. */
  private static final Path SAMPLE =
      Path.of("../../storage/tables/src/test/resources/transactional/basic")
          .toAbsolutePath()
          .normalize();

  @TempDir private static Path directory;
  private static LocalServer server;
  private static LocalServer.Client admin;

  @BeforeAll
  static void start() throws Exception {
    server = new LocalServer(directory, List.of("default"));
    Path location = directory.resolve("acid");
    copy(SAMPLE.resolve("deltas"), location);
    server.addTransactional(
        "acid",
        "file:" + location,
        List.of(
            new FieldSchema("id", "int", ""),
            new FieldSchema("name", "string", ""),
            new FieldSchema("amount", "decimal(9,2)", "")),
        "default.acid:8:9223372036854775807::5,7");
    admin = server.client(TestAccessControl.ADMIN, new TestAccessControl());
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static List<List<String>> expected() throws IOException {
    return Files.readAllLines(SAMPLE.resolve("states/8.tsv")).stream()
        .skip(1)
        .map(line -> List.of(line.split("\t", -1)))
        .toList();
  }

  private static List<String> rows(LocalServer.Client client, String sql) {
    StatementOutcome outcome = client.ask(sql);
    assertThat(outcome.error()).as(sql).isEmpty();
    return outcome.rows().stream().map(Object::toString).toList();
  }

  @Test
  void deletedAbortedAndOpenRowsAreNotSeen() throws IOException {
    assertThat(rows(admin, "select cast(id as string), coalesce(name, '\\\\N') from acid"))
        .containsExactlyInAnyOrderElementsOf(
            expected().stream().map(row -> row.subList(0, 2).toString()).toList());
    assertThat(rows(admin, "select count(*) from acid"))
        .containsExactly("[" + expected().size() + "]");
    assertThat(rows(admin, "select count(distinct row__id) from acid"))
        .containsExactly("[" + expected().size() + "]");
  }

  @Test
  void filtersAndJoinsSeeTheSameRows() throws IOException {
    long small = expected().stream().filter(row -> Integer.parseInt(row.get(0)) < 30).count();
    assertThat(rows(admin, "select count(*) from acid where id < 30"))
        .containsExactly("[" + small + "]");
    assertThat(rows(admin, "select count(*) from acid a join acid b on a.row__id = b.row__id"))
        .containsExactly("[" + expected().size() + "]");
  }

  @Test
  void policiesHold() throws IOException {
    TestAccessControl rights =
        new TestAccessControl()
            .allow("ann", "default/acid")
            .rowFilter("ann", "default.acid", "id < 10")
            .mask("ann", "default.acid", "name", "'-'");
    LocalServer.Client ann = server.client("ann", rights);
    long small = expected().stream().filter(row -> Integer.parseInt(row.get(0)) < 10).count();
    assertThat(rows(ann, "select name, count(*) from acid group by name"))
        .containsExactly("[-, " + small + "]");
    assertThat(ann.ask("select row__id from acid").error()) // would tell of hidden rows
        .contains("ACCESS_DENIED", "may not read ROW__ID");
    assertThat(server.client("bob", new TestAccessControl()).ask("select * from acid").error())
        .contains("ACCESS_DENIED");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "alter table acid set tblproperties ('transactional'='false')",
        "alter table acid unset tblproperties ('transactional')",
        "alter table acid set tblproperties ('TRANSACTIONAL_PROPERTIES'='insert_only')",
        "alter table acid change id id int after name",
        "alter table acid replace columns (id int)",
        "alter table acid set fileformat textfile"
      })
  void changesThatWouldMisreadItsFilesAreRefused(String statement) throws IOException {
    assertThat(admin.ask(statement).error())
        .containsAnyOf(
            "transactional table",
            "cannot be changed",
            "Reordering columns is not supported",
            "cannot drop columns",
            "Changing file format (from ORC) is not supported");
    assertThat(rows(admin, "select count(*) from acid"))
        .containsExactly("[" + expected().size() + "]");
  }
}
