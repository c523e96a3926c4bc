package io.nyala.inprocess.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.security.AccessAction;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.Removal;
import io.nyala.storage.hdfs.UserFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.thrift.TException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No statement takes the files of another owner. In statements, @ is the test's directory. */
final class DirectoryOwnersTest {
  private static final String REFUSAL = "holds files of another table";

  @TempDir private static Path directory;
  private static CatalogServer site;
  private static LocalServer.Client admin;

  @BeforeAll
  static void start() throws TException {
    site =
        new CatalogServer(
            directory,
            Map.of("nyala.catalog.events.poll.interval", CatalogServer.IS_REAL ? "3600000" : "0"));
    admin = site.newSession();
    var unused = site.createDatabase("owners", Map.of());
    run("use owners");
  }

  @AfterAll
  static void stop() throws TException {
    site.metastore.drop_database("owners", false, true);
    site.close();
  }

  private static StatementOutcome ask(String sql) {
    return admin.ask(sql.replace("@", "file://" + directory));
  }

  private static void run(String... statements) {
    for (String sql : statements) {
      assertThat(ask(sql).error()).as(sql).isEmpty();
    }
  }

  private static Path oldFile(String name) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.setLastModifiedTime(Files.writeString(file, "7\n"), FileTime.fromMillis(0));
  }

  private static UserFiles files() {
    return site.server.storage().hdfs().userFiles();
  }

  private static List<org.apache.hadoop.fs.Path> paths(String name) {
    return List.of(new org.apache.hadoop.fs.Path("file:" + directory.resolve(name)));
  }

  private static void scan() {
    site.catalog().invalidateAll();
    assertThat(
            site.catalog().tablesByLocation().index().awaitScan(System.currentTimeMillis(), true))
        .isTrue();
  }

  private static List<String> ownersIn(String name) {
    return files().otherOwners(paths(name), owner -> false).stream()
        .map(owner -> owner.table() + owner.partitionValues())
        .sorted()
        .toList();
  }

  @Test
  void replacingTheFilesOfAnInnerTableIsRefused() throws IOException {
    List<Path> kept = List.of(oldFile("a/own"), oldFile("a/x/y/rows"), oldFile("incoming/new"));
    run(
        "create external table a (i int) location '@/a'",
        "create external table secret (i int) location '@/a/x/y'");
    for (String sql :
        List.of(
            "truncate table a force",
            "insert overwrite table a values (1)",
            "insert overwrite directory '@/a' select 1",
            "load data inpath '@/incoming' overwrite into table a")) {
      assertThat(ask(sql).error()).as(sql).contains(REFUSAL).doesNotContain("secret", "x/y");
      assertThat(kept).as(sql).allMatch(Files::exists);
    }
    run("create table loaded (i int)", "insert into a values (1)");
    for (String sql :
        List.of(
            "load data inpath '@/a' into table loaded",
            "alter table a concatenate",
            "export table loaded to '@/a/x'")) {
      var unused = ask(sql);
      assertThat(kept.get(1)).as(sql).exists();
    }
    run("insert overwrite table secret values (2)", "drop table secret", "truncate table a force");
    assertThat(ask("select * from a").rows()).isEmpty();
  }

  @Test
  void aPartitionInsideAnotherIsReplacedOnlyWithIt() throws IOException {
    Path inner = oldFile("b/p=1/in/rows");
    run(
        "create external table b (i int) partitioned by (p int) location '@/b'",
        "alter table b add partition (p=1) partition (p=2) location '@/b/p=1/in'");
    assertThat(ask("insert overwrite table b partition (p=1) values (1)").error())
        .contains(REFUSAL);
    assertThat(inner).exists();
    run("truncate table b force");
    assertThat(ask("select * from b").rows()).isEmpty();
    run("insert into b partition (p=3) values (3)");
    assertThat(ask("insert overwrite directory '@/b' select 1").error()).contains(REFUSAL);
    run("insert overwrite directory '@/b/p=3' select 4");
    assertThat(ask("select * from b").text()).isEqualTo("[[4, 3]]");
  }

  @Test
  void tablesOnOneDirectoryKeepWorking() throws IOException {
    var unused = oldFile("c/union/rows");
    run(
        "create external table c1 (i int) location '@/c'",
        "create external table c2 (i int) location '@/c'",
        "insert overwrite table c1 values (1)");
    assertThat(ask("select * from c2").text()).isEqualTo("[[1]]");
    var unusedCalls = site.server.metastore().takeCallCounts();
    run("insert overwrite table c2 values (2)");
    assertThat(site.server.metastore().takeCallCounts())
        .doesNotContainKeys("get_all_tables", "get_table_meta");
  }

  @Test
  void theIndexFollowsPartitions() {
    run(
        "create external table d (i int) partitioned by (p string, q int) location '@/d'",
        "alter table d add partition (p='a:b', q=1) partition (p='a', q=1) partition (p='a', q=2) location '@/d2/x' partition (p='c', q=3) location '@/far/x'");
    for (int round = 0; round < 2; round++) {
      assertThat(ownersIn("d")).containsExactly("d[]");
      assertThat(ownersIn("d/p=a")).containsExactly("d[a, 1]");
      assertThat(ownersIn("d/p=a%3Ab/q=1")).containsExactly("d[a:b, 1]");
      assertThat(ownersIn("d2")).containsExactly("d[a, 2]");
      assertThat(ownersIn("far")).containsExactly("d[c, 3]");
      scan();
    }
    run(
        "alter table d partition (p='a', q=2) set location '@/far/y'",
        "alter table d drop partition (p='c')");
    assertThat(ownersIn("d2")).isEmpty();
    assertThat(ownersIn("far")).containsExactly("d[a, 2]");
    run("alter table d set location '@/d3'", "alter table d rename to moved");
    assertThat(ownersIn("d")).containsExactly("moved[a, 1]", "moved[a:b, 1]");
    run("drop table moved");
    assertThat(ownersIn("far")).isEmpty();
  }

  @Test
  void aRemovalSparesEachKindOfOwner() throws IOException, TException {
    List<Path> kept =
        List.of(
            oldFile("e/x/table/f"),
            oldFile("e/part/f"),
            oldFile("e/x/s.avsc"),
            oldFile("e/data/f"),
            oldFile("e/db/f"),
            oldFile("e/tenant/f"));
    List<Path> removed = List.of(oldFile("e/f"), oldFile("e/x/f"), oldFile("e/x/table2/f"));
    run(
        "create external table e (i int) partitioned by (p int) location '@/e/x/table'",
        "alter table e add partition (p=1) location '@/e/part'",
        "create database inner_db location '@/e/db'");
    Table foreign = site.catalog().loadTable(new TableName("owners", "e"));
    foreign
        .getSd()
        .getSerdeInfo()
        .setSerializationLib("org.apache.hadoop.hive.serde2.avro.AvroSerDe");
    foreign.putToParameters("avro.schema.url", directory + "/e/x/s.avsc");
    foreign.putToParameters("metadata_location", "none");
    foreign.putToParameters("write.data.path", directory + "/e/data/");
    site.metastore.alter_table("owners", "e", foreign);
    site.catalog()
        .tablesByLocation()
        .replaceTenants(Map.of(directory + "/e/tenant", "a"), Map.of());
    scan();
    Removal removal = files().remove(paths("e"), owner -> false, any -> true, true);
    assertThat(kept).allMatch(Files::exists);
    assertThat(removed).noneMatch(Files::exists);
    assertThat(removal.warnings()).singleElement().asString().contains("were kept");
    assertThat(files().remove(paths("e/tenant"), owner -> false, any -> true, true).failures())
        .isEmpty();
    assertThat(directory.resolve("e/tenant")).isEmptyDirectory();
    run("drop database inner_db");
  }

  @Test
  void aLoadFindsFurtherPathsAmongManySimpleTables() throws IOException, TException {
    var unusedFile = oldFile("i/s.avsc");
    var unused = site.createDatabase("many", Map.of("test.tables", "100"));
    run(
        "create external table many.parts (i int) partitioned by (p int)",
        "alter table many.parts add partition (p=1) location '@/i/part'",
        "create external table many.simple (i int) location '@/i/simple'",
        "create external table many.ice (i int)",
        "create external table many.av (i int) stored as avro");
    for (String name : List.of("ice", "av")) {
      Table table = site.catalog().loadTable(new TableName("many", name));
      table.putToParameters("write.data.path", directory + "/i/data");
      table.putToParameters(
          name.equals("ice") ? "metadata_location" : "avro.schema.url", directory + "/i/s.avsc");
      site.metastore.alter_table("many", name, table);
    }
    scan();
    assertThat(ownersIn("i")).containsExactly("av[]", "ice[]", "parts[1]", "simple[]");
    site.metastore.drop_database("many", false, true);
  }

  @Test
  void orphanDeletionSparesThePartitionOfAnotherTable() throws IOException {
    run(
        "create table ice (i int) stored by iceberg location '@/ice'",
        "create external table f (i int) partitioned by (p int)",
        "alter table f add partition (p=1) location '@/ice/part'");
    Path rows = oldFile("ice/part/rows");
    Path orphan = oldFile("ice/data/orphan");
    run("alter table ice execute delete orphan-files");
    assertThat(rows).exists();
    assertThat(orphan).doesNotExist();
  }

  @Test
  void theLocationOfAnOutsidePartitionNeedsRightsOnItsTable() {
    run(
        "create external table g (s string) partitioned by (p int)",
        "alter table g add partition (p=1) location '@/archive'");
    String url = "file:" + directory + "/archive";
    TestAccessControl policies =
        new TestAccessControl()
            .allow("bob", AccessAction.READ, url)
            .allow("bob", AccessAction.WRITE, url)
            .allow("bob", AccessAction.CREATE, "owners/peek")
            .allow("bob", AccessAction.UPDATE, "owners/g")
            .allow("bob", "owners/g")
            .mask("bob", "owners.g", "s", "'x'");
    String sql = "create external table owners.peek (s string) location '" + url + "'";
    assertThat(site.server.client("bob", policies).ask(sql).error())
        .contains("Permission denied")
        .doesNotContain("owners/g");
    run("alter table g drop partition (p=1)");
    assertThat(site.server.client("bob", policies).ask(sql).error()).isEmpty();
  }

  @Test
  void filesStayIfTheirOwnersAreUnknown() throws IOException {
    Path file = oldFile("h/rows");
    HdfsAccess hdfs = new HdfsAccess(site.server.storage().hdfs().configuration());
    assertThat(hdfs.userFiles().isExclusive(paths("h"), owner -> false)).isFalse();
    assertThat(hdfs.userFiles().remove(paths("h"), owner -> false, any -> true, true).warnings())
        .singleElement()
        .asString()
        .contains("were kept", "does not know the owners");
    assertThat(file).exists();
  }
}
