package io.nyala.storage.iceberg;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.PartitionTransform;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.DataType;
import io.nyala.storage.CoordinatorStorage;
import io.nyala.storage.format.testing.StorageFixture;
import io.nyala.storage.iceberg.table.IcebergFormat;
import io.nyala.storage.metastore.InMemoryMetastore;
import io.nyala.storage.metastore.model.NewTable;
import io.nyala.storage.metastore.model.StorageFormats;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.apache.thrift.transport.TTransportException;

/** A coordinator's storage over a local directory and a metastore in memory. */
public final class CatalogLab implements AutoCloseable {
  public static final TableName TABLE = new TableName("default", "t");

  public final InMemoryMetastore metastore;
  public final CoordinatorStorage storage;
  private final Path warehouse;

  public CatalogLab(Path directory) throws TTransportException {
    warehouse = directory.resolve("warehouse");
    metastore = new InMemoryMetastore("file:" + warehouse);
    Configuration hadoop = StorageFixture.hadoop();
    hadoop.set("hive.metastore.uris", metastore.uri());
    storage =
        new CoordinatorStorage(
            hadoop,
            StorageFixture.config(
                "nyala.storage.commit.directory",
                directory.resolve("commits").toString(),
                "nyala.storage.iceberg.shared.directories",
                directory.resolve("shared").toString(),
                "nyala.metastore.retry.duration",
                "0",
                "nyala.catalog.events.poll.interval",
                "0"),
            "one",
            "nyala",
            FaultPoints.NONE);
  }

  public static IcebergCaller caller() {
    return new IcebergCaller("", "query_1", new CancellationToken());
  }

  /** Begins to create the table t with the columns id and name. */
  public Transaction beginCreation(Map<String, String> parameters, PartitionTransform... spec) {
    NewTable table =
        new NewTable(
            TABLE,
            false,
            "ann",
            Optional.empty(),
            StorageFormats.text(Map.of()),
            List.of(new Column("id", DataType.INT, ""), new Column("name", DataType.STRING, "")),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            parameters);
    return storage
        .commits()
        .formats()
        .get(IcebergFormat.class)
        .catalog()
        .beginCreation(caller(), table, List.of(spec));
  }

  public Table create(Map<String, String> parameters) {
    beginCreation(parameters).commitTransaction();
    return load();
  }

  public Table load() {
    return storage.commits().formats().get(IcebergFormat.class).catalog().load("", TABLE);
  }

  /** Returns the parameters of t as this coordinator's cache has them. */
  public Map<String, String> parameters() {
    return storage.catalog().metastore().table(TABLE).orElseThrow().parameters();
  }

  /** Writes a file of one byte, and describes it as a data file with ten rows. */
  public static DataFile dataFile(Table table, String name) {
    String location = table.locationProvider().newDataLocation(name + ".parquet");
    try (OutputStream out = table.io().newOutputFile(location).create()) {
      out.write(1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return describe(table, location);
  }

  public static DataFile describe(Table table, String location) {
    return DataFiles.builder(table.spec())
        .withPath(location)
        .withFileSizeInBytes(1)
        .withRecordCount(10)
        .build();
  }

  /** Returns the paths of the files below t's directory that end with a suffix. */
  public List<String> files(String suffix) throws IOException {
    Path table = warehouse.resolve("t");
    try (Stream<Path> all = Files.walk(table)) {
      return all.filter(Files::isRegularFile)
          .map(file -> table.relativize(file).toString())
          .filter(file -> file.endsWith(suffix))
          .sorted()
          .toList();
    }
  }

  @Override
  public void close() {
    storage.close();
    metastore.close();
  }
}
