package io.nyala.inprocess.oversight;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.PATH;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A table of tenant b on the files of tenant a needs rights at a, and never restricts a. The
 * administrators are ann and bob, and uma is a reader of b.
 */
final class GuestTablesTest {
  @TempDir private static Path directory;
  private static TenantCluster cluster;
  private static int number;

  @BeforeAll
  static void start() throws Exception {
    Path path = Files.createDirectories(directory.resolve("area/landing"));
    cluster = new TenantCluster(directory);
    cluster.apply(
        "{'name':'a','databases':['a'],'administrators':{'users':['ann']},'paths':['"
            + path
            + "']}");
    cluster.apply(
        "{'name':'b','databases':['b'],'administrators':{'users':['bob']},'readers':{'users':['uma']}}");
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  @BeforeEach
  void createHome() {
    number++;
    run(
        "ann",
        "create table a.t# (id int, card string) stored as parquet",
        "insert into a.t# values (1, 'secret')");
  }

  private static String expand(String sql) {
    return sql.replace("#", String.valueOf(number))
        .replace("$home", "file:" + directory + "/server/warehouse/a.db")
        .replace("$area", "file:" + directory + "/area");
  }

  private static String run(String user, String... statements) {
    String rows = "";
    for (String sql : statements) {
      rows = cluster.rows(user, expand(sql));
    }
    return rows;
  }

  private static void assertDenied(String user, String reason, String... statements) {
    for (String sql : statements) {
      assertThat(cluster.ask(user, expand(sql)).error())
          .as(sql)
          .startsWith("ACCESS_DENIED")
          .contains(reason)
          .doesNotContain("a.t", "a/t");
    }
  }

  private static void share(String columns) {
    run(
        "admin",
        "create external table b.g# (" + columns + ") stored as parquet location '$home/t#'");
  }

  private static String auditOf(String user, String sql) {
    String id = cluster.record(user, "default", expand(sql));
    return run(
        "ann",
        "select distinct requser, `resource`, reason from sys.audit where queryid = '" + id + "'");
  }

  @Test
  void aGuestWithOneColumnGivesNeitherOtherColumnsNorWrites() {
    share("id int");
    assertThat(run("uma", "select * from b.g#")).isEqualTo("[[1]]");
    assertDenied(
        "bob",
        "shares data with another table",
        "alter table b.g# add columns (card string)",
        "alter table b.g# change id card string",
        "alter table b.g# set fileformat textfile",
        "alter table b.g# set tblproperties ('external.table.purge'='true')",
        "truncate table b.g# force",
        "insert into b.g# values (2)");
    assertThat(run("bob", "drop table b.g#")).isEqualTo("[]");
    assertThat(run("ann", "select card from a.t#")).isEqualTo("[[secret]]");
  }

  @Test
  void anAddedColumnEndsWithTheRightOfTheUserWhoAddedIt() {
    share("id int");
    run("ann", "grant select on table a.t# to user bob");
    run("bob", "alter table b.g# add columns (card string)");
    assertThat(run("uma", "select card from b.g#")).isEqualTo("[[secret]]");
    run("ann", "revoke select on table a.t# from user bob");
    assertDenied("uma", "shows data of another table", "select card from b.g#");
  }

  @Test
  void masksAndDenialsOfTheHomeHoldForTheGuest() {
    share("id int, card string");
    run("admin", "create external table b.narrow# (id int) stored as parquet location '$home/t#'");
    run("ann", "create mask on table a.t# (card) to user uma using mask_null");
    assertDenied("uma", "row filter, mask or denial", "select card from b.g#");
    assertThat(run("uma", "select id from b.narrow#")).isEqualTo("[[1]]");
    cluster.createPolicy(
        "admin",
        expand(
            "{'service':'nyala_hive','name':'no#','resources':{'database':{'values':['a']},'table':{'values':['t#']},'column':{'values':['id','card']}},'denyPolicyItems':[{'users':['bob'],'accesses':[{'type':'select','isAllowed':true}]}]}"));
    assertDenied(
        "bob", "row filter, mask or denial", "select id from b.g#", "select id from b.narrow#");
  }

  @Test
  void theOwnerSeesReadsAndWritesThroughAGuest() {
    share("id int");
    run("bob", "create view b.v# as select id from b.g#");
    for (String query :
        List.of("select id from b.g#", "select id from b.g#", "select id from b.v#")) {
      assertThat(auditOf("uma", query))
          .isEqualTo(expand("[[uma, a/t#/id, allowed through the table b.g#]]"));
    }
    run("ann", "grant select, update on table a.t# to user bob");
    assertThat(auditOf("bob", "insert into b.g# values (2)"))
        .contains(expand("[bob, a/t#, allowed"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMaterializedViewOfAGuestKeepsTheHomesAuditAndMasks(boolean isPublished) {
    share("id int, card string");
    run(
        "bob",
        "create view b.v# as select card from b.g#",
        "create materialized view b.m# tblproperties ('nyala.view.published'='%s') as select card from b.v#"
            .formatted(isPublished));
    for (int i = 0; i < 2; i++) {
      assertThat(auditOf("uma", "select card from b.m#"))
          .isEqualTo(expand("[[uma, a/t#/id,card, allowed through the table b.g#]]"));
    }
    run("ann", "create mask on table a.t# (card) to user uma using mask_null");
    assertDenied("uma", "materialized view", "select card from b.m#");
  }

  @Test
  void theOwnerSeesEachReadOfAGuestByARule() {
    share("id int, card string");
    run(
        "bob",
        "create table b.x# as select 'open' card",
        "create mask on table b.x# (card) to user uma using ((select max(card) from b.g#))");
    for (int i = 0; i < 3; i++) {
      assertThat(auditOf("uma", "select card from b.x#"))
          .contains(expand("[uma, a/t#/id,card, allowed through the table b.g#]"));
    }
    run("ann", "create mask on table a.t# (card) to user uma using mask_null");
    assertDenied("uma", "", "select card from b.x#");
  }

  @Test
  void theHomesMaskHoldsIfARuleReadsAMaterializedViewOfAGuest() {
    share("id int, card string");
    run(
        "bob",
        "create materialized view b.m# as select card from b.g#",
        "create table b.x# as select 'open' card",
        "create mask on table b.x# (card) to user uma using ((select max(card) from b.m#))");
    run("uma", "select card from b.x#");
    run("ann", "create mask on table a.t# (card) to user uma using mask_null");
    assertDenied("uma", "a row filter or mask", "select card from b.x#");
  }

  @ParameterizedTest
  @ValueSource(strings = {"table a.e# as select 2 id", "external table a.e# (id int)"})
  void aTableThatMovesToAnotherTenantKeepsItsRowsToItself(String successor) {
    run("ann", "create external table a.e# (id int)", "insert into a.e# values (1)");
    run("admin", "alter table a.e# rename to b.e#");
    run("ann", "create " + successor, "insert overwrite table a.e# values (3)");
    run("bob", "insert into b.e# values (4)");
    assertThat(run("uma", "select * from b.e# order by id")).isEqualTo("[[1], [4]]");
    assertThat(run("ann", "select * from a.e#")).isEqualTo("[[3]]");
  }

  @Test
  void aTableThatMovesToAnotherTenantStaysTheHomeOfItsFiles() {
    run("ann", "create external table a.e# (id int)", "insert into a.e# values (1)");
    run(
        "admin",
        "alter table a.e# rename to b.e#",
        "create external table a.g# (id int) location '$home/e#'");
    assertThat(run("ann", "select id from a.g#")).isEqualTo("[[1]]");
    assertDenied("ann", "shares data with another table", "insert into a.g# values (2)");
    run("bob", "create mask on table b.e# (id) to user ann using mask_null");
    assertDenied("ann", "row filter, mask or denial", "select id from a.g#");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "create mask on table a.g# (id) to public using mask_null",
        "alter table a.g# set tblproperties ('nyala.files.shared'='false')"
      })
  void aGuestDoesNotRestrictAMovedTable(String restriction) {
    run("ann", "create external table a.e# (id int)", "insert into a.e# values (1)");
    run(
        "admin",
        "alter table a.e# rename to b.e#",
        "create external table a.g# (id int) location '$home/e#'");
    run("bob", "grant select on table b.e# to user ann");
    run("ann", restriction);
    run("bob", "insert overwrite table b.e# values (2)");
    assertThat(run("uma", "select id from b.e#")).isEqualTo("[[2]]");
  }

  @ParameterizedTest
  @CsvSource({"kept, false", "kept, true", "shared.by, false", "shared.by, true"})
  void noPropertyOfAnIcebergTableOutlastsARevokedRight(String key, boolean isConverted) {
    String location = " '$area/landing/i#' ";
    String value = key.equals("kept") ? directory + "/area/landing/i#" : "1,/:admin";
    String forging = "create table b.i# (id int) stored by iceberg location" + location;
    run("admin", "grant all on uri" + location + "to user bob");
    if (isConverted) {
      run("bob", "create external table b.i# (id int) stored as parquet location" + location);
      forging = "alter table b.i# convert to iceberg ";
    }
    forging += "tblproperties ('nyala.files." + key + "'='" + value + "')";
    String refusal = cluster.ask("bob", expand(forging)).error();
    run("admin", "revoke all on uri" + location + "from user bob");
    assertThat(cluster.ask("bob", expand("select * from b.i#")).error()).isNotEmpty();
    assertThat(refusal).contains("nyala.files." + key);
  }

  @ParameterizedTest
  @ValueSource(strings = {"alter table b.i# set owner user admin", "insert into b.i# values (1)"})
  void anIcebergTableInAnotherTenantEndsWithTheRightOnItsUri(String change) {
    String location = " '$area/landing/i#' ";
    run("admin", "grant all on uri" + location + "to user bob");
    run("bob", "create table b.i# (id int) stored by iceberg location" + location, change);
    run("admin", "revoke all on uri" + location + "from user bob");
    assertDenied("bob", "another tenant", "select * from b.i#");
    assertDenied("bob", "another tenant", "insert into b.i# values (2)");
  }

  @Test
  void aPropertyOfAGuestDoesNotStopTheOverwritesOfItsHome() {
    String location = " '$area/open#' ";
    run("admin", "grant all on uri" + location + "to user ann");
    run("ann", "create external table a.e# (id int) location" + location);
    run("ann", "insert into a.e# values (1)", "grant select on table a.e# to user bob");
    run("admin", "create external table b.g# (id int) location" + location);
    run("bob", "alter table b.g# set tblproperties ('nyala.files.shared'='false')");
    run("ann", "insert overwrite table a.e# values (2)");
    assertThat(run("ann", "select id from a.e#")).isEqualTo("[[2]]");
    damage("b", "g#");
    run("ann", "insert overwrite table a.e# values (3)");
    assertThat(run("ann", "select id from a.e#")).isEqualTo("[[3]]");
  }

  @Test
  void aGuestWithHeaderLinesDoesNotStopTheMergesOfItsHome() {
    String location = " '$area/open#' ";
    run("admin", "grant all on uri" + location + "to user ann");
    run(
        "ann",
        "create external table a.e# (id int) location"
            + location
            + "tblproperties ('external.table.purge'='true')");
    run("ann", "insert into a.e# values (1)", "insert into a.e# values (2)");
    run(
        "admin",
        "create external table b.g# (id int) location"
            + location
            + "tblproperties ('skip.header.line.count'='1')");
    run("ann", "alter table a.e# concatenate");
    assertThat(run("ann", "select count(distinct input__file__name), sum(id) from a.e#"))
        .isEqualTo("[[1, 3]]");
  }

  @Test
  void aMovedTableStaysTheHomeOfItsFilesWhenAPartitionBecomesAGuest() {
    run(
        "ann",
        "create external table a.e# (id int) partitioned by (p int) stored as parquet",
        "insert into a.e# values (1, 1)");
    run(
        "admin",
        "alter table a.e# rename to b.e#",
        "alter table b.e# add partition (p=2) location '$home/t#'",
        "create external table a.g# (id int) stored as parquet location '$home/e#/p=1'");
    run("bob", "create mask on table b.e# (id) to user ann using mask_null");
    assertDenied("ann", "row filter, mask or denial", "select id from a.g#");
  }

  @Test
  void aMovedTableThatCannotBeReadClosesOnlyItsGuests() {
    run("ann", "create external table a.e# (id int)", "insert into a.e# values (1)");
    run(
        "admin",
        "alter table a.e# rename to b.e#",
        "create external table a.g# (id int) location '$home/e#'");
    damage("b", "e#");
    assertThat(cluster.ask("ann", expand("select id from a.g#")).error())
        .contains("whose definition cannot be read")
        .doesNotContain("b.e");
    assertThat(run("ann", "select id from a.t#")).isEqualTo("[[1]]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void aNewTableAvoidsTheFilesOfARenamedTableThatCannotBeRead(String database) throws Exception {
    run("ann", "create external table a.e# (id int)", "insert into a.e# values (1)");
    run("admin", "alter table a.e# rename to " + database + ".old#");
    damage(database, "old#");
    run("ann", "create external table a.e# (id int)");
    assertThat(run("ann", "select id from a.e#")).isEqualTo("[]");
    run("ann", "insert overwrite table a.e# values (2)");
    try (Stream<Path> files = Files.list(directory.resolve(expand("server/warehouse/a.db/e#")))) {
      assertThat(files.filter(file -> !file.getFileName().toString().startsWith(".")))
          .singleElement(PATH)
          .hasContent("1");
    }
  }

  private static void damage(String database, String table) {
    cluster.server.metastore().damage(database, expand(table));
    cluster.server.storage().catalog().metastore().invalidateAll();
  }

  @Test
  void aTenantsDropSparesATableThatHasMovedOutOfItsPath() {
    String place = " (id int) location '$area/landing/e#'";
    run("ann", "create external table a.e#" + place, "insert into a.e# values (1)");
    run("admin", "alter table a.e# rename to b.e#");
    assertDenied("bob", "another tenant", "insert into b.e# values (2)");
    run(
        "ann",
        "create external table a.g#" + place + " tblproperties ('external.table.purge'='true')",
        "drop table a.g#");
    run("admin", "refresh b.e#");
    assertThat(run("admin", "select id from b.e#")).isEqualTo("[[1]]");
  }

  @Test
  void aTenantsDropSparesAnInnerTableOfAnotherTenant() {
    String inner = " (id int) location '$home/t#/inner'";
    run(
        "admin",
        "create external table b.g#" + inner,
        "insert into b.g# values (5)",
        "create external table a.g#" + inner + " tblproperties ('external.table.purge'='true')");
    run("ann", "drop table a.g#");
    run("admin", "refresh b.g#");
    assertThat(run("admin", "select id from b.g#")).isEqualTo("[[5]]");
  }

  @Test
  void onlyARenameLetsATableKeepADirectoryOfAnotherTenant() {
    run("ann", "create table a.i# (id int) stored by iceberg", "insert into a.i# values (1)");
    run("admin", "alter table a.i# rename to b.i#");
    run("bob", "insert overwrite table b.i# values (2)", "alter table b.i# rename to b.j#");
    assertThat(run("uma", "select * from b.j#")).isEqualTo("[[2]]");

    share("id int");
    String forged = "alter table b.g# set tblproperties ('nyala.files.kept'='/')";
    assertThat(cluster.ask("admin", expand(forged)).error()).contains("nyala.files.kept");
  }

  @Test
  void aLaterTableOnAnEmptyDirectorySeesReadsThroughTheFirst() {
    String place = " (id int) location 'file:" + directory.resolve("open") + "'";
    run(
        "admin",
        "create external table default.first#" + place,
        "create external table a.later#" + place,
        "insert into a.later# values (1)");
    assertThat(auditOf("admin", "select id from default.first#"))
        .contains(expand("[admin, a/later#/id, allowed through the table default.first#]"));
  }

  @Test
  void onlyTheOwnersPageNamesTheOtherTable() throws Exception {
    share("id int");
    String page = "/api/ui/table/access?database=";
    assertThat(cluster.web.send("ann", "POST", expand(page + "a&table=t#"), "{}").body())
        .contains(expand("The table b.g# is on the files"));
    assertThat(cluster.web.send("bob", "POST", expand(page + "b&table=g#"), "{}").body())
        .contains("rules")
        .doesNotContain("is on the files");
  }

  @Test
  void aGuestDoesNotRestrictItsHome() {
    share("id int, card string");
    run(
        "bob",
        "create mask on table b.g# (card) to public using mask_null",
        "grant select (id) on table b.g# to user ann");
    assertThat(run("ann", "insert overwrite table a.t# values (2, 'new')", "select card from a.t#"))
        .isEqualTo("[[new]]");
    run("admin", "grant all on uri '$home/t#' to user ann");
    run("ann", "create external table a.again# (id int) stored as parquet location '$home/t#'");
  }

  @Test
  void aTableInASubdirectoryKeepsItsOwnRows() {
    run("admin", "create table b.inner# location '$home/t#/_inner' as select 2 id");
    run("ann", "drop table a.t# purge");
    assertThat(run("admin", "select id from b.inner#")).isEqualTo("[[2]]");
  }

  @Test
  void aGuestKeepsNeitherTheNameNorTheRowsOfItsHome() {
    share("id int");
    run(
        "ann",
        "alter table a.t# rename to a.u#",
        "alter table a.u# rename to a.t#",
        "drop table a.t# purge");
    assertThat(directory.resolve(expand("server/warehouse/a.db/t#"))).doesNotExist();
    run("ann", "create table a.t# stored as parquet as select 2 id");
    assertThat(run("uma", "select id from b.g#")).isEqualTo("[[2]]");
  }

  @Test
  void aRevokedShareDoesNotReturnWhenTheOwnerDropsItsTable() {
    String definition = "e# (s string) location '$area/landing/e#'";
    String uri = " uri '$area/landing/e#' ";
    run("ann", "create external table a." + definition, "insert into a.e# values ('secret')");
    run("admin", "grant all on table a.e# to user bob", "grant all on" + uri + "to user bob");
    run("bob", "create external table b." + definition, "select s from b.e#");
    run("admin", "revoke all on table a.e# from user bob", "revoke all on" + uri + "from user bob");

    run("ann", "drop table a.e#");

    assertDenied("bob", "URI", "select s from b.e#", "truncate table b.e# force");
    assertThat(run("ann", "create external table a." + definition, "select s from a.e#"))
        .isEqualTo("[[secret]]");
    assertDenied("bob", "another table", "select s from b.e#", "truncate table b.e# force");
  }

  @Test
  void aShareByThePlatformEndsWithTheHomeUntilItIsTakenOver() {
    String definition = "e# (s string) location '$area/landing/e#'";
    run("ann", "create external table a." + definition, "insert into a.e# values ('secret')");
    run("admin", "create external table b." + definition);
    run("ann", "drop table a.e#");
    assertDenied("uma", "URI", "select s from b.e#");

    run("admin", "alter table b.e# set owner user bob");

    assertThat(auditOf("uma", "select s from b.e#"))
        .isEqualTo(expand("[[uma, a, allowed through the table b.e#]]"));
    assertDenied("bob", "URI", "insert into b.e# values ('x')");
  }

  @Test
  void aTableAboveATenantsPathDoesNotKeepTheTenantOut() {
    assertThat(
            cluster
                .ask("admin", expand("create external table b.above# (s string) location '$area'"))
                .log())
        .anyMatch(line -> line.contains("another table or tenant"));
    run(
        "ann",
        "create external table a.e# (s string) location '$area/landing/e#'",
        "insert overwrite table a.e# values ('secret')",
        "create mask on table a.e# (s) to user uma using mask_null");
    assertDenied("uma", "", "select s from b.above#");
    run("admin", "drop table b.above#");
  }

  /** Gives bob a table b.stage#, and puts a table a.e# outside the tenants' paths on its files. */
  private static void adoptStage(String... statements) {
    run("admin", "grant all on uri '$area/open#' to user bob, user ann");
    run("bob", "create external table b.stage# (s string) location '$area/open#/stage'");
    run("admin", statements);
  }

  @Test
  void aPartitionOnAnotherTableDoesNotGiveThatTableTheRest() {
    adoptStage(
        "create external table a.e# (s string) partitioned by (p int) location '$area/open#/e'",
        "insert into a.e# values ('secret', 1)",
        "alter table a.e# add partition (p = 2) location '$area/open#/stage'",
        "alter table a.e# drop partition (p = 2)");
    run("bob", "drop table b.stage#");
    assertDenied(
        "bob",
        "belong to a table",
        "create external table b.stage# (s string) location '$area/open#/e'");
    run("admin", "revoke all on uri '$area/open#' from user ann");
    run("ann", "insert into a.e# values ('more', 1)");
  }

  @Test
  void aGuestThatHasMovedAwayOwnsItsNewFiles() {
    adoptStage(
        "create external table a.e# (s string) location '$area/open#/stage'",
        "alter table a.e# set location '$area/open#/e'",
        "insert into a.e# values ('secret')");
    run("bob", "drop table b.stage#");
    assertDenied(
        "bob",
        "belong to a table",
        "create external table b.stage# (s string) location '$area/open#/e'");
    run("admin", "revoke all on uri '$area/open#' from user ann");
    run("ann", "insert into a.e# values ('more')");
  }

  @Test
  void aGuestDoesNotKeepItsHomeFromReturningToADirectory() {
    String add = "alter table a.e# add partition (p = 1) location '$area/open#/p'";
    run("admin", "grant all on uri '$area/open#' to user ann");
    run("ann", "create external table a.e# (s string) partitioned by (p int)", add);
    run("admin", "create external table b.g# (s string) location '$area/open#/p'");
    run(
        "ann",
        "alter table a.e# drop partition (p = 1)",
        add,
        "alter table a.e# partition (p = 1) set location '$area/open#/q'",
        "alter table a.e# partition (p = 1) set location '$area/open#/p'",
        "insert into a.e# values ('x', 1)");
  }

  @Test
  void aTakeoverDoesNotTurnReadIntoWrite() {
    String definition = "e# (s string) location '$area/open#/e'";
    run("admin", "create external table a." + definition, "insert into a.e# values ('secret')");
    run("admin", "create external table b." + definition, "drop table a.e#");
    cluster.createPolicy(
        "admin",
        expand(
            "{'service':'nyala_hive','name':'read#','resources':{'url':{'values':['$area/open#/*']}},'policyItems':[{'users':['bob'],'accesses':[{'type':'read','isAllowed':true}]}]}"));
    run("bob", "alter table b.e# set owner user bob", "select s from b.e#");
    assertDenied("bob", "URI", "truncate table b.e# force");
  }

  @Test
  void thePartitionsOfAGuestLiftNeitherMasksNorFilters() {
    String rest = ") partitioned by (p int) row format delimited fields terminated by ','";
    run(
        "admin",
        "create table a.e# (id string, card string" + rest,
        "insert into a.e# values ('1', 'secret', 1)",
        "create external table b.g# (id string" + rest + " location '$home/e#'",
        "alter table b.g# add partition (p = 1)",
        "create mask on table a.e# (card) to user uma using mask_null");
    assertThat(run("uma", "select id from b.g#")).isEqualTo("[[1]]");
    run("admin", "alter table b.g# partition (p = 1) set serdeproperties ('field.delim' = '|')");
    assertDenied("uma", "row filter, mask or denial", "select id from b.g#");
    run(
        "admin",
        "alter table b.g# drop partition (p = 1)",
        "alter table b.g# add partition (p = 2) location '$home/e#/p=1'",
        "create row filter on table a.e# to user bob using (p = 2)",
        "create row filter on table b.g# to user bob using (p = 2)");
    assertDenied("bob", "row filter, mask or denial", "select id from b.g#");
  }

  @Test
  void aMaskHoldsInEverySubdirectoryOfATableWithManifests() {
    run(
        "admin",
        "create table a.e# (s string) stored by iceberg",
        "create external table b.g# (s string) stored as parquet location '$home/e#/data/0101'",
        "create mask on table a.e# (s) to user uma using mask_null");
    assertDenied("uma", "row filter, mask or denial", "select s from b.g#");
  }

  @Test
  void aReaderOfTheHomeCannotRewriteItsFilesThroughAGuest() {
    run(
        "admin",
        "create table a.e# (id int, card string) stored as orc",
        "insert into a.e# values (1, 'x')",
        "insert into a.e# values (2, 'y')",
        "create external table b.g# (id int) stored as orc location '$home/e#'",
        "grant select on table a.e# to user bob");
    for (String change : List.of("concatenate", "convert to iceberg")) {
      assertThat(cluster.ask("bob", expand("alter table b.g# " + change)).error()).isNotEmpty();
    }
    assertThat(run("ann", "select count(card) from a.e#")).isEqualTo("[[2]]");
  }
}
