package io.nyala.inprocess.secrecy;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.testing.InMemoryRecords;
import io.nyala.spi.catalog.TableName;
import io.nyala.storage.metastore.edit.TableEditor;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The grants on a dropped object open no other user's new object of that name. */
final class FormerOwnersTest {
  private static final String REFUSAL = "grants on another user's former object";
  private static final InMemoryRecords RECORDS = new InMemoryRecords();
  private static final InMemoryRecords.Connection STORE = RECORDS.connect();
  @TempDir private static Path directory;
  private static SelfServiceLab lab;
  private static Runnable sweep;

  @BeforeAll
  static void start() throws Exception {
    lab = new SelfServiceLab(directory);
    sweep = lab.driver.seenNames().share(STORE, Clock.systemUTC());
    sweep.run();
  }

  @AfterAll
  static void stop() {
    lab.close();
  }

  private static void createShared(String table) {
    lab.run(
        "etl",
        "create table sales.%s as select 1 id".formatted(table),
        "grant select on table sales.%s to user ida".formatted(table));
  }

  @Test
  void anotherUserGetsTheNameOnlyAfterTheRevoke() {
    createShared("report");
    lab.run(
        "eve",
        "create table sales.secret as select 2 id",
        "create table if not exists sales.report (id int)");
    lab.run("etl", "drop table sales.report");
    for (String sql :
        List.of(
            "create table sales.report (id int)",
            "create table sales.REPORT as select * from sales.secret",
            "create table sales.report like sales.secret",
            "create table sales.report (id int) stored by iceberg",
            "create view sales.report as select * from sales.secret",
            "create materialized view sales.report disable rewrite as select * from sales.secret",
            "alter table sales.secret rename to sales.report")) {
      assertThat(lab.ask("eve", sql).error()).as(sql).contains("sales.report", REFUSAL);
    }
    lab.run(
        "eve",
        "create temporary table sales.report (id int)",
        "revoke select on table sales.report from user ida",
        "alter table sales.secret rename to sales.report");
    assertThat(lab.ask("ida", "select * from sales.report").error()).contains("Permission denied");
  }

  @Test
  void aRenameAndADroppedViewLeaveTheirGrantsToo() {
    createShared("moved");
    lab.run(
        "etl",
        "alter table sales.moved rename to sales.elsewhere",
        "create view sales.seen as select 1 id",
        "grant select (id) on table sales.seen to role hr_readers",
        "drop view sales.seen");
    for (String name : List.of("moved", "seen")) {
      assertThat(lab.ask("eve", "create table sales." + name + " (id int)").error())
          .contains(REFUSAL);
    }
  }

  @Test
  void theOwnerAndTheUserWhoDroppedItCreateATableAgain() {
    createShared("model");
    lab.run("etl", "drop table sales.model", "create table sales.model as select 2 id");
    lab.run("admin", "drop table sales.model");
    lab.run("etl", "create table sales.model as select 3 id");
    lab.run(
        "eve",
        "create table sales.model_tmp as select 4 id",
        "alter table sales.model rename to sales.model_backup",
        "alter table sales.model_tmp rename to sales.model",
        "drop table sales.model_backup");
    assertThat(lab.run("ida", "select * from sales.model")).isEqualTo("[[4]]");
  }

  /** Puts a new table of a user in the place of a table, without a statement on that name. */
  private static void replaceInAnotherEngine(String table, String owner, int id) {
    String spare = table + "_" + id;
    lab.run(owner, "create external table sales.%s as select %d id".formatted(spare, id));
    TableName name = new TableName("sales", table);
    TableEditor editor = lab.server.storage().editors().tableEditor();
    editor.rename(name, new TableName("sales", spare + "_old"), owner);
    editor.rename(new TableName("sales", spare), name, owner);
  }

  @Test
  void theGrantsOpenATableOfAnotherEngineOnlyIfItHasTheSameOwner() {
    createShared("nightly");
    sweep.run();
    replaceInAnotherEngine("nightly", "eve", 2);
    lab.run("admin", "create table sales.scratch (id int)", "select * from sales.nightly");
    for (String sql : List.of("select * from", "select count(*) from", "describe")) {
      assertThat(lab.ask("ida", sql + " sales.nightly").error())
          .as(sql)
          .contains("Permission denied");
    }
    assertThat(lab.run("eve", "select * from sales.nightly")).isEqualTo("[[2]]");
    replaceInAnotherEngine("nightly", "etl", 3);
    assertThat(lab.run("ida", "select * from sales.nightly")).isEqualTo("[[3]]");

    replaceInAnotherEngine("nightly", "eve", 4);
    STORE.cut();
    try {
      assertThat(lab.ask("ida", "select * from sales.nightly").error()).contains("former table");
    } finally {
      STORE.restore();
    }
    lab.run(
        "eve",
        "alter table sales.nightly set tblproperties ('nyala.policy.columns' = 'sales.nightly:id')");
    assertThat(lab.run("ida", "select * from sales.nightly")).isEqualTo("[[4]]");
  }

  @Test
  void aNewGrantOrOwnerOpensATableButADropDoesNotPassTheGrantsOn() {
    createShared("taken");
    lab.run("admin", "alter table sales.taken set owner user eve");
    assertThat(lab.run("ida", "select * from sales.taken")).isEqualTo("[[1]]");
    replaceInAnotherEngine("taken", "etl", 2);
    assertThat(lab.ask("ida", "select * from sales.taken").error()).contains("former table");
    lab.run(
        "etl",
        "revoke select on table sales.taken from user ida",
        "grant select on table sales.taken to user ida");
    assertThat(lab.run("ida", "select * from sales.taken")).isEqualTo("[[2]]");
    replaceInAnotherEngine("taken", "eve", 3);
    lab.run("eve", "drop table sales.taken");
    assertThat(lab.ask("eve", "create table sales.taken (id int)").error()).contains(REFUSAL);
  }

  @Test
  void aRecordWithoutACreationStillKeepsTheName() {
    createShared("older");
    lab.run("etl", "drop table sales.older");
    for (String directory : STORE.list("former-owners")) {
      for (String name : STORE.list("former-owners/" + directory)) {
        String path = "former-owners/" + directory + "/" + name;
        var stored = STORE.read(path).orElseThrow();
        String json = new String(stored.content(), StandardCharsets.UTF_8);
        if (json.contains("older")) {
          byte[] older =
              json.replaceFirst(",\"creation\":\"[^\"]*\"", "").getBytes(StandardCharsets.UTF_8);
          assertThat(STORE.replace(path, stored.version(), older)).isTrue();
        }
      }
    }
    assertThat(lab.ask("eve", "create table sales.older (id int)").error()).contains(REFUSAL);
    lab.run("etl", "create table sales.older as select 2 id");
    assertThat(lab.run("ida", "select * from sales.older")).isEqualTo("[[2]]");
  }

  @Test
  void aNameWithoutGrantsOrWithOneForTheCreatorIsFree() {
    lab.run("etl", "create table sales.plain (id int)", "drop table sales.plain");
    lab.run("eve", "create table sales.plain (id int)");
    createShared("assigned");
    lab.run("etl", "grant all on table sales.assigned to user eve", "drop table sales.assigned");
    lab.run("eve", "create table sales.assigned (id int)");
  }

  @Test
  void aDatabaseAndItsTablesKeepTheirNames() {
    String create = "create database shared";
    lab.save(
        "admin",
        PolicyBindingTest.policy(
            0, "shar*/*/*", "policyItems", "{'users':['etl','eve'],'accesses':[{'type':'all'}]}"));
    lab.run("etl", create, "create table shared.t (id int)");
    lab.run("admin", "grant select on table shared.t to user ida");
    lab.run("etl", "drop database shared cascade");
    assertThat(lab.ask("eve", create).error()).contains(REFUSAL);
    lab.run("etl", create);
    assertThat(lab.ask("eve", "create table shared.t (id int)").error()).contains(REFUSAL);
  }

  @Test
  void anOutageStopsOnlyStatementsOnNamesWithGrants() {
    createShared("waiting");
    STORE.cut();
    try {
      assertThat(lab.ask("etl", "drop table sales.waiting").error()).contains("Try again later");
      lab.run("etl", "create table sales.free (id int)", "drop table sales.free");
    } finally {
      STORE.restore();
    }
  }

  @Test
  void theDailyWalkDeletesOnlyTheRecordsOfRevokedGrants() {
    for (String table : List.of("revoked", "kept")) {
      createShared(table);
      lab.run("etl", "drop table sales." + table);
    }
    AtomicLong days = new AtomicLong();
    InstantSource clock = () -> Instant.EPOCH.plus(Duration.ofHours(25 * days.get()));
    Runnable daily = lab.otherSeenNames().share(RECORDS.connect(), clock.withZone(ZoneOffset.UTC));
    days.incrementAndGet();
    daily.run();
    int count = RECORDS.namesBelow("former-owners").size();
    lab.run("etl", "revoke select on table sales.revoked from user ida");
    days.incrementAndGet();
    daily.run();
    assertThat(RECORDS.namesBelow("former-owners")).hasSize(count - 1);
    assertThat(lab.ask("eve", "create table sales.kept (id int)").error()).contains(REFUSAL);
  }
}
