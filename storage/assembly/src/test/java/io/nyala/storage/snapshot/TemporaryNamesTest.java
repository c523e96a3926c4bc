package io.nyala.storage.snapshot;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.hadoop;
import static io.nyala.storage.metastore.model.NewTables.orcTable;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.type.DataType;
import io.nyala.storage.CoordinatorStorage;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TemporaryNamesTest {
  @TempDir Path directory;
  private CoordinatorStorage storage;

  @BeforeEach
  void start() {

    Configuration hadoop = hadoop();
    hadoop.set("hive.metastore.uris", "thrift://localhost:1");
    storage =
        new CoordinatorStorage(
            hadoop,
            config(
                "nyala.storage.commit.directory", directory.toString(),
                "nyala.metastore.locks", "false",
                "nyala.metastore.retry.duration", "0",
                "nyala.catalog.events.poll.interval", "0"),
            "one",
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
        .editors()
        .catalogEditor()
        .createTable(
            orcTable(name, "ann", Optional.empty(), columns("a", DataType.INT), columns()), false);
    return storage.catalog().openSnapshot().table(name).orElseThrow();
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
}
