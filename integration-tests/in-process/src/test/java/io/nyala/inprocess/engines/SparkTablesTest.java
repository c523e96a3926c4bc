package io.nyala.inprocess.engines;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.catalog.SparkProperties;
import io.nyala.spi.catalog.TableName;
import io.nyala.storage.metastore.edit.TableEditor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Spark's data source tables stay usable for Spark. */
final class SparkTablesTest {
  private static final String SCHEMA =
      "{\"type\":\"struct\",\"fields\":[{\"name\":\"Id\",\"type\":\"integer\",\"nullable\":true,\"metadata\":{}}]}";

  @TempDir private static Path directory;
  private static SharedMetastoreLab lab;

  @BeforeAll
  static void start() throws Exception {
    lab = new SharedMetastoreLab(directory);
  }

  @AfterAll
  static void stop() {
    lab.close();
  }

  private static void create(String name) {
    Path location = directory.resolve(name);
    lab.run(
        "create table " + name + " (id int) stored as parquet location '" + location + "'",
        "alter table " + name + " set serdeproperties ('path' = '" + location + "')");
    lab.server.alter(
        name, Map.of("spark.sql.sources.provider", "parquet", SparkProperties.SCHEMA, SCHEMA));
    lab.run("insert into " + name + " values (1)");
  }

  @Test
  void addedColumnsReachTheSchemaOfSpark() {
    create("wider");
    lab.run(
        "alter table wider add columns (tags array<bigint> comment '" + "c".repeat(4_000) + "')");
    assertThat(SparkProperties.schema(lab.table("wider").parameters()))
        .contains("\"Id\"", "\"name\":\"tags\"", "\"elementType\":\"long\"", "c".repeat(4_000));
    assertThat(lab.table("wider").parameters())
        .containsEntry(SparkProperties.SCHEMA + ".numParts", "2")
        .doesNotContainKey(SparkProperties.SCHEMA);
    assertThat(lab.rows("select * from wider")).isEqualTo("[[1, null]]");
    lab.assertRefused(
        "wider",
        "Spark",
        "alter table $ change id id bigint",
        "alter table $ change id other int",
        "alter table $ replace columns (id int)",
        "alter table $ set fileformat orc",
        "alter table $ clustered by (id) into 2 buckets",
        "alter table $ set serdeproperties ('PATH' = '/elsewhere')",
        "alter table $ unset serdeproperties ('path')",
        "alter table $ set tblproperties ('spark.sql.sources.schema.numBuckets' = '8')",
        "alter table $ unset tblproperties ('spark.sql.sources.schema.part.1')",
        "alter table $ set tblproperties ('transactional' = 'true')");
  }

  @Test
  void bucketsAreReadButNotWritten() {
    create("bucketed");
    lab.server.alter("bucketed", Map.of(SparkProperties.BUCKET_COUNT, "4"));
    lab.assertRefused(
        "bucketed",
        "Spark's buckets",
        "insert into $ values (2)",
        "insert overwrite table $ values (2)",
        "alter table $ concatenate",
        "load data inpath '" + directory + "/files' into table $");
    assertThat(lab.rows("select * from bucketed")).isEqualTo("[[1]]");
  }

  @Test
  void conversionToIcebergRemovesTheDefinitionOfSpark() {
    create("converted");
    lab.run("alter table converted convert to iceberg");
    assertThat(lab.table("converted").parameters().keySet())
        .noneMatch(key -> key.startsWith("spark."));
    assertThat(lab.table("converted").storage().serdeProperties()).doesNotContainKey("path");
  }

  @Test
  void copiesAreHiveTables() {
    create("original");
    lab.run(
        "create table alike like original",
        "export table original to '" + directory + "/export'",
        "import table imported from '" + directory + "/export'");
    for (String copy : List.of("alike", "imported")) {
      assertThat(lab.table(copy).storage().serdeProperties()).doesNotContainKey("path");
      assertThat(lab.table(copy).parameters().keySet()).noneMatch(key -> key.startsWith("spark."));
    }
    assertThat(lab.rows("select * from imported")).isEqualTo("[[1]]");
  }

  @Test
  void setLocationRepairsAPathThatHiveLeftBehind() {
    create("moved");
    TableEditor hive = lab.server.storage().editors().tableEditor();
    hive.alterStorage(
        lab.table("moved").name(),
        "",
        List.of(),
        storage -> storage.getSerdeInfo().putToParameters("path", "/former"));
    assertThat(lab.rows("select * from moved")).isEqualTo("[[1]]");
    lab.assertRefused("moved", "SET LOCATION", "insert into $ values (2)");
    hive.alterStorage(
        lab.table("moved").name(),
        "",
        List.of(),
        storage -> storage.setLocation("file:" + directory + "/empty"));
    lab.assertRefused("moved", "SET LOCATION", "select * from $");
    lab.run(
        "alter table moved set location '" + directory + "/moved'", "insert into moved values (2)");
    assertThat(lab.table("moved").storage().serdeProperties())
        .containsEntry("path", lab.table("moved").location());
  }

  @Test
  void renameWithANewDirectoryChangesThePath() {
    create("old_name");
    String location = "file:" + directory + "/new_name";
    lab.server
        .storage()
        .editors()
        .tableEditor()
        .renameWithoutMovingDirectory(
            lab.table("old_name").name(),
            new TableName("default", "new_name"),
            "",
            Optional.of(location));
    assertThat(lab.table("new_name").storage().serdeProperties()).containsEntry("path", location);
  }

  @Test
  void tablesWhoseRowsAreNotTheirFilesAreRefused() throws Exception {
    create("discovered");
    lab.server.alter("discovered", Map.of(SparkProperties.SCHEMA + ".partCol.0", "p"));
    lab.assertRefused("discovered", "MSCK REPAIR", "select * from $");
    create("defaulted");
    lab.server.alter(
        "defaulted",
        Map.of(SparkProperties.SCHEMA, SCHEMA.replace("{}", "{\"EXISTS_DEFAULT\":\"5\"}")));
    lab.assertRefused("defaulted", "default values", "select * from $");
    lab.run(
        "create table placeholder (col array<string>) stored as parquet tblproperties ('spark.sql.sources.provider' = 'parquet')");
    lab.assertRefused("placeholder", "does not describe", "select * from $");
    create("streamed");
    Files.createDirectory(directory.resolve("streamed/_spark_metadata"));
    lab.run("refresh streamed");
    lab.assertRefused("streamed", "stream of Spark", "select * from $", "insert into $ values (2)");
  }
}
