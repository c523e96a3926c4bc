package io.nyala.it.filesystem;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.it.TestClient;
import io.nyala.it.TestSandbox;
import io.nyala.sandbox.control.data.SampleData;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs every kind of write in other file systems. The property {@code nyala.test.directories} names
 * one directory in each of them; {@code integration-tests/stores/prove} sets everything up.
 */
@EnabledIfSystemProperty(
    named = "nyala.test.directories",
    matches = ".+",
    disabledReason = "needs storage servers; see docs/design/testing.md")
@ExtendWith(TestSandbox.class)
class FileSystemsTest {
  private final String database = "fs_" + UUID.randomUUID().toString().substring(0, 8);
  private TestClient admin;

  @BeforeAll
  static void loadPolicies() throws IOException, InterruptedException {
    new SampleData(TestSandbox.get()).loadPolicies((step, duration) -> {});
  }

  static List<String> directories() {
    return List.of(System.getProperty("nyala.test.directories").split(",", -1));
  }

  /** Creates a database below a directory and returns the location of its external tables. */
  private String createDatabase(String directory) throws SQLException {
    String location = directory + "/" + database;
    admin = TestClient.of("admin");
    run(
        "create database %s location '%s/external' managedlocation '%s/managed'"
            .formatted(database, location, location),
        "use " + database);
    return location + "/external";
  }

  @AfterEach
  void dropDatabase() throws SQLException {
    if (admin != null) {
      run("drop database if exists " + database + " cascade");
      admin.close();
    }
  }

  private void run(String... statements) throws SQLException {
    for (String sql : statements) {
      admin.execute(sql);
    }
  }

  private void expect(String table, String... rows) throws SQLException {
    assertThat(admin.rows("select * from " + table)).containsExactlyInAnyOrder(rows);
  }

  @ParameterizedTest
  @MethodSource("directories")
  void plainTables(String directory) throws SQLException {
    String location = createDatabase(directory);
    run(
        "create table t (a int) partitioned by (p string) stored as textfile",
        "insert into t values (1, 'x'), (2, 'y/z 1'), (3, 'x')",
        "insert overwrite table t partition (p = 'x') values (4)");
    expect("t", "4|x", "2|y/z 1");
    assertThat(admin.rows("select input__file__name from t"))
        .allMatch(file -> file.startsWith(directory));
    run(
        "insert overwrite directory '" + location + "/landing' select 5",
        "load data inpath '" + location + "/landing' into table t partition (p = 'loaded')",
        "alter table t partition (p = 'x') rename to partition (p = 'w')",
        "alter table t rename to u");
    expect("u", "4|w", "2|y/z 1", "5|loaded");
    run(
        "create table c stored as parquet as select * from u",
        "truncate table u partition (p = 'w')",
        "alter table u drop partition (p = 'loaded')");
    expect("u", "2|y/z 1");
    expect("c", "4|w", "2|y/z 1", "5|loaded");
    run("drop table c", "create table c (a int, p string) stored as textfile");
    expect("c");
  }

  @ParameterizedTest
  @MethodSource("directories")
  void partitionsInAnotherFileSystemThanTheirTable(String directory) throws SQLException {
    createDatabase(directory);
    List<String> all = directories();
    String next = all.get((all.indexOf(directory) + 1) % all.size());
    run(
        "create table t (a int) partitioned by (p int) stored as orc",
        "alter table t add partition (p = 1) location '/tmp/%s' partition (p = 2) location '%s/%s_p'"
            .formatted(database, next, database),
        "insert into t values (1, 1), (2, 2), (3, 3)",
        "insert overwrite table t select a + 10, p from t");
    expect("t", "11|1", "12|2", "13|3");
  }

  @ParameterizedTest
  @MethodSource("directories")
  void transactionalTables(String directory) throws SQLException {
    createDatabase(directory);
    run(
        "create transactional table t (a int, b string) partitioned by (p int) stored as orc tblproperties ('no_auto_compaction'='true')",
        "insert into t values (1, 'a', 1), (2, 'b', 1), (3, 'c', 2)",
        "update t set b = 'x' where a = 2",
        "delete from t where a = 1");
    expect("t", "2|x|1", "3|c|2");
    run(
        "alter table t partition (p = 1) compact 'major' and wait",
        "insert overwrite table t partition (p = 2) values (4, 'd')");
    expect("t", "2|x|1", "4|d|2");
    assertThat(admin.text("select input__file__name from t where p = 1"))
        .startsWith(directory)
        .contains("/base_0000003_v");
    run("truncate table t");
    expect("t");
  }

  @ParameterizedTest
  @MethodSource("directories")
  void icebergTables(String directory) throws SQLException {
    createDatabase(directory);
    run(
        "create table t (a int, b string) partitioned by spec (b) stored by iceberg",
        "insert into t values (1, 'a'), (2, 'a'), (3, 'b')",
        "delete from t where a = 1",
        "update t set a = 4 where a = 3");
    expect("t", "2|a", "4|b");
    assertThat(admin.rows("select file_path from " + database + ".t.files"))
        .isNotEmpty()
        .allMatch(file -> file.startsWith(directory));
  }

  @ParameterizedTest
  @MethodSource("directories")
  void usersNeedAPolicyAndOperatorsMustPermitTheFileSystem(String directory) throws SQLException {
    String location = createDatabase(directory);
    try (TestClient alice = TestClient.of("alice")) {
      String export = "insert overwrite directory '" + location + "/%s' select 1";
      String privilege = "all on uri '" + location + "/open'";
      run("grant " + privilege + " to user alice");
      if (directory.startsWith("viewfs:")) { // the directory's name in HDFS has no policy
        assertThat(alice.failure(export.formatted("open")).getMessage()).contains("[hdfs://");
      } else {
        alice.execute(export.formatted("open"));
      }
      run("revoke " + privilege + " from user alice");
      assertThat(alice.failure(export.formatted("closed")).getMessage())
          .contains("Permission denied");
    }
    assertThat(
            admin
                .failure("create external table t (a int) location 's3a://not-permitted/t'")
                .getMessage())
        .contains("nyala.storage.filesystems");
  }
}
