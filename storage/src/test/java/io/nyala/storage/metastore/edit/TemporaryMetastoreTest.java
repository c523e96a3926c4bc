package io.nyala.storage.metastore.edit;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.hadoop;
import static io.nyala.storage.metastore.model.NewTables.orcTable;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.DataType;
import io.nyala.storage.CoordinatorStorage;
import io.nyala.storage.metastore.model.Constraint;
import io.nyala.storage.snapshot.TemporaryNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Temporary tables never reach the metastore: there is none here. */
class TemporaryMetastoreTest {
  @TempDir Path directory;
  private CoordinatorStorage storage;

  @BeforeEach
  void start() {
    storage = coordinator("one");
  }

  private CoordinatorStorage coordinator(String name) {
    Configuration hadoop = hadoop();
    hadoop.set("hive.metastore.uris", "thrift://localhost:1");
    return new CoordinatorStorage(
        hadoop,
        config(
            "nyala.storage.commit.directory", directory.toString(),
            "nyala.metastore.locks", "false",
            "nyala.metastore.retry.duration", "0",
            "nyala.catalog.events.poll.interval", "0"),
        name,
        "nyala",
        FaultPoints.NONE);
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
    return storage.catalog().openSnapshot().table(name).orElseThrow();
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
  void nobodyElseFindsATableByGuessingItsName() {
    TableName name = create().name();
    TemporaryNames ofOthers =
        new TemporaryNames() {
          @Override
          public TableName resolve(TableName written) {
            return written;
          }

          @Override
          public boolean belongsToSession(TableName kept) {
            return false;
          }
        };
    assertThat(storage.catalog().openSnapshot(ofOthers).table(name)).isEmpty();
  }

  @Test
  void droppingTakesTheData() throws IOException {
    TableSnapshot table = create();
    Files.writeString(place(table).resolve("000000_0"), "row");
    storage.catalogEditor().dropTable(table.name(), true);
    assertThat(place(table)).doesNotExist();
    assertThat(storage.catalog().openSnapshot().table(table.name())).isEmpty();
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
    assertThat(storage.catalog().openSnapshot().table(table.name())).isPresent();
  }

  @Test
  void whatDeadCoordinatorsLeftIsRemoved() throws IOException {
    Path ofFormerLife = place(create());
    CoordinatorStorage restarted = coordinator("one");
    restarted.temporaryMetastore().removeUnusedDirectories();
    assertThat(ofFormerLife).doesNotExist();
    restarted.close();

    TableSnapshot alive = create();
    CoordinatorStorage other = coordinator("two");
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
}
