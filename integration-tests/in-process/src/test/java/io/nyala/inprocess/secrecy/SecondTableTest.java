package io.nyala.inprocess.secrecy;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.planner.testing.TestAccessControl;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.hadoop.security.UserGroupInformation;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Neither another table on the same files, nor a drop, nor a schema file bypasses a policy. */
final class SecondTableTest {
  private static final String SHARED = "shows data of another table";
  private static final String NO_DROP = "does not have [DROP] privilege";
  private static final String COLUMNS = " (id int, s string) ";

  @TempDir private static Path directory;
  private static SelfServiceLab lab;

  @BeforeAll
  static void start() throws Exception {
    lab = new SelfServiceLab(directory);
    lab.run("admin", "grant all on database sales to user wes");
    lab.save(
        "admin",
        ("{'service':'nyala_hive','name':'path','resources':{'url':{'values':['file:"
                + directory
                + "/p/*']}},'policyItems':[{'users':['wes','hal'],'accesses':[{'type':'all','isAllowed':true}]}]}")
            .replace('\'', '"'));
  }

  @AfterAll
  static void stop() {
    lab.close();
  }

  private static String at(String path) {
    return " location 'file:" + directory.resolve("p/" + path) + "'";
  }

  private static String create(String table, String path) {
    return "create external table " + table + COLUMNS + at(path);
  }

  private static void fill(String table, String path) {
    lab.run("admin", create(table, path), "insert into " + table + " values (1, 'xyzzy')");
  }

  private static void mask(String table) {
    lab.run(
        "admin", "create mask on table " + table + " (s) to user wes, user sam using mask_null");
  }

  /** Stores a changed copy of a table's entry in the database hr. */
  private static void createInOtherEngine(
      String database, String original, String name, Consumer<Table> change) throws Exception {
    Table table = lab.server.metastore().table(database, original).deepCopy();
    table.setDbName("hr");
    table.setTableName(name);
    change.accept(table);
    lab.server.metastore().create(table);
    lab.run("admin", "refresh hr." + name);
  }

  @Test
  void aUserWithoutSelectCannotConfirmAPartitionValue() {
    lab.run(
        "admin",
        "create table vault.patients (id int) partitioned by (name string)",
        "insert into vault.patients values (1, 'ann')",
        "grant alter, drop, update on table vault.patients to user wes");
    for (String sql :
        List.of(
            "alter table vault.patients add partition (name = '%s')",
            "alter table vault.patients partition (name = '%s') rename to partition (name = 'x')",
            "alter table vault.patients partition (name = '%s') set fileformat orc",
            "alter table vault.patients touch partition (name = '%s')",
            "insert overwrite table vault.patients partition (name = '%s') if not exists select 1")) {
      assertThat(lab.ask("wes", sql.formatted("ann")).error())
          .as(sql)
          .contains("Permission denied")
          .isEqualTo(lab.ask("wes", sql.formatted("bob")).error());
    }
    lab.run(
        "wes",
        "truncate table vault.patients partition (name = 'bob')",
        "alter table vault.patients drop partition (name = 'bob')",
        "alter table vault.patients add if not exists partition (name = 'ann') partition (name = 'bob')");
  }

  private static void assertRefused(String user, String sql, String reason) {
    assertThat(lab.ask(user, sql).error())
        .as(sql)
        .startsWith("ACCESS_DENIED")
        .contains(reason)
        .doesNotContain("secret");
  }

  @Test
  void aLaterMaskEndsEarlierTables() {
    fill("sales.secret1", "a");
    lab.run(
        "wes",
        create("sales.early", "a"),
        "create view sales.v as select s from sales.early",
        "alter table sales.early set owner user admin");
    LocalServer.Client session = lab.session("wes");
    assertThat(session.ask("create temporary external table t" + COLUMNS + at("a")).error())
        .isEmpty();
    assertThat(session.ask("select s from t").text()).contains("xyzzy");
    assertThat(lab.run("sam", "select s from sales.early")).contains("xyzzy");
    mask("sales.secret1");
    assertThat(session.ask("select s from t").error()).contains(SHARED);
    assertRefused("wes", "select s from sales.early", SHARED);
    assertRefused("sam", "select s from sales.early", SHARED);
    assertRefused("sam", "select s from sales.v", "");
    assertRefused("wes", "alter table sales.early set owner user etl", "ALTER");
    assertThat(lab.run("wes", "select s from sales.secret1")).doesNotContain("xyzzy");
    lab.run("wes", "describe sales.early", "drop table sales.early");
  }

  @Test
  void aRevocationEndsTablesOnTheFiles() {
    fill("sales.secret2", "b");
    lab.run(
        "admin",
        "grant select, update on table sales.secret2 to user hal",
        "grant select on database hr to user hana",
        create("hr.moved", "b1"),
        "create external table hr.parts" + COLUMNS + "partitioned by (p int)");
    lab.run(
        "hal",
        create("hr.twin", "b") + " tblproperties ('nyala.files.shared.by' = '9:admin')",
        "alter table hr.moved set" + at("b"),
        "alter table hr.parts add partition (p = 1)" + at("b"));
    assertThat(
            lab.ask("hal", "alter table hr.twin unset tblproperties ('nyala.files.shared.by')")
                .error())
        .contains("cannot be changed");
    List<String> queries =
        Stream.of("twin", "moved", "parts").map("select s from hr."::concat).toList();
    queries.forEach(query -> assertThat(lab.run("hana", query)).contains("xyzzy"));
    lab.run("admin", "revoke select on table sales.secret2 from user hal");
    queries.forEach(query -> assertRefused("hana", query, SHARED));
    assertThat(lab.run("sam", "select s from sales.secret2")).contains("xyzzy");
    lab.run("admin", "alter table hr.twin set owner user admin");
    assertThat(lab.run("hana", queries.get(0))).contains("xyzzy");
  }

  @Test
  void aRevocationOfUpdateEndsWritesThroughTablesOnTheFiles() throws Exception {
    fill("sales.secret9", "w");
    lab.run("admin", "grant select, update on table sales.secret9 to user hal");
    lab.run("hal", create("hr.writer", "w"), "insert into hr.writer values (2, 'b')");
    LocalServer.Client session = lab.session("hal");
    assertThat(session.ask("create temporary external table hr.t" + COLUMNS + at("w")).error())
        .isEmpty();
    Path file = Files.writeString(directory.resolve("p/loaded"), "3");

    lab.run("admin", "revoke update on table sales.secret9 from user hal");

    for (String table : List.of("hr.writer", "hr.t")) {
      for (String sql :
          List.of(
              "insert into ~ values (3, 'c')",
              "insert overwrite table ~ select * from ~ where id = 1",
              "truncate table ~ force",
              "load data inpath 'file:" + file + "' into table ~")) {
        assertThat(session.ask(sql.replace("~", table)).error())
            .as(sql)
            .contains("shares data")
            .doesNotContain("secret");
      }
      assertThat(session.ask("select count(*) from " + table).text()).isEqualTo("[[2]]");
    }
  }

  @Test
  void aTableCannotWaitForTheFilesOfALaterOne() {
    lab.run(
        "wes", create("sales.same", "c"), create("sales.above", "d"), "select s from sales.above");
    fill("vault.secret3", "d/inner");
    assertRefused("wes", "select s from sales.above", SHARED);
    String insert = "insert into vault.secret4 values (1, 'xyzzy')";
    lab.run("admin", create("vault.secret4", "c"));
    assertThat(lab.ask("admin", insert).error())
        .contains("would show its rows")
        .doesNotContain("same");
    mask("vault.secret4");
    lab.run("admin", insert);
    assertRefused("wes", "select s from sales.same", SHARED);
    assertRefused("sam", "select s from sales.same", SHARED);
    assertRefused("eve", "select s from sales.same", SHARED);
  }

  @Test
  void aNewTableAvoidsATableThatWaitsInItsDefaultDirectory() {
    lab.run("admin", "create database late" + at("late"));
    lab.run("wes", create("sales.waits", "late/secret"), create("sales.encloses", "late"));
    lab.run(
        "admin",
        "create external table late.secret" + COLUMNS,
        "insert into late.secret values (1, 'xyzzy')",
        "alter table late.secret rename to late.secret_old");
    assertThat(lab.run("wes", "select s from sales.waits")).isEqualTo("[]");
    assertRefused("wes", "select s from sales.encloses", SHARED);
  }

  @Test
  void aMaskOnASecondTableDoesNotRestrictTheFirst() {
    fill("sales.first", "m");
    fill("vault.second", "m");
    mask("vault.second");
    assertThat(lab.run("sam", "select s from sales.first")).contains("xyzzy");
    lab.run("wes", "insert into sales.first values (2, 'b')", create("sales.third", "m"));
  }

  @Test
  void aTableAboveManyDirectoriesDoesNotOwnThem() throws Exception {
    Path file = Files.createDirectories(directory.resolve("p/wide/landing")).resolve("rows");
    Files.writeString(file, "1");
    lab.run("admin", create("vault.wide", "wide"));
    createInOtherEngine("vault", "wide", "root", table -> table.getSd().setLocation("file:/"));
    mask("hr.root");
    assertThat(
            lab.run("wes", create("sales.landed", "wide/landing"), "select id from sales.landed"))
        .isEqualTo("[[1]]");
    lab.run("wes", "create table sales.loaded" + COLUMNS, "drop table sales.landed");
    mask("vault.wide");
    String load = "load data inpath 'file:" + file + "' into table sales.loaded";
    assertRefused("wes", load, "its files belong to a table");
    lab.run("admin", "drop table vault.wide");
    assertThat(lab.run("wes", load, "select id from sales.loaded")).isEqualTo("[[1]]");
  }

  @Test
  void theMarkOfTheLastReleaseStillNamesTheHome() throws Exception {
    fill("sales.secret_marked", "v");
    // Release 0.3.0 wrote a rank, and six digits of the hashes of the home's name and creation.
    createInOtherEngine(
        "sales",
        "secret_marked",
        "marked",
        table -> table.putToParameters("nyala.files.shared.by", "1,b52ea4,0a1b2c/77d3e1:hal"));
    lab.run("admin", "grant select on table sales.secret_marked to user hal");
    assertThat(lab.run("hal", "select s from hr.marked")).contains("xyzzy");
    lab.run("admin", "revoke select on table sales.secret_marked from user hal");
    assertRefused("hal", "select s from hr.marked", SHARED);
  }

  @Test
  void tablesThatShareFilesOnPurposeKeepWorking() {
    fill("sales.secret5", "e");
    lab.run("wes", create("sales.alike", "e"));
    lab.run("admin", "create external table sales.narrow (id int)" + at("e"));
    mask("sales.secret5");
    mask("sales.alike");
    assertThat(lab.run("sam", "select id from sales.narrow")).contains("1");
    assertThat(lab.run("sam", "select * from sales.alike")).contains("1").doesNotContain("xyzzy");
    assertRefused("wes", "alter table sales.narrow add columns (s string)", "ALTER");
  }

  @Test
  void aRestrictedUserCannotFreeFiles() {
    lab.run(
        "admin",
        "create database gone",
        "grant all on database gone to user wes",
        "create external table gone.secret" + COLUMNS + "partitioned by (p int)",
        "alter table gone.secret add partition (p = 1)" + at("f"),
        "create table sales.managed" + COLUMNS,
        "create row filter on table sales.managed to user wes using (id = 2)",
        "create external table vault.blind" + COLUMNS + "partitioned by (p int)",
        "alter table vault.blind add partition (p = 1)" + at("g"),
        "grant drop, alter on table vault.blind to user wes, user cleaner");
    mask("gone.secret");
    assertThat(lab.ask("wes", "drop table gone.secret").error()).contains(NO_DROP);
    for (String sql :
        List.of(
            "drop database gone cascade",
            "drop table sales.managed purge",
            "drop table vault.blind",
            "alter table vault.blind drop partition (p = 1)")) {
      assertRefused("wes", sql, NO_DROP);
    }
    assertRefused("wes", "create temporary external table t" + COLUMNS + at("f"), "WRITE");
    assertThat(lab.ask("wes", create("sales.dug", ".Trash/Current/f")).error()).contains("alias");
    lab.run("cleaner", "drop table vault.blind");
    assertThat(lab.ask("admin", "drop table gone.secret").toString())
        .contains("only policies on their URI");
  }

  @Test
  void aRenameDoesNotHandThePlatformsMaskToATenant() {
    String mask = "create mask on table sales.%s (s) to user sam using mask_null";
    lab.run("admin", "create table sales.cards" + COLUMNS, mask.formatted("cards"));
    lab.run(
        "etl",
        "create table sales.later" + COLUMNS,
        mask.formatted("later"),
        "drop table sales.later");
    assertRefused("etl", "alter table sales.cards rename to sales.later", "would stop protecting");
  }

  @Test
  void aSchemaFileDoesNotSteerRules() throws Exception {
    Path file = Files.createDirectories(directory.resolve("p/schemas")).resolve("s.avsc");
    String regions = "{'type':'enum','name':'e','symbols':[%s}";
    String original = regions.formatted("'EU','US']");
    writeSchema(file, original, "'string'");
    lab.run(
        "admin",
        "create external table sales.avro stored as avro tblproperties ('avro.schema.url' = 'file:"
            + file
            + "')",
        "insert into sales.avro values ('EU', 'open'), ('US', 'xyzzy')",
        "create row filter on table sales.avro to user wes using (region = 'EU')",
        "create mask on table sales.avro (s) to user sam using mask_show_last_4");
    String query = "select s from sales.avro";
    LocalServer.Client session = lab.session("wes");
    assertThat(session.ask(query).text()).contains("open").doesNotContain("xyzzy");
    assertRefused("wes", create("sales.schemas", "schemas"), "WRITE");
    for (String region :
        List.of(
            regions.formatted("'EU'],'default':'EU'"),
            "'string','default':'EU'",
            "'string','aliases':['former']")) {
      writeSchema(file, region, "'string'");
      assertThat(session.ask(query).error()).as(region).contains("Avro schema file");
      lab.run("sam", query);
    }
    writeSchema(file, original, "{'type':'string','logicalType':'varchar','maxLength':4}");
    lab.run("admin", "refresh sales.avro");
    assertRefused("sam", query, "Avro schema file");
    assertThat(lab.run("wes", query)).contains("open").doesNotContain("xyzz");
  }

  @Test
  void aDefaultCountsOnlyForUsersWhoCouldWriteTheSchemaFile() throws Exception {
    Path file = directory.resolve("default.avsc");
    writeSchema(file, "'string','default':'EU'", "'string'");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    Map<String, String> withModes =
        Map.of(
            "fs.file.impl",
            RawLocalFileSystem.class.getName(),
            "fs.file.impl.disable.cache",
            "true");
    try (LocalServer server = LocalServer.withSettings(directory.resolve("modes"), withModes)) {
      TestAccessControl policies =
          new TestAccessControl()
              .allow("analyst1", "default/usual")
              .rowFilter("analyst1", "default.usual", "region = 'EU'");
      String create =
          "create external table usual stored as avro tblproperties ('avro.schema.url' = 'file:"
              + file
              + "')";
      assertThat(server.client("admin", policies).ask(create).error()).isEmpty();
      LocalServer.Client reader = server.client("analyst1", policies);
      assertThat(reader.ask("select s from usual").error()).isEmpty();
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--rw-"));
      assertThat(reader.ask("select s from usual").error()).contains("Avro schema file");
    }
  }

  /**
   * Shows modes that let only the owner write, but grants a file to the user after whom it is
   * named.
   */
  public static final class FilesWithPlugIn extends LocalFiles {
    @Override
    public URI getUri() {
      return URI.create("plugged:///");
    }

    @Override
    public FileStatus getFileStatus(org.apache.hadoop.fs.Path path) throws IOException {
      FileStatus real = super.getFileStatus(path);
      return new FileStatus(
          real.getLen(),
          real.isDirectory(),
          1,
          real.getBlockSize(),
          real.getModificationTime(),
          0,
          new FsPermission("755"),
          "admin",
          "",
          real.getPath());
    }

    @Override
    public void access(org.apache.hadoop.fs.Path path, FsAction mode) throws IOException {
      if (!path.getName().startsWith(UserGroupInformation.getCurrentUser().getShortUserName())) {
        super.access(path, mode);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDefaultCountsUnlessTheNameNodeDeniesWrites(boolean impersonates, @TempDir Path root)
      throws Exception {
    Path file = root.resolve("bob.avsc");
    writeSchema(file, "'string','default':'EU'", "'string'");
    Map<String, String> settings =
        Map.of(
            "fs.defaultFS",
            "plugged:///",
            "fs.plugged.impl",
            FilesWithPlugIn.class.getName(),
            "hive.server2.enable.doAs",
            String.valueOf(impersonates));
    try (LocalServer server = LocalServer.withSettings(root, settings)) {
      TestAccessControl policies = new TestAccessControl();
      Stream.of("ann", "bob")
          .forEach(user ->
              policies.allow(user, "default/t").rowFilter(user, "default.t", "region = 'EU'"));
      String create =
          "create external table t stored as avro location '%s/t' tblproperties ('avro.schema.url' = '%s')";
      assertThat(server.client("admin", policies).ask(create.formatted(root, file)).error())
          .isEmpty();
      String refusal = server.client("bob", policies).ask("select s from t").error();
      assertThat(refusal).contains("Avro schema file");
      assertThat(server.client("ann", policies).ask("select s from t").error())
          .isEqualTo(impersonates ? "" : refusal.replace("bob", "ann"));
    }
  }

  private static void writeSchema(Path file, String region, String text) throws Exception {
    Files.writeString(
        file,
        "{'type':'record','name':'r','fields':[{'name':'region','type':%s},{'name':'s','type':%s}]}"
            .formatted(region, text)
            .replace('\'', '"'));
  }

  @ParameterizedTest
  @ValueSource(strings = {"recreated", "moved", "renamed"})
  void aRevocationEndsASecondTableAfterTheFirstGotAMark(String name) {
    String first = "sales.secret_" + name;
    fill(first, name + "/rows");
    lab.run("admin", "grant select, update, alter on table " + first + " to user hal");
    lab.run("hal", create("hr.on_" + name, name + "/rows"));
    if (name.equals("renamed")) {
      lab.run("admin", "alter table " + first + " rename to " + first + "2");
      first += "2";
      lab.run("admin", "grant select, update, alter on table " + first + " to user hal");
    }
    if (name.equals("recreated")) {
      lab.run("admin", "drop table " + first, create(first, name + "/rows"));
    } else {
      lab.run(
          "hal",
          "alter table " + first + " set" + at(name + "/other"),
          "alter table " + first + " set" + at(name + "/rows"));
    }
    lab.run(
        "hal", "alter table hr.on_" + name + " set owner user hal", "select s from hr.on_" + name);
    lab.run("admin", "revoke select on table " + first + " from user hal");
    assertRefused("hal", "select s from hr.on_" + name, SHARED);
    lab.run("admin", "insert into " + first + " values (2, 'later')");
    assertThat(lab.run("sam", "select s from " + first)).contains("later");
  }
}
