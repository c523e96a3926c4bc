package io.nyala.inprocess.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nyala.server.ddl.inspect.VisibleTables;
import io.nyala.server.web.TestWebServer;
import io.nyala.server.web.route.JobRoutes;
import io.nyala.server.web.route.TableRoutes;
import io.nyala.spi.catalog.RemoteTableKind;
import io.nyala.spi.security.AccessAction;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the page of a table and {@code sys.tables} say about each kind of table. */
final class TableFactsTest {
  private static final String ADMIN = "admin";

  @TempDir private static Path directory;
  private static HistoryServer server;
  private static TestWebServer web;

  @BeforeAll
  static void start() throws Exception {
    server = new HistoryServer(directory);
    VisibleTables tables = new VisibleTables(server.server.storage().catalog());
    web =
        new TestWebServer(
            routes -> {
              Clock clock = Clock.systemUTC();
              new TableRoutes(server.driver, tables, server.statements(), server.history, clock)
                  .addTo(routes);
              new JobRoutes(user -> List.of(), server.history, server.statements(), clock)
                  .addTo(routes);
            });
  }

  @AfterAll
  static void stop() throws Exception {
    web.close();
    server.close();
  }

  private static void create(String table, String definition) {
    server.rows(ADMIN, "create table " + table + " (id int, name string) " + definition);
    server
        .policies
        .allow("alice", "default/" + table)
        .allow("alice", AccessAction.ANY, "default/" + table)
        .changed();
  }

  private static JsonNode get(String user, String route, String table) throws Exception {
    String path = "/api/ui/" + route + "?database=default&table=" + table;
    HttpResponse<String> response = web.get(user, path);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return new ObjectMapper().readTree(response.body());
  }

  private static String listed(String columns, String table) {
    return server.rows(
        "alice", "select " + columns + " from sys.tables where table_name = '" + table + "'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "plain | stored as parquet | PARQUET",
        "acid | stored as orc tblproperties ('transactional'='true') | ORC",
        "appended | stored as textfile tblproperties ('transactional'='true', 'transactional_properties'='insert_only') | TEXT",
        "berg | stored by iceberg | ICEBERG"
      })
  void aWrittenTableHasItsFormatAndNeedsNoAnalyze(String table, String definition, String format)
      throws Exception {
    create(table, definition);
    server.rows(ADMIN, "insert into " + table + " values (1, 'a'), (2, 'b')");

    JsonNode page = get("alice", "table", table);
    assertThat(page.at("/definition/format").asText()).isEqualTo(format);
    assertThat(page.at("/size/rows").asInt()).isEqualTo(2);
    assertThat(page.at("/size/needsAnalyze").asBoolean(true)).isFalse();
    assertThat(listed("upper(format), row_count", table)).isEqualTo("[[" + format + ", 2]]");
  }

  @Test
  void theListOfCompactionsHasOnlyTheViewersTablesWithTheLatestFirst() throws Exception {
    for (String table : List.of("earlier", "later")) {
      create(table, "stored as orc tblproperties ('transactional'='true')");
      server.rows(ADMIN, "alter table " + table + " compact 'major'");
    }

    assertThat(get("alice", "compactions", "").findValuesAsText("tabname"))
        .containsExactly("later", "earlier");
    assertThat(get("bob", "compactions", "")).isEmpty();
  }

  @Test
  void theRecommendedAnalyzeEndsTheNotice() throws Exception {
    create("uncounted", "stored as orc tblproperties ('transactional'='true')");
    server.record(ADMIN, "insert into uncounted values (1, 'a')", "hive.stats.autogather", "false");
    server.server.alter("uncounted", Map.of("numRows", "-1"));
    assertThat(get("alice", "table", "uncounted").at("/size/needsAnalyze").asBoolean()).isTrue();

    server.rows(ADMIN, "analyze table uncounted compute statistics for columns");
    assertThat(get("alice", "table", "uncounted").at("/size/needsAnalyze").asBoolean(true))
        .isFalse();
  }

  @Test
  void deletedRowsOfAnIcebergTableAreNotCounted() throws Exception {
    create(
        "thinned",
        "stored by iceberg tblproperties ('format-version'='2', 'write.delete.mode'='merge-on-read')");
    server.rows(ADMIN, "insert into thinned values (1, 'a'), (2, 'b'), (3, 'c')");
    server.rows(ADMIN, "delete from thinned where id = 2");

    assertThat(get("alice", "table", "thinned").at("/size/rows").isNull()).isTrue();
    assertThat(listed("row_count", "thinned")).isEqualTo("[[null]]");
  }

  @ParameterizedTest
  @CsvSource({"KAFKA, kafka.topic", "JDBC, hive.sql.table"})
  void aRemoteTableShowsItsSourceAndNoSize(RemoteTableKind kind, String key) throws Exception {
    String table = key.replace('.', '_');
    create(table, "");
    server.server.alter(table, Map.of("storage_handler", kind.handlerClass(), key, "clicks"));

    JsonNode page = get("alice", "table", table);
    assertThat(page.at("/definition/location").asText()).isEqualTo("clicks");
    assertThat(page.get("size").isNull()).isTrue();
    assertThat(listed("upper(format), location, row_count, total_bytes", table))
        .isEqualTo("[[" + kind + ", clicks, null, null]]");
  }

  @Test
  void aTableOfAnotherEngineIsNotCalledAHiveTable() throws Exception {
    create("lake", "stored as sequencefile");
    server.server.alter("lake", Map.of("spark.sql.sources.provider", "hudi"));

    JsonNode page = get("alice", "table", "lake");
    assertThat(page.get("notes").toString()).contains("a Hudi table");
    assertThat(page.get("size").isNull()).isTrue();
    assertThat(listed("format, row_count", "lake")).isEqualTo("[[foreign, null]]");
  }

  @Test
  void onlyColumnsThatTheViewerReadsMaskedAreMarked() throws Exception {
    create("staff", "");
    server
        .policies
        .mask("alice", "default.staff", "name", "'x'")
        .allow("hue", "default/staff")
        .allow("hue", AccessAction.ANY, "default/staff")
        .allow("bob", AccessAction.ANY, "default/staff")
        .allow("bob", AccessAction.UPDATE, "default/staff")
        .mask("bob", "default.staff", "name", "'x'")
        .changed();

    assertThat(get("alice", "table", "staff").findValuesAsText("isMasked"))
        .containsExactly("false", "true");
    assertThat(get("hue", "table", "staff").findValuesAsText("isMasked")).containsOnly("false");
    assertThat(get("bob", "table", "staff").findValuesAsText("isMasked")).doesNotContain("true");
  }

  @Test
  void deniedAndFailedStatementsAreNoUseOfATable() throws Exception {
    create("guarded", "");
    create("closed", "");
    server.rows(ADMIN, "insert into guarded values (1, 'a')");
    server
        .policies
        .revoke("alice", "default/closed")
        .allow("alice", AccessAction.UPDATE, "default/guarded")
        .allow("alice", AccessAction.ALTER, "default/guarded")
        .changed();
    server.record("alice", "insert into guarded select assert_true(id < 0), name from guarded");
    server.record("alice", "alter table guarded change column absent other int");
    server.policies.rowFilter("alice", "default.guarded", "id = 1").changed();
    server.record("alice", "alter table guarded concatenate");
    server.record("alice", "insert into guarded select * from closed");
    assertThat(get("alice", "table/users", "guarded").get("users")).isEmpty();
    assertThat(
            server.rows(
                "alice",
                "select size(tables_read) + size(tables_written) from sys.queries where error_code = 'ACCESS_DENIED'"))
        .isEqualTo("[[0], [0]]");

    server.record("alice", "select id from guarded");
    JsonNode user = get("alice", "table/users", "guarded").at("/users/0");
    assertThat(user.get("reads") + "/" + user.get("writes")).isEqualTo("1/0");
  }
}
