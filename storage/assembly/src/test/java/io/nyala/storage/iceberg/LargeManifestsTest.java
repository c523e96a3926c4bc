package io.nyala.storage.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.PartitionTransform;
import io.nyala.spi.catalog.TableVersion;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Call;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.storage.format.testing.StorageFixture;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.ManifestWriter;
import org.apache.iceberg.Metrics;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Conversions;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plans scans of tables with many or oversized manifests. The data files do not exist. */
final class LargeManifestsTest {
  private static final int FILES_PER_MANIFEST = 1_000;
  private static final AtomicInteger OPENED_MANIFESTS = new AtomicInteger();

  @TempDir private Path directory;
  private CatalogLab catalog;
  private Table table;

  /** Counts how often manifests are opened. */
  public static final class CountingFiles extends RawLocalFileSystem {
    @Override
    public FSDataInputStream open(org.apache.hadoop.fs.Path path, int bufferSize)
        throws IOException {
      if (path.getName().startsWith("manifest-")) {
        OPENED_MANIFESTS.incrementAndGet();
      }
      return super.open(path, bufferSize);
    }
  }

  @BeforeEach
  void createTable() throws Exception {
    catalog = new CatalogLab(directory);
    catalog.beginCreation(Map.of(), PartitionTransform.identity("name")).commitTransaction();
    table = catalog.load();
    OPENED_MANIFESTS.set(0);
  }

  @AfterEach
  void close() {
    catalog.close();
  }

  /**
   * Commits manifests with ten partitions each. File n has the id n, and is in partition n / 100.
   */
  private void addManifests(int count) throws IOException {
    AppendFiles append = table.newFastAppend();
    for (int number = 0; number < count; number++) {
      ManifestWriter<DataFile> writer =
          ManifestFiles.write(
              2,
              table.spec(),
              table.io().newOutputFile(table.location() + "/metadata/manifest-" + number + ".avro"),
              null);
      try (writer) {
        for (int i = 0; i < FILES_PER_MANIFEST; i++) {
          writer.add(dataFile(number * FILES_PER_MANIFEST + i));
        }
      }
      append.appendManifest(writer.toManifestFile());
    }
    append.commit();
  }

  private DataFile dataFile(int id) {
    var bounds = Map.of(1, Conversions.toByteBuffer(Types.IntegerType.get(), id));
    return DataFiles.builder(table.spec())
        .withPath(table.location() + "/data/" + id + ".parquet")
        .withPartitionValues(List.of("p" + (1_000 + id / 100)))
        .withFileSizeInBytes(1)
        .withMetrics(new Metrics(1L, null, Map.of(1, 1L), Map.of(1, 0L), null, bounds, bounds))
        .build();
  }

  /** Plans a scan with empty caches, and returns its number of files. */
  private int plan(Expression... conditions) {
    Configuration hadoop = StorageFixture.hadoop();
    hadoop.set("fs.file.impl", CountingFiles.class.getName());
    hadoop.setBoolean("fs.file.impl.disable.cache", true);
    IcebergLab lab = new IcebergLab(hadoop);
    OPENED_MANIFESTS.set(0);
    long start = System.nanoTime();
    IcebergSnapshot snapshot =
        lab.open(
            IcebergLab.table(
                table.location(),
                catalog.parameters().get(IcebergTables.METADATA_LOCATION_PARAMETER),
                Map.of()),
            TableVersion.CURRENT);
    int files = lab.planTasks(snapshot, IcebergLab.scan(snapshot, List.of(conditions))).size();
    if (Boolean.getBoolean("nyala.iceberg.times")) {
      System.out.printf(
          "%d files from %d manifests in %d ms%n",
          files, OPENED_MANIFESTS.get(), (System.nanoTime() - start) / 1_000_000);
    }
    return files;
  }

  private static Expression compare(int column, String operator, DataType type, Object value) {
    return new Call(
        operator,
        DataType.BOOLEAN,
        List.of(new ColumnReference(column, type), new Literal(type, value)));
  }

  @Test
  @Tag("ci")
  void aSelectiveScanOfManyFilesOpensOnlyTheManifestsOfItsPartitions() throws IOException {
    addManifests(100);

    assertThat(plan()).isEqualTo(100_000);
    assertThat(OPENED_MANIFESTS).hasValue(100);
    assertThat(plan(compare(0, "=", DataType.INT, 54_321L)))
        .as("files are excluded by bounds")
        .isEqualTo(1);
    assertThat(OPENED_MANIFESTS).hasValue(100);
    assertThat(plan(compare(1, ">=", DataType.STRING, "p1975"))).isEqualTo(2_500);
    assertThat(OPENED_MANIFESTS).hasValue(3);
    assertThat(plan(compare(1, "=", DataType.STRING, "p1543"))).isEqualTo(100);
    assertThat(OPENED_MANIFESTS).hasValue(1);
  }

  private static void setLength(String location, long bytes) throws IOException {
    try (RandomAccessFile file =
        new RandomAccessFile(new org.apache.hadoop.fs.Path(location).toUri().getPath(), "rw")) {
      file.setLength(bytes);
    }
    Path path = Path.of(new org.apache.hadoop.fs.Path(location).toUri().getPath());
    Files.delete(path.resolveSibling("." + path.getFileName() + ".crc"));
  }

  @Test
  void anOversizedManifestListIsRefused() throws IOException {
    addManifests(1);
    setLength(table.currentSnapshot().manifestListLocation(), MetadataFiles.MAX_FILE_BYTES + 1);

    assertThatThrownBy(this::plan).hasMessageContaining("manifest list of more than 128 MB");
  }

  @Test
  void anOversizedManifestIsRefusedEvenIfItsLengthIsUnderstated() throws IOException {
    addManifests(1);
    ManifestFile manifest = table.currentSnapshot().dataManifests(table.io()).get(0);
    setLength(manifest.path(), MetadataFiles.MAX_FILE_BYTES + 1);

    assertThatThrownBy(
            () ->
                table
                    .io()
                    .newInputFile(manifest.path(), MetadataFiles.MAX_FILE_BYTES + 1)
                    .newStream())
        .hasMessageContaining("more than 128 MB");
    try (var understated = table.io().newInputFile(manifest).newStream()) {
      understated.seek(MetadataFiles.MAX_FILE_BYTES + 1);
      assertThatThrownBy(() -> understated.read(new byte[1]))
          .hasMessageContaining("more than 128 MB");
    }
  }
}
