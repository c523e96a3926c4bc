package io.nyala.inprocess.rest;

import static io.nyala.planner.testing.TestAccessControl.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.testing.RowLists;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.server.metadata.MetadataService;
import io.nyala.server.session.Session;
import io.nyala.server.statement.ResultSchema;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.type.DataType;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.rest.RESTCatalog;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs SQL on the tables of a REST catalog, beside Iceberg's library as another engine. */
@Tag("ci")
final class RestStatementsTest {
  private static final Schema ONE_COLUMN =
      new Schema(Types.NestedField.optional(1, "id", Types.IntegerType.get()));

  @TempDir private static Path directory;
  private static RestCatalogServer catalog;
  private static RESTCatalog otherEngine;
  private static LocalServer server;
  private static LocalServer.Client admin;

  @BeforeAll
  static void start() throws Exception {
    catalog = new RestCatalogServer(directory);
    otherEngine = catalog.otherEngine();
    server = LocalServer.withSettings(directory, catalog.settings());
    admin = server.client(ADMIN, new TestAccessControl());
    run("create database lake__s comment 'sales'");
    run("create table lake__s.people (id int, name string, salary int) stored by iceberg");
    run("insert into lake__s.people values (1, 'ann', 10), (2, 'bob', 20)");
    run("create table plain (id int, city string)");
    run("insert into plain values (1, 'Oslo')");
  }

  @AfterAll
  static void stop() throws Exception {
    server.close();
    otherEngine.close();
    catalog.stop();
  }

  private static String run(String sql) {
    StatementOutcome outcome = admin.ask(sql);
    assertThat(outcome.error()).as(sql).isEmpty();
    return outcome.text();
  }

  private static Table load(String table) {
    return otherEngine.loadTable(TableIdentifier.of("s", table));
  }

  private static Path pathOf(String location) {
    return Path.of(URI.create(location).getPath());
  }

  private static List<Path> filesOf(Table table) throws IOException {
    try (Stream<Path> files = Files.walk(pathOf(table.location()))) {
      return files.filter(Files::isRegularFile).toList();
    }
  }

  @ParameterizedTest
  @CsvSource({"1, copy-on-write", "2, merge-on-read", "3, merge-on-read"})
  void rowsAreWrittenChangedAndCompacted(int version, String mode) {
    String t = "lake__s.rows" + version;
    run(
        "create table %s partitioned by spec (bucket(2, id)) stored by iceberg tblproperties ('format-version'='%d', 'write.update.mode'='%s') as select id, name from lake__s.people"
            .formatted(t, version, mode));
    long first = load("rows" + version).currentSnapshot().snapshotId();
    run("insert into " + t + " values (3, 'cy'), (4, 'di')");
    run("update " + t + " set name = 'BOB' where id = 2");
    run("delete from " + t + " where id = 3");
    run(
        "merge into "
            + t
            + " t using plain p on t.id = p.id when matched then update set name = p.city");
    run("optimize table " + t + " rewrite data");
    assertThat(run("select * from " + t + " order by id"))
        .isEqualTo("[[1, Oslo], [2, BOB], [4, di]]");
    assertThat(run("select name from " + t + " for system_version as of " + first + " order by 1"))
        .isEqualTo("[[ann], [bob]]");
    assertThat(run("select count(*) from " + t + ".history"))
        .isEqualTo("[[" + load("rows" + version).history().size() + "]]");
    assertThat(run("show create table " + t))
        .contains("'format-version'='" + version, "bucket(2")
        .doesNotContain("LOCATION");
  }

  @Test
  void definitionsAndSnapshotsCanBeChanged() throws IOException {
    run("create table lake__s.changed like lake__s.people");
    run("insert into lake__s.changed select * from lake__s.people");
    long first = load("changed").currentSnapshot().snapshotId();
    for (String change :
        List.of(
            "add columns (c int)",
            "change column salary pay bigint",
            "set partition spec (name)",
            "set tblproperties ('a'='1', 'b'='2')",
            "unset tblproperties ('a')",
            "create tag g",
            "execute rewrite_manifests")) {
      run("alter table lake__s.changed " + change);
    }
    run("truncate table lake__s.changed");
    assertThat(run("select count(*) from lake__s.changed")).isEqualTo("[[0]]");
    run("alter table lake__s.changed execute rollback(" + first + ")");
    int filesBefore = filesOf(load("changed")).size();
    run("alter table lake__s.changed execute expire_snapshots('2999-01-01 00:00:00')");
    Table table = load("changed");
    assertThat(table.snapshots()).hasSize(1);
    assertThat(filesOf(table)).hasSizeLessThan(filesBefore);
    assertThat(table.properties()).containsEntry("b", "2").doesNotContainKey("a");
    assertThat(table.refs()).containsKey("g");
    assertThat(run("select sum(pay), count(c) from lake__s.changed")).isEqualTo("[[30, 0]]");
    assertThat(run("describe formatted lake__s.changed")).contains("pay", "bigint", "IDENTITY");
  }

  @Test
  void jdbcMetadataShowsWhatTheUserMaySee() {
    MetadataService metadata =
        server.metadata(
            new TestAccessControl()
                .allow("eve", "lake__s")
                .allow("eve", "lake__s/people")
                .denyColumn("eve", "lake__s/people/salary"));
    Session session =
        Session.withoutClient(
            new UserIdentity("eve", "eve@TEST", Set.of(), "127.0.0.1"),
            "default",
            Clock.systemUTC());
    assertThat(text(metadata.schemas(session, null))).contains("lake__s");
    assertThat(text(metadata.tables(session, "lake%", "%", List.of()))).contains("people, TABLE");
    assertThat(text(metadata.columns(session, "lake%", "%", "%")))
        .contains("lake__s, people, name")
        .doesNotContain("salary");
  }

  private static String text(MetadataService.MetadataResult answer) {
    List<DataType> types =
        answer.schema().columns().stream().map(ResultSchema.ResultColumn::type).toList();
    return RowLists.of(types, List.of(answer.rows())).toString();
  }

  @Test
  void branchesCanBeWritten() {
    run("create table lake__s.branched stored by iceberg as select 1 id");
    run("alter table lake__s.branched create branch b");
    run("insert into lake__s.branched.branch_b values (2)");
    assertThat(run("select sum(id) from lake__s.branched")).isEqualTo("[[1]]");
    run("alter table lake__s.branched execute fast-forward 'b'");
    assertThat(run("select sum(id) from lake__s.branched")).isEqualTo("[[3]]");
  }

  @Test
  void tablesCanBeLoadedAndAnalyzed() {
    run("create table staged stored as parquet as select 5 id");
    run("create table lake__s.loaded (id int) stored by iceberg");
    run("load data inpath '" + server.location("staged") + "' into table lake__s.loaded");
    run("analyze table lake__s.loaded compute statistics for columns");
    assertThat(run("select * from lake__s.loaded")).isEqualTo("[[5]]");
    assertThat(load("loaded").statisticsFiles()).hasSize(1);
    Path location = pathOf(load("loaded").location());
    run("drop table lake__s.loaded");
    assertThat(location).doesNotExist();
  }

  @Test
  void viewsAndJoinsSpanCatalogs() {
    run("create view located as select name, city from lake__s.people join plain using (id)");
    assertThat(run("select * from located")).isEqualTo("[[ann, Oslo]]");
  }

  @Test
  void onlyLowerCaseNamesOfTopLevelNamespacesAreMapped() {
    otherEngine.createNamespace(Namespace.of("names"));
    otherEngine.createNamespace(Namespace.of("Names"));
    otherEngine.createNamespace(Namespace.of("names", "nested"));
    otherEngine.createTable(TableIdentifier.of("names", "low"), ONE_COLUMN);
    otherEngine.createTable(TableIdentifier.of("names", "Up"), ONE_COLUMN);
    assertThat(run("show databases like '%names%'")).isEqualTo("[[lake__names]]");
    assertThat(run("show tables in LAKE__Names")).isEqualTo("[[low]]");
    assertThat(run("select count(*) from LAKE__NAMES.LOW")).isEqualTo("[[0]]");
    for (String missing : List.of("lake__names.Up", "lake__names.history", "lake__none.low")) {
      assertThat(admin.ask("select * from " + missing).error()).contains("TABLE_NOT_FOUND");
    }
    assertThat(run("describe database lake__s")).contains("sales");
  }

  @Test
  void databaseOfTheMetastoreWithANameOfTheCatalogIsHidden(@TempDir Path other) throws Exception {
    try (LocalServer hiding =
        LocalServer.withSettings(other, List.of("default", "lake__old"), catalog.settings())) {
      LocalServer.Client client = hiding.client(ADMIN, new TestAccessControl());
      assertThat(client.ask("show databases").text()).contains("lake__s").doesNotContain("old");
      assertThat(client.ask("create table lake__old.t (a int)").error()).contains("not exist");
    }
  }

  @Test
  void droppingATableKeepsTheFilesOfARenamedOne() throws IOException {
    run("create database lake__d");
    run("create table lake__d.t stored by iceberg as select 1 id");
    run("alter table lake__d.t rename to lake__s.renamed");
    run("create table lake__d.t stored by iceberg as select 2 id");
    Path second = pathOf(otherEngine.loadTable(TableIdentifier.of("d", "t")).location());
    assertThat(second).isNotEqualTo(pathOf(load("renamed").location()));
    assertThat(admin.ask("drop database lake__d").error()).contains("not empty");
    run("drop table lake__d.t");
    assertThat(second).doesNotExist();

    // Iceberg's library gives the new table the directory of the renamed one.
    Table sharing = otherEngine.createTable(TableIdentifier.of("d", "t"), ONE_COLUMN);
    sharing.updateProperties().set("gc.enabled", "true").commit();
    assertThat(sharing.location()).isEqualTo(load("renamed").location());
    assertThat(admin.ask("alter table lake__d.t execute delete orphan-files").error())
        .contains("same location");
    run("drop table lake__d.t");
    run("drop database lake__d");
    assertThat(run("select * from lake__s.renamed")).isEqualTo("[[1]]");

    run("create external table lake__s.kept stored by iceberg as select 3 id");
    List<Path> files = filesOf(load("kept"));
    run("drop table lake__s.kept");
    assertThat(files).isNotEmpty().allMatch(Files::exists);
  }

  @Test
  void orphansAreDeletedButNotTheFilesOfANestedTable() throws IOException {
    run("create table lake__s.outer_table stored by iceberg as select 1 id");
    otherEngine.createNamespace(Namespace.of("s", "outer_table"));
    Table nested = otherEngine.createTable(TableIdentifier.of("s", "outer_table", "T"), ONE_COLUMN);
    Path orphan = Files.createFile(pathOf(load("outer_table").location()).resolve("data/orphan"));
    List<Path> files = new ArrayList<>(filesOf(load("outer_table")));
    assertThat(files).containsAll(filesOf(nested));
    for (Path file : files) {
      Files.setLastModifiedTime(file, FileTime.fromMillis(0));
    }
    run("alter table lake__s.outer_table execute delete orphan-files");
    files.remove(orphan);
    assertThat(filesOf(load("outer_table"))).containsExactlyInAnyOrderElementsOf(files);
  }

  @Test
  void olderTableOfTheMetastoreDoesNotDeleteFilesOfACatalog(@TempDir Path other) throws Exception {
    run("create table outer_t stored by iceberg as select 1 id");
    Path location = server.location("outer_t");
    Path inCatalog = Files.createDirectories(location.resolve("lake/s/t")).resolve("rows.parquet");
    Path orphan = location.resolve("data/orphan");
    for (Path file : List.of(inCatalog, orphan)) {
      Files.setLastModifiedTime(Files.createFile(file), FileTime.fromMillis(0));
    }
    Map<String, String> settings = catalog.settings();
    settings.put("nyala.iceberg.rest.lake.directories", location.resolve("lake").toString());
    String metadata =
        ((BaseTable) server.icebergTable("outer_t")).operations().current().metadataFileLocation();

    try (LocalServer later = LocalServer.withSettings(other, settings)) {
      later.addIceberg(
          "outer_t",
          "file:" + location,
          Map.of("metadata_location", metadata, "external.table.purge", "true"));
      LocalServer.Client client = later.client(ADMIN, new TestAccessControl());
      assertThat(client.ask("alter table outer_t execute delete orphan-files").error()).isEmpty();
      assertThat(client.ask("drop table outer_t").error())
          .contains("overlaps a directory of an Iceberg REST catalog");
    }

    assertThat(orphan).doesNotExist();
    assertThat(inCatalog).exists();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          create table lake__s.n (a int) | without STORED BY ICEBERG
          create table lake__s.n as select 1 a | without STORED BY ICEBERG
          create table lake__s.n like plain | without STORED BY ICEBERG
          create table lake__s.n (a int) stored by iceberg location '/nowhere/n' | with LOCATION
          create view lake__s.n as select 1 a | CREATE VIEW
          create materialized view lake__s.n as select * from plain | materialized view
          create materialized view n as select * from lake__s.people | materialized view over
          alter table lake__s.people set owner user x | SET OWNER
          alter table lake__s.people rename to default.n | another catalog
          alter table plain rename to lake__s.n | another catalog
          alter table lake__s.people rename to lake__s.`a/b` | cannot have the name
          alter database lake__s set dbproperties ('a'='b') | ALTER DATABASE
          create database lake__n location '/nowhere/n' | with a location
          drop database lake__s cascade | CASCADE
          """)
  void unsupportedStatementsAreRefusedByName(String sql, String name) {
    assertThat(admin.ask(sql).error()).contains("NOT_SUPPORTED", name);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "create external table n (a int) location '%s/s/people/data'",
        "create table n (a int) stored by iceberg location '%s/n'",
        "create database n location '%s'",
        "alter table plain set location '%s/s'",
        "load data inpath '%s/s/people/data' into table plain",
        "load data inpath '%s*/s/people/data/*' into table plain",
        "insert overwrite directory '%s/s/people' select 1"
      })
  void directoriesOfTheCatalogCannotBeNamedAsLocations(String sql) {
    assertThat(admin.ask(sql.formatted(catalog.warehouse())).error())
        .contains("ACCESS_DENIED", "directory of an Iceberg REST catalog");
  }

  @Test
  void tablesAndFilesOutsideOfTheDirectoriesAreRefused() throws IOException {
    Table outside =
        otherEngine
            .buildTable(TableIdentifier.of("s", "outside"), ONE_COLUMN)
            .withLocation("file:" + directory.resolve("lake-elsewhere"))
            .withProperty("gc.enabled", "true")
            .create();
    assertThat(admin.ask("select * from lake__s.outside").error())
        .contains("ACCESS_DENIED", "outside of the directories");
    assertThat(run("describe formatted lake__s.outside")).contains("id, int");
    assertThat(run("show table extended in lake__s like 'outside'")).contains("outside");
    assertThat(admin.ask("insert into lake__s.outside values (1)").error())
        .contains("ACCESS_DENIED");
    assertThat(admin.ask("alter table lake__s.outside set tblproperties ('a'='b')").error())
        .contains("ACCESS_DENIED");
    run("drop table lake__s.outside");
    assertThat(filesOf(outside)).isNotEmpty();

    run("create table lake__s.borrowing (id int) stored by iceberg");
    load("borrowing").newAppend().appendFile(firstFileOf(load("people"))).commit();
    run("refresh lake__s.borrowing");
    assertThat(admin.ask("select * from lake__s.borrowing").error()).contains("ACCESS_DENIED");
    run("drop table lake__s.borrowing");
    assertThat(pathOf(firstFileOf(load("people")).location())).exists();
  }

  private static DataFile firstFileOf(Table table) throws IOException {
    try (var tasks = table.newScan().planFiles()) {
      return tasks.iterator().next().file();
    }
  }

  @Test
  void concurrentCommitsOfIcebergsLibraryAreKept() throws Exception {
    run(
        "create table lake__s.busy stored by iceberg tblproperties ('commit.retry.num-retries'='50',"
            + " 'commit.retry.min-wait-ms'='1', 'commit.retry.max-wait-ms'='20') as select 0 id, 0 n");
    Table table = load("busy");
    DataFile original = firstFileOf(table);
    List<DataFile> copies = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      Path copy = Files.copy(pathOf(original.location()), pathOf(original.location() + i));
      copies.add(DataFiles.builder(table.spec()).copy(original).withPath("file:" + copy).build());
    }
    CompletableFuture<Void> library =
        CompletableFuture.runAsync(
            () -> copies.forEach(copy -> table.newAppend().appendFile(copy).commit()));
    for (int id = 1; id <= 4; id++) {
      run("insert into lake__s.busy values (" + id + ", 0)");
      run("update lake__s.busy set n = n + 1 where id > 0");
    }
    library.get();
    run("refresh lake__s.busy");
    assertThat(run("select id, count(*), sum(n) from lake__s.busy group by id order by id"))
        .isEqualTo("[[0, 13, 0], [1, 1, 4], [2, 1, 3], [3, 1, 2], [4, 1, 1]]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select * from lake__s.people",
        "select * from lake__s.people.snapshots",
        "describe lake__s.people",
        "show create table lake__s.people",
        "insert into lake__s.people values (1, 'x', 1)",
        "delete from lake__s.people",
        "alter table lake__s.people add columns (c int)",
        "alter table lake__s.people rename to lake__s.mine",
        "alter table lake__s.people execute expire_snapshots",
        "drop table lake__s.people",
        "create table lake__s.mine (a int) stored by iceberg",
        "create database lake__mine",
        "drop database lake__s"
      })
  void statementsNeedPrivilegesUnderTheFullDatabaseName(String sql) {
    TestAccessControl policies = new TestAccessControl();
    for (AccessAction action : AccessAction.values()) {
      policies.allow("eve", action, "s/people").allow("eve", action, "s");
      policies.allow(TestAccessControl.OWNER, action, "lake__s/people");
    }
    catalog.requests.clear();
    assertThat(server.client("eve", policies).ask(sql).error()).contains("ACCESS_DENIED");
    assertThat(catalog.requests).allMatch(request -> request.startsWith("GET"));
  }

  @Test
  void rowFiltersMasksAndColumnPoliciesApply() {
    TestAccessControl policies =
        new TestAccessControl()
            .allow("eve", "lake__s/people")
            .allow("eve", AccessAction.UPDATE, "lake__s/people")
            .denyColumn("eve", "lake__s/people/salary")
            .rowFilter("eve", "lake__s.people", "id = 2")
            .mask("eve", "lake__s.people", "name", "'***'");
    LocalServer.Client eve = server.client("eve", policies);
    String version = " for system_version as of " + load("people").currentSnapshot().snapshotId();
    assertThat(eve.ask("select id, name from lake__s.people").text()).isEqualTo("[[2, ***]]");
    assertThat(eve.ask("select name from lake__s.people" + version).text()).isEqualTo("[[***]]");
    assertThat(eve.ask("select salary from lake__s.people").succeeded()).isFalse();
    assertThat(eve.ask("select * from lake__s.people.files").error()).contains("ACCESS_DENIED");
    assertThat(eve.ask("delete from lake__s.people").error()).contains("ACCESS_DENIED");
    assertThat(eve.ask("show databases").text()).doesNotContain("lake__");
  }

  @Test
  void tagsAreStoredInTheCatalogAndFollowTheRows() {
    run("create table lake__s.tagged stored by iceberg as select 1 id");
    run("alter table lake__s.tagged set tblproperties ('nyala.tags.id'='pii')");
    run("create table lake__s.copied stored by iceberg as select id from lake__s.tagged");
    run("create table lake__s.filled (a int) stored by iceberg");
    run("insert into lake__s.filled select id from lake__s.copied");
    assertThat(load("filled").properties()).containsEntry("nyala.tags.a", "pii");
    run("alter table lake__s.tagged unset tblproperties ('nyala.tags.id')");
    assertThat(load("tagged").properties()).doesNotContainKey("nyala.tags.id");

    TestAccessControl policyStore = new TestAccessControl().tag("lake__s/tagged/id", "secret");
    String rename = "alter table lake__s.tagged rename to lake__s.retagged";
    assertThat(server.client(ADMIN, policyStore).ask(rename).error()).isEmpty();
    assertThat(load("retagged").properties()).containsEntry("nyala.tags.id", "secret");
  }
}
