package io.nyala.storage.iceberg;

import static io.nyala.storage.iceberg.CatalogLab.TABLE;
import static io.nyala.storage.iceberg.CatalogLab.dataFile;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableVersion;
import io.nyala.spi.type.DataType;
import io.nyala.storage.iceberg.table.IcebergFormat;
import io.nyala.storage.metastore.model.NewTable;
import io.nyala.storage.metastore.model.StorageFormats;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.Table;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Expires snapshots and deletes orphans, and checks which files remain. */
final class FileCleanupTest {
  private static final Instant FUTURE = Instant.parse("2999-01-01T00:00:00Z");

  @TempDir Path directory;
  private CatalogLab lab;
  private IcebergEdit edit;

  @BeforeEach
  void start() throws Exception {
    lab = new CatalogLab(directory);
    edit =
        new IcebergEdit(
            lab.storage.commits().formats().get(IcebergFormat.class).catalog(),
            CatalogLab.caller(),
            TABLE);
  }

  @AfterEach
  void stop() {
    lab.close();
  }

  private String write(String relativePath) throws IOException {
    Path file = directory.resolve(relativePath);
    Files.createDirectories(file.getParent());
    return "file:" + Files.writeString(file, "x");
  }

  private void createPlainTable(String relativePath) {
    boolean unused =
        lab.storage
            .editors()
            .catalogEditor()
            .createTable(
                new NewTable(
                    new TableName("default", "plain"),
                    true,
                    "bob",
                    Optional.of("file:" + directory.resolve(relativePath)),
                    StorageFormats.text(Map.of()),
                    List.of(new Column("a", DataType.INT, "")),
                    List.of(),
                    Optional.empty(),
                    Optional.empty(),
                    Map.of()),
                false);
  }

  @Test
  void expiryDeletesOnlyUnusedFilesOfTheTableItself() throws IOException {
    Table table = lab.create(Map.of());
    table.newAppend().appendFile(dataFile(table, "tagged")).commit();
    edit.snapshotEdits().createTag("g", TableVersion.CURRENT, Optional.empty());
    createPlainTable("warehouse/t/nested");
    table
        .newAppend()
        .appendFile(dataFile(table, "unused"))
        .appendFile(CatalogLab.describe(table, write("shared/a.parquet")))
        .appendFile(CatalogLab.describe(table, write("warehouse/t2/a.parquet")))
        .appendFile(CatalogLab.describe(table, write("warehouse/t/nested/a.parquet")))
        .commit();
    edit.snapshotEdits().truncate(Map.of());
    edit.fileCleanup().expireOlderThan(FUTURE);
    assertThat(lab.load().snapshots()).hasSize(2);
    assertThat(lab.files(".parquet")).containsExactly("data/tagged.parquet", "nested/a.parquet");
    assertThat(directory.resolve("shared/a.parquet")).exists();
    assertThat(directory.resolve("warehouse/t2/a.parquet")).exists();
  }

  @Test
  void expiryByIdKeepsOtherOldSnapshots() {
    Table table = lab.create(Map.of("history.expire.max-snapshot-age-ms", "0"));
    table.newAppend().appendFile(dataFile(table, "a")).commit();
    table.newAppend().appendFile(dataFile(table, "b")).commit();
    long second = table.currentSnapshot().snapshotId();
    table.newAppend().appendFile(dataFile(table, "c")).commit();
    edit.fileCleanup().expireByIds(List.of(second));
    assertThat(lab.load().snapshots()).hasSize(2).noneMatch(one -> one.snapshotId() == second);
    List<Long> current = List.of(table.currentSnapshot().snapshotId());
    assertThatThrownBy(() -> edit.fileCleanup().expireByIds(current)).hasMessageContaining("main");
  }

  @Test
  void orphansAreOldVisibleFilesToWhichNothingRefers() throws IOException {
    Table table = lab.create(Map.of());
    table.newAppend().appendFile(dataFile(table, "old")).commit();
    table.newAppend().appendFile(dataFile(table, "branch")).toBranch("b").commit();
    edit.snapshotEdits().truncate(Map.of());
    List<String> metadata = lab.files(".avro");
    createPlainTable("warehouse/t/nested");
    for (String file : List.of("data/orphan", "nested/a", "_hidden/a")) {
      write("warehouse/t/" + file + ".parquet");
    }
    edit.fileCleanup().deleteOrphanFiles(Instant.parse("2000-01-01T00:00:00Z"));
    assertThat(lab.files(".parquet")).contains("data/orphan.parquet");
    edit.fileCleanup().deleteOrphanFiles(FUTURE);
    assertThat(lab.files(".parquet"))
        .containsExactly(
            "_hidden/a.parquet", "data/branch.parquet", "data/old.parquet", "nested/a.parquet");
    assertThat(lab.files(".avro")).isEqualTo(metadata);
    assertThat(lab.files(".json")).hasSize(4);
  }

  @Test
  void nothingIsDeletedWithoutGarbageCollectionOrInASharedLocation() {
    lab.create(Map.of("external.table.purge", "false"));
    assertThatThrownBy(() -> edit.fileCleanup().deleteOrphanFiles(FUTURE))
        .hasMessageContaining("gc.enabled");
    assertThatThrownBy(() -> edit.fileCleanup().expireSnapshotsByRetentionProperties())
        .hasMessageContaining("gc.enabled");
    edit.definitionEdits().changeProperties(Map.of("gc.enabled", "true"));
    createPlainTable("warehouse/t");
    assertThatThrownBy(() -> edit.fileCleanup().deleteOrphanFiles(FUTURE))
        .hasMessageContaining("same location");
  }

  @Test
  void rewrittenManifestsAreMerged() {
    Table table = lab.create(Map.of());
    table.newFastAppend().appendFile(dataFile(table, "a")).commit();
    table.newFastAppend().appendFile(dataFile(table, "b")).commit();
    edit.snapshotEdits().rewriteManifests();
    assertThat(lab.load().currentSnapshot().allManifests(table.io())).hasSize(1);
    assertThat(lab.parameters()).containsEntry("numRows", "20");
  }
}
