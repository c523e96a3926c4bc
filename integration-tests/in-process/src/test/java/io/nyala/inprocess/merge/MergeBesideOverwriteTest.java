package io.nyala.inprocess.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.linesOf;

import io.nyala.inprocess.iceberg.IcebergServer;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An engine without locks changes a partition at each step of a merge, also of a crashed one. */
final class MergeBesideOverwriteTest {
  @RegisterExtension static final IcebergServer SQL = new IcebergServer(LocalServer::withLocks);

  private static int tableCount;

  private enum ForeignChange {
    REPLACE_TABLE_DIRECTORY,
    REPLACE_DIRECTORY,
    REPLACE_FILES,
    DELETE_DIRECTORY,
    DROP_PARTITION
  }

  static Stream<Arguments> cases() {
    return Stream.of(
            "before-decision",
            "after-decision",
            "before-moves",
            "move",
            "before-metastore",
            "before-applied",
            "before-deletes",
            "before-finished")
        .flatMap(
            point ->
                Stream.of(ForeignChange.values())
                    .flatMap(
                        change ->
                            Stream.of(false, true)
                                .map(crashes -> Arguments.of(point, change, crashes))));
  }

  @ParameterizedTest
  @MethodSource("cases")
  @Tag("ci")
  void oldRowsNeverComeBack(String point, ForeignChange change, boolean crashes) {
    String table = "t" + tableCount++;
    SQL.run("create table " + table + " (id int) partitioned by (p int)");
    Path root = SQL.server().location(table);
    Map.of("p=1/a", 1, "p=1/b", 2, "p=2/a", 3, "p=2/b", 4)
        .forEach((name, id) -> write(root.resolve(name), id));
    SQL.run("alter table " + table + " add partition (p=1) partition (p=2)");
    SQL.server()
        .atFaultPoint(
            "storage.commit." + point,
            () -> {
              if (crashes) {
                throw new NyalaException(ErrorCode.STORAGE_ERROR, "injected failure");
              }
              apply(change, table, root);
            });
    String error = SQL.error("alter table " + table + " concatenate");
    if (crashes) {
      assertThat(error).contains("injected");
      apply(change, table, root);
      SQL.server().recover();
    } else {
      assertThat(error).doesNotContain("OUTCOME_UNKNOWN");
    }
    if (change == ForeignChange.DROP_PARTITION) {
      assertThat(SQL.rows("show partitions " + table)).isEqualTo("[[p=2]]");
    } else if (change == ForeignChange.DELETE_DIRECTORY) {
      // Unlike HDFS, the local file system creates the missing directory of a rename.
      assertThat(root.resolve("p=1"))
          .matches(path -> !Files.exists(path) || (point.equals("move") && lines(path).isEmpty()));
    } else {
      assertThat(lines(root.resolve("p=1"))).containsExactly("99");
    }
    if (change != ForeignChange.REPLACE_TABLE_DIRECTORY) {
      assertThat(lines(root.resolve("p=2"))).containsExactlyInAnyOrder("3", "4");
    }
    assertThat(SQL.rows("show commits")).doesNotContain("default." + table + ",");
  }

  private static void apply(ForeignChange change, String table, Path root) {
    Path partition = root.resolve("p=1");
    switch (change) {
      case REPLACE_TABLE_DIRECTORY -> removeAtOnce(root);
      case REPLACE_DIRECTORY, DELETE_DIRECTORY -> removeAtOnce(partition);
      case REPLACE_FILES ->
          visibleFiles(partition).forEach(file -> FileUtil.fullyDelete(file.toFile()));
      case DROP_PARTITION ->
          SQL.server()
              .storage()
              .editors()
              .catalogEditor()
              .dropPartitionsKeepingFiles(new TableName("default", table), List.of("p=1"));
    }
    if (change.name().startsWith("REPLACE")) {
      write(partition.resolve("a"), 99);
    }
  }

  private static void removeAtOnce(Path directory) {
    assertThat(
            directory.toFile().renameTo(SQL.directory().resolve("removed" + tableCount).toFile()))
        .isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ".hive-staging_hive_1",
        "p=1/.hive-staging_hive_1",
        "p=1/q=1/.hive-staging_hive_1",
        "_impala_insert_staging/1"
      })
  void overwriteThatListsBeforeTheCommitAndDeletesAfterItWins(String staging) throws IOException {
    String table = "t" + tableCount++;
    SQL.run("create table " + table + " (id int) partitioned by (p int, q int)");
    Path root = SQL.server().location(table);
    Path partition = root.resolve("p=1/q=1");
    List<Path> listed = List.of(partition.resolve("a"), partition.resolve("b"));
    listed.forEach(file -> write(file, 1));
    SQL.run("alter table " + table + " add partition (p=1, q=1)");
    Path staged = root.resolve(staging + "/new");
    SQL.server().atFaultPoint("storage.commit.move", () -> write(staged, 99));
    assertThat(SQL.error("alter table " + table + " concatenate"))
        .contains("another engine writes")
        .doesNotContain("OUTCOME_UNKNOWN");
    listed.forEach(file -> FileUtil.fullyDelete(file.toFile()));
    Files.move(staged, partition.resolve("new"));
    assertThat(lines(partition)).containsExactly("99");
  }

  @Test
  void directoriesThatEndedWritesHaveLeftDoNotPreventAMerge() throws IOException {
    SQL.run("create table littered (id int)");
    Path root = SQL.server().location("littered");
    Stream.of("a", "b").forEach(name -> write(root.resolve(name), 1));
    Files.createDirectory(root.resolve("_impala_insert_staging"));
    Files.setLastModifiedTime(
        Files.createDirectory(root.resolve(".hive-staging_hive_1")), FileTime.fromMillis(1_000));
    SQL.run("alter table littered concatenate");
    assertThat(visibleFiles(root)).hasSize(1);
  }

  @Test
  void filesOfANestedTableStay() {
    SQL.run("create table parent (id int)");
    Path root = SQL.server().location("parent");
    Stream.of("a", "b", "child/a", "child/b").forEach(name -> write(root.resolve(name), 1));
    SQL.run("create table child (id int) location '" + root.resolve("child") + "'");
    SQL.run("alter table parent concatenate");
    assertThat(visibleFiles(root))
        .hasSize(3)
        .contains(root.resolve("child/a"), root.resolve("child/b"));
  }

  private static void write(Path file, int id) {
    try {
      Files.createDirectories(file.getParent());
      Files.writeString(file, id + "\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<Path> visibleFiles(Path directory) {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile)
          .filter(file -> !file.getFileName().toString().matches("[._].*"))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> lines(Path directory) {
    return visibleFiles(directory).stream().flatMap(file -> linesOf(file).stream()).toList();
  }
}
