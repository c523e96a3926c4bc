package io.nyala.storage.commit;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.context;
import static io.nyala.storage.format.testing.StorageFixture.drain;
import static io.nyala.storage.format.testing.StorageFixture.scan;
import static io.nyala.storage.metastore.model.NewTables.orcTable;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.BatchSink;
import io.nyala.spi.source.BatchSource;
import io.nyala.spi.source.KindDetails;
import io.nyala.spi.source.SinkReport;
import io.nyala.spi.source.Split;
import io.nyala.spi.source.StatisticsSpec;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.CoordinatorStorage;
import io.nyala.storage.acid.TransactionalFileFinder;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.format.testing.Rows;
import io.nyala.storage.format.testing.StorageFixture;
import io.nyala.storage.hdfs.testing.TestMemory;
import io.nyala.storage.metastore.InMemoryMetastore;
import io.nyala.storage.metastore.edit.CatalogEditor;
import io.nyala.storage.sink.HdfsBatchSinkFactory;
import io.nyala.storage.snapshot.HiveScans;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.EtagSource;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.util.functional.RemoteIterators;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writes to a real S3 server: files appear by the completion of uploads, also after a crash. */
@Tag("slow")
class S3WriteTest {
  private static final TableName TABLE = new TableName("default", "t");
  private static final List<Column> STORED = columns("a", DataType.BIGINT);
  private static final AtomicInteger NAMES = new AtomicInteger();

  private static LocalS3 s3;

  @TempDir java.nio.file.Path directory;

  private final Path location = new Path("s3a://lake/table" + NAMES.incrementAndGet());
  private InMemoryMetastore metastore;
  private CoordinatorStorage storage;

  @BeforeAll
  static void startServer(@TempDir java.nio.file.Path data) throws Exception {
    s3 = new LocalS3(data);
  }

  @AfterAll
  static void stopServer() {
    if (s3 != null) {
      s3.close();
    }
  }

  @BeforeEach
  void createTable() throws Exception {
    metastore = new InMemoryMetastore(directory.resolve("warehouse").toUri().toString());
    storage = coordinator(FaultPoints.NONE);
    List<Column> keys = columns("k", DataType.STRING);
    storage
        .editors()
        .catalogEditor()
        .createTable(
            orcTable(TABLE, "nyala", Optional.of(location.toString()), STORED, keys), false);
  }

  @AfterEach
  void stop() {
    storage.close();
    metastore.close();
  }

  @Test
  void filesAppearAtTheCommitWithoutACopy() throws IOException {
    Random random = new Random(1);
    List<List<Object>> rows = new ArrayList<>();
    for (int i = 0; i < 1_200_000; i++) { // more than one part
      rows.add(List.of(random.nextLong(), "large"));
    }
    WriteTransaction write = begin(storage, false);
    SinkReport report = stage(write, rows);
    assertThat(objects())
        .singleElement()
        .satisfies(receipt -> assertThat(receipt.getLen()).isLessThan(1_000));
    TestWrites.commit(write, report, "");
    assertThat(objects())
        .singleElement()
        .satisfies(
            file -> {
              assertThat(file.getLen()).isGreaterThan(9_000_000);
              // The entity tag of a multipart upload ends with its number of parts. That of a copy
              // does not.
              assertThat(((EtagSource) file).getEtag()).matches("\"?\\w+-2\"?");
            });
    assertThat(values()).isEqualTo(rows.stream().map(row -> row.get(0)).toList());
  }

  @Test
  void aFileOfAnInsertOnlyTableIsNeverBesideItsDeltaDirectory() throws IOException {
    Map<String, String> insertOnly =
        Map.of("transactional", "true", "transactional_properties", "insert_only");
    WriteTransaction write = begin(storage, false);
    Path staged =
        new Path(stage(write, List.of(List.of(1L, "x")), insertOnly).files().get(0).stagingPath());
    Path target = new Path(location, "k=x/delta_0000001_0000001_0000/" + staged.getName());
    assertThat(storage.hdfs().pendingUploads(staged).orElseThrow().complete(staged)).isEmpty();
    storage.hdfs().createDirectory(target.getParent());
    assertThat(storage.hdfs().rename(staged, target)).isTrue();
    write.abort();
    assertThat(objects()).map(LocatedFileStatus::getPath).containsExactly(target);
  }

  @Test
  void anAbortedUploadCannotBeCompleted() throws IOException {
    WriteTransaction write = begin(storage, false);
    Path staged = new Path(stage(write, List.of(List.of(1L, "x"))).files().get(0).stagingPath());
    Path receipt = objects().get(0).getPath();
    byte[] content;
    try (var in = bucket().open(receipt)) {
      content = in.readAllBytes();
    }
    write.abort();
    assertThat(objects()).isEmpty();
    try (var out = bucket().create(receipt)) {
      out.write(content);
    }
    assertThat(storage.hdfs().rename(staged, new Path(location, "k=x/" + staged.getName())))
        .isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "storage.commit.before-decision, 1, 1 2",
    "storage.commit.after-decision, 1, 3 4",
    "storage.commit.move, 2, 3 4",
    "storage.commit.before-applied, 1, 3 4",
    "storage.commit.delete, 2, 3 4"
  })
  void recoveryLeavesAllRowsOrNone(String point, int time, String expected) throws IOException {
    insert(storage, false, List.of(List.of(1L, "x"), List.of(2L, "y")));
    AtomicInteger remaining = new AtomicInteger(time);
    FaultPoints fault =
        name -> {
          if (name.equals(point) && remaining.decrementAndGet() == 0) {
            throw new NyalaException(ErrorCode.STORAGE_ERROR, "injected at " + point);
          }
        };
    try (CoordinatorStorage failing = coordinator(fault)) {
      assertThatThrownBy(() -> insert(failing, true, List.of(List.of(3L, "x"), List.of(4L, "y"))))
          .hasMessageContaining("injected");
    }
    assertThat(values()).isEqualTo(point.endsWith("delete") ? List.of(3L, 4L) : List.of(1L, 2L));
    storage.recover();
    assertThat(values()).map(Object::toString).containsExactly(expected.split(" ", -1));
    assertThat(objects()).hasSize(2);
  }

  @Test
  void aWriteWhoseUploadsHaveExpiredIsUndone() throws IOException {
    insert(storage, false, List.of(List.of(1L, "x")));
    WriteTransaction write = begin(storage, true);
    SinkReport report = stage(write, List.of(List.of(2L, "x"), List.of(3L, "y")));
    storage.hdfs().abortUploads(new Path(report.files().get(0).stagingPath()).getParent());
    assertThatThrownBy(() -> TestWrites.commit(write, report, ""))
        .hasMessageContaining("No rows were written");
    assertThat(values()).containsExactly(1L);
    assertThat(objects()).hasSize(1);
  }

  @Test
  void partitionsMayBeInOtherDirectoriesAndFileSystems() throws IOException {
    TableSnapshot table = storage.catalog().openSnapshot().table(TABLE).orElseThrow();
    storage
        .editors()
        .catalogEditor()
        .addPartitions(
            table,
            List.of(
                new CatalogEditor.NewPartition(List.of("x"), Optional.of(location + "-elsewhere")),
                new CatalogEditor.NewPartition(
                    List.of("y"), Optional.of("file:" + directory.resolve("y")))),
            false);
    insert(storage, false, List.of(List.of(1L, "x"), List.of(2L, "y")));
    assertThat(values()).containsExactly(1L, 2L);
    assertThat(objects()).isEmpty();
  }

  @Test
  void anInterruptedDirectoryMoveIsMergedBack() throws IOException {
    for (String name : List.of("old/b", "old/c", "new/a", "new/b")) {
      try (var out = bucket().create(new Path(location, name))) {
        out.write(1);
      }
    }
    storage.hdfs().userFiles().mergeDirectory(new Path(location, "new"), new Path(location, "old"));
    assertThat(objects())
        .map(file -> file.getPath().toString())
        .containsExactly(location + "/old/a", location + "/old/b", location + "/old/c");
  }

  @Test
  void theResultsOfAnInterruptedCompactionAreIgnored() throws IOException {
    for (String name :
        List.of("base_0000002_v0000007", "base_0000003_v0000009", "_tmp.nyala-compaction-9/rows")) {
      bucket().create(new Path(location, name + "/bucket_00000")).close();
    }
    assertThat(
            new TransactionalFileFinder(storage.hdfs(), file -> 0)
                .listPartition(location)
                .toString())
        .contains("base_0000002_v0000007")
        .doesNotContain("base_0000003");
  }

  @Test
  void anEmptyStagingDirectoryDoesNotHideTheResultOfACompaction() throws IOException {
    bucket().create(new Path(location, "base_0000003_v0000009/bucket_00000")).close();
    bucket().mkdirs(new Path(location, "_tmp.nyala-compaction-9/rows"));
    assertThat(
            new TransactionalFileFinder(storage.hdfs(), file -> 0)
                .listPartition(location)
                .toString())
        .contains("base_0000003_v0000009");
  }

  @Test
  void aFailedLoadLeavesEachSourceFileOnce() throws IOException {
    Path source = new Path(location, "landing/file");
    try (var out = bucket().create(source)) {
      out.write(7);
    }
    TableSnapshot table = storage.catalog().openSnapshot().table(TABLE).orElseThrow();
    var target = TestWrites.target(table, "load", false, List.of(source.toString()));
    WriteTransaction write =
        storage
            .writeTransactions()
            .begin(List.of(target), Set.of(), "", new CancellationToken(), 1_000);
    write.stageLoadDataFiles();
    try (var out = bucket().create(source, false)) { // as if the rename had ended after its copy
      out.write(7);
    }
    write.abort();
    assertThat(objects()).map(LocatedFileStatus::getPath).containsExactly(source);
  }

  private StorageConfig settings() {
    return config(
        "nyala.storage.filesystems", "s3a://lake",
        "nyala.storage.commit.directory", directory.resolve("commits").toString(),
        "nyala.metastore.locks", "false",
        "nyala.metastore.retry.duration", "0",
        "nyala.catalog.freshness", "0",
        "nyala.catalog.listing.freshness", "0",
        "nyala.catalog.events.poll.interval", "0");
  }

  private CoordinatorStorage coordinator(FaultPoints faults) {
    Configuration hadoop = s3.configure(StorageFixture.hadoop());
    hadoop.set("hive.metastore.uris", metastore.uri());
    return new CoordinatorStorage(hadoop, settings(), "one", "nyala", faults);
  }

  private FileSystem bucket() {
    return storage.hdfs().fileSystem(location);
  }

  private List<LocatedFileStatus> objects() throws IOException {
    return bucket().exists(location)
        ? RemoteIterators.toList(bucket().listFiles(location, true))
        : List.of();
  }

  private static WriteTransaction begin(CoordinatorStorage coordinator, boolean overwrite) {
    TableSnapshot table = coordinator.catalog().openSnapshot().table(TABLE).orElseThrow();
    return TestWrites.begin(
        coordinator.writeTransactions(),
        table,
        "query_" + NAMES.incrementAndGet(),
        overwrite,
        new CancellationToken(),
        1_000);
  }

  private SinkReport stage(WriteTransaction write, List<List<Object>> rows) {
    return stage(write, rows, Map.of());
  }

  private SinkReport stage(
      WriteTransaction write, List<List<Object>> rows, Map<String, String> tableParameters) {
    TableSnapshot table = storage.catalog().openSnapshot().table(TABLE).orElseThrow();
    WriteSpec spec =
        new WriteSpec(
            TABLE,
            table.location(),
            write.stagingLocation(),
            table.storage(),
            table.columns(),
            "",
            table.partitionColumns(),
            table.buckets(),
            tableParameters,
            100,
            false,
            StatisticsSpec.NONE,
            Optional.empty(),
            KindDetails.PLAIN,
            Map.of());
    BatchSink sink =
        new HdfsBatchSinkFactory(storage.hdfs(), settings(), Runnable::run)
            .open(
                spec,
                "0",
                context("query_" + NAMES.get(), 64, new TestMemory(1 << 30), FaultPoints.NONE));
    List<DataType> types = table.allColumns().stream().map(Column::type).toList();
    for (int from = 0; from < rows.size(); from += 1_000) {
      sink.append(Rows.batch(types, rows.subList(from, Math.min(rows.size(), from + 1_000))))
          .join();
    }
    return sink.finish().join();
  }

  private void insert(CoordinatorStorage coordinator, boolean overwrite, List<List<Object>> rows) {
    WriteTransaction write = begin(coordinator, overwrite);
    TestWrites.commit(write, stage(write, rows), "");
  }

  private List<Object> values() {
    QuerySnapshot snapshot = storage.catalog().openSnapshot();
    TableSnapshot table = snapshot.table(TABLE).orElseThrow();
    var sources =
        new HdfsBatchSourceFactory(storage.hdfs().configuration(), settings(), Runnable::run);
    List<Object> values = new ArrayList<>();
    for (Split split : HiveScans.planSplits(snapshot, table, Optional.empty()).splits()) {
      try (BatchSource source =
          sources.open(scan(STORED, Map.of()), split, context(1024, new TestMemory(1 << 30)))) {
        for (VectorBatch batch : drain(source)) {
          Rows.of(List.of(DataType.BIGINT), batch).forEach(row -> values.add(row.get(0)));
        }
      }
    }
    return values;
  }
}
