package io.nyala.storage.metastore.edit;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.hadoop;
import static io.nyala.storage.metastore.model.NewTables.orcTable;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.DataType;
import io.nyala.storage.hdfs.DirectoryOwner;
import io.nyala.storage.metastore.model.Constraint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Temporary tables never reach the metastore: there is none here. */
class TemporaryMetastoreTest {
  @TempDir Path directory;
  private TemporaryCatalog storage;

  @BeforeEach
  void start() {
    storage = coordinator("one");
  }

  private TemporaryCatalog coordinator(String name) {
    return TemporaryCatalog.start(hadoop(), name, directory.toString(), "/tmp");
  }

  @AfterEach
  void stop() {
    storage.close();
  }

  private TableSnapshot create() {
    TableName name = storage.temporaryMetastore().newInternalName("t");
    storage
        .catalogEditor()
        .createTable(
            orcTable(name, "ann", Optional.empty(), columns("a", DataType.INT), columns()), false);
    return storage.catalog().table(name).orElseThrow();
  }

  private static Path place(TableSnapshot table) {
    return Path.of(java.net.URI.create(table.location()).getPath());
  }

  @Test
  void onlyTheServiceCanLookIntoItsDirectory() throws IOException {
    Path place = place(create());
    for (Path path = place; !path.equals(directory); path = path.getParent()) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
          .isEqualTo("rwx------");
    }
  }

  @Test
  void droppingTakesTheData() throws IOException {
    TableSnapshot table = create();
    Files.writeString(place(table).resolve("000000_0"), "row");
    storage.catalogEditor().dropTable(table.name(), true);
    assertThat(place(table)).doesNotExist();
    assertThat(storage.catalog().table(table.name())).isEmpty();
    assertThatThrownBy(
            () -> storage.tableEditor().setLocation(table.name(), "ann", table.location()))
        .hasMessageContaining("Table not found");
  }

  @Test
  void aCancelledStatementLeavesATableWhole() {
    TableSnapshot table = create();
    CancellationToken cancellation = new CancellationToken();
    assertThatThrownBy(
            () ->
                cancellation.runExternalChange(
                    () -> {
                      cancellation.cancel(new NyalaException(ErrorCode.CANCELED, "enough"));
                      storage.catalogEditor().dropTable(table.name(), true);
                    }))
        .hasMessage("enough");
    assertThat(place(table)).exists();
    assertThat(storage.catalog().table(table.name())).isPresent();
  }

  @Test
  void whatDeadCoordinatorsLeftIsRemoved() throws IOException {
    Path ofFormerLife = place(create());
    TemporaryCatalog restarted = coordinator("one");
    restarted.temporaryMetastore().removeUnusedDirectories();
    assertThat(ofFormerLife).doesNotExist();
    restarted.close();

    TableSnapshot alive = create();
    TemporaryCatalog other = coordinator("two");
    other.temporaryMetastore().removeUnusedDirectories();
    assertThat(place(alive)).as("of a coordinator that lives").exists();
    storage.temporaryMetastore().removeUnusedDirectories();
    assertThat(place(alive)).exists();

    Path coordinator = place(alive).getParent();
    FileTime longAgo = FileTime.from(Instant.now().minusSeconds(7_200));
    Files.setLastModifiedTime(coordinator.resolve("_alive"), longAgo);
    other.temporaryMetastore().removeUnusedDirectories();
    assertThat(coordinator).doesNotExist();
    other.close();
  }

  @Test
  void generatedConstraintNamesAreUniqueAfterADrop() {
    TableName table = create().name();
    Constraint unnamed =
        new Constraint(
            Constraint.Kind.UNIQUE,
            "",
            List.of("a"),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            false,
            false);
    storage.temporaryMetastore().addConstraint(table, unnamed);
    storage.temporaryMetastore().addConstraint(table, unnamed);
    storage.temporaryMetastore().dropConstraint(table, "UNIQUE_0");
    storage.temporaryMetastore().addConstraint(table, unnamed);
    assertThat(storage.temporaryMetastore().constraints(table))
        .extracting(Constraint::name)
        .containsExactly("UNIQUE_1", "UNIQUE_2");
  }

  @Test
  void otherCoordinatorsKnowAChosenLocationWhileItIsRenewed() throws Exception {
    TableName name = storage.temporaryMetastore().newInternalName("t");
    Optional<String> location = Optional.of("file:" + directory.resolve("chosen"));
    storage
        .catalogEditor()
        .createTable(orcTable(name, "ann", location, columns("a", DataType.INT), columns()), false);
    try (TemporaryCatalog other = coordinator("two")) {
      ageChosenLocations();
      storage.temporaryMetastore().removeUnusedDirectories();
      other.temporaryMetastore().removeUnusedDirectories();
      assertThat(other.temporaryMetastore().ownersByWritten().get(false))
          .map(DirectoryOwner::location)
          .containsExactly(location.get());

      ageChosenLocations();
      other.temporaryMetastore().removeUnusedDirectories();
      assertThat(other.temporaryMetastore().ownersByWritten().get(false)).isEmpty();

      storage.temporaryMetastore().removeUnusedDirectories();
      assertThat(other.temporaryMetastore().ownersByWritten().get(false)).hasSize(1);
    }
  }

  private void ageChosenLocations() throws Exception {
    try (var files = Files.newDirectoryStream(directory.resolve("temporary-locations"))) {
      for (Path file : files) {
        Files.setLastModifiedTime(file, FileTime.fromMillis(0));
      }
    }
  }
}
