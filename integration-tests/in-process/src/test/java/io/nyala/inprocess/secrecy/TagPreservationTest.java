package io.nyala.inprocess.secrecy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.TagPolicies;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The policy store gives tags to names. Values that get another name, and files that get another
 * table, keep them.
 */
final class TagPreservationTest {
  private static final TestAccessControl POLICIES =
      new TestAccessControl()
          .tag("default/people/ssn", "PII")
          .tag("default/codes/code", "CODE")
          .tag("default/dated/x", "EXPIRES_ON" + TagPolicies.SOURCE_SEPARATOR + "source")
          .tag("default/deep/a", "DEEP")
          .tag("default/vault/pin", "PIN")
          .tag("default/shown/id", "SHOWN");

  @TempDir static Path directory;
  private static LocalServer server;
  private static LocalServer.Client admin;

  @BeforeAll
  static void start() throws Exception {
    server = new LocalServer(directory, List.of("default"));
    admin = server.client(TestAccessControl.ADMIN, POLICIES);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static void succeed(String... statements) {
    for (String statement : statements) {
      assertThat(admin.ask(statement).error()).as(statement).isEmpty();
    }
  }

  private static String tags(String table, String column) {
    return admin
        .ask("show tblproperties " + table + "('nyala.tags." + column + "')")
        .rows()
        .toString();
  }

  @Test
  void aRenamedTable() {
    succeed("create table people (id int, ssn string)", "alter table people rename to persons");
    assertThat(tags("persons", "ssn")).contains("PII");
    assertThat(tags("persons", "id")).doesNotContain("PII");
  }

  @Test
  void aDeniedUserCannotTakeTheTagsOffAView() {
    TestAccessControl policies =
        new TestAccessControl()
            .allow("ann", "default/cards")
            .allow("ann", "default/card_view")
            .allow("ann", AccessAction.ALTER, "default/card_view");
    LocalServer.Client ann = server.client("ann", policies);
    succeed(
        "create table cards (n string) tblproperties ('nyala.tags.n' = 'PCI')",
        "create view card_view as select n from cards");
    String untag = "alter view card_view set tblproperties ('nyala.tags.n' = '')";
    assertThat(ann.ask(untag).error()).isEmpty();
    policies.denyTag("ann", "PCI").changed();
    assertThat(ann.ask("select n from card_view").error()).startsWith("ACCESS_DENIED");
    assertThat(ann.ask(untag).error()).startsWith("ACCESS_DENIED");
    succeed(untag);
    assertThat(ann.ask("select n from card_view").error()).isEmpty();
  }

  @Test
  void aRenamedColumn() {
    succeed(
        "create table codes (id int, code string)", "alter table codes change code other string");
    assertThat(tags("codes", "other")).contains("CODE");
    assertThat(admin.ask("alter table codes replace columns (id int)").error())
        .contains("column other because it has policy tags");
  }

  @Test
  void aViewKeepsItsNameWhileOnlyTheNameHasTags() {
    succeed("create table below (id int)", "create view shown as select id from below");
    assertThat(admin.ask("alter view shown rename to other").error())
        .contains("has tags in the policy store");
    succeed("alter view shown rename to default.shown");
  }

  @Test
  void filesThatGetAnotherTable() {
    succeed(
        "create table vault (id int, pin string)",
        "insert into vault values (1, '1234')",
        "create table days (id int, pin string) partitioned by (d int)",
        "create table placed (id int, pin string)",
        "create table parts (id int) partitioned by (pin string)",
        "create table loaded (id int, pin string)");
    String place = "'file:" + directory.resolve("warehouse/default.db/vault") + "'";
    succeed(
        "create external table same (id int, pin string) location " + place,
        "create external table alike like same location " + place,
        "alter table days add partition (d = 1) location " + place,
        "alter table placed set location " + place);
    for (String table : List.of("same", "alike", "days", "placed")) {
      assertThat(tags(table, "pin")).as(table).contains("PIN");
      assertThat(tags(table, "id")).as(table).doesNotContain("PIN");
    }
    succeed("create external table others (a int, b string) location " + place);
    assertThat(tags("others", "a")).as("nothing tells which column is which").contains("PIN");
    assertThat(admin.ask("create database near location " + place).error())
        .contains("which has tags");
    succeed("load data inpath " + place + " into table parts");
    assertThat(tags("parts", "pin")).as("read by an INSERT").contains("PIN");
    succeed("load data inpath " + place + " into table loaded");
    assertThat(tags("loaded", "pin")).as("moved").contains("PIN");
  }

  @Test
  void directoriesTakeNoExpiryAndFeedNoTable() {
    succeed(
        "create table dated as select 1 x, 2 y",
        "create table bare (n int)",
        "create table marked (n int) tblproperties ('nyala.tags' = 'M')");
    String place = "'file:" + directory.resolve("warehouse/out") + "'";
    String write = "insert overwrite directory ";
    for (String sql :
        List.of("export table dated to " + place, write + place + " select x from dated")) {
      assertThat(admin.ask(sql).error()).as(sql).contains("EXPIRES_ON cannot be copied");
    }
    succeed(write + place + " select y from dated", write + place + " select n from marked");
    assertThat(
            admin
                .ask(write + "'file:" + server.location("bare") + "' select n from marked")
                .error())
        .contains("without the tags");
  }

  @Test
  void tagsOfViewsReachOuterViewsAndCopies() {
    succeed(
        "create table ground as select 1 a, 2 b",
        "create view deep as select * from ground",
        "create view middle as select * from deep",
        "create view high as select * from middle",
        "create table copied as select * from high");
    assertThat(tags("copied", "a")).contains("DEEP");
    assertThat(tags("copied", "b")).doesNotContain("DEEP");
    TestAccessControl policies =
        new TestAccessControl().allow("ann", "default/high").denyTag("ann", "DEEP");
    LocalServer.Client ann = server.client("ann", policies);
    Runnable running = ann.compile("select a from high").privilegeCheck();
    policies.tag("default/deep/a", "DEEP").changed();
    assertThatThrownBy(running::run).hasMessageContaining("Permission denied");
    assertThat(ann.ask("select count(*) from high").error()).isEmpty();
  }

  @Test
  void theRowsOfAViewHaveTheTagsOfWholeTables() {
    succeed(
        "create table ill (id int) tblproperties ('nyala.tags' = 'ILL')",
        "create table staff (id int)",
        "create view absent as select id from staff where id in (select id from ill)");
    LocalServer.Client ann =
        server.client(
            "ann", new TestAccessControl().allow("ann", "default/absent").denyTag("ann", "ILL"));
    List<String> queries = List.of("select count(*) from absent", "select id from absent");
    queries.forEach(sql -> assertThat(ann.ask(sql).error()).startsWith("ACCESS_DENIED"));
    succeed("alter view absent set tblproperties ('nyala.tags.id' = '')");
    queries.forEach(sql -> assertThat(ann.ask(sql).error()).isEmpty());
  }
}
