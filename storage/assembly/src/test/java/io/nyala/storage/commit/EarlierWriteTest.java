package io.nyala.storage.commit;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.metastore.model.NewTables.orcTable;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.SinkReport;
import io.nyala.spi.source.WrittenFile;
import io.nyala.spi.type.DataType;
import io.nyala.storage.CoordinatorStorage;
import io.nyala.storage.commit.log.CommitRecord;
import io.nyala.storage.hdfs.testing.GuardedFiles;
import io.nyala.storage.metastore.InMemoryMetastore;
import io.nyala.storage.metastore.lock.TableLock;
import io.nyala.storage.metastore.model.StorageFormats;
import io.nyala.storage.partition.DataFile;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.snapshot.TemporaryNames;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A write waits for its recovery, and others write the same table before that comes. */
class EarlierWriteTest {
  private static final TableName TABLE = new TableName("default", "t");
  private static final List<Column> KEYS = columns("k", DataType.STRING);

  @TempDir Path directory;

  private InMemoryMetastore metastore;
  private CoordinatorStorage storage;

  @BeforeEach
  void start() throws Exception {
    metastore = new InMemoryMetastore("guarded:" + directory.resolve("warehouse"));
    storage = coordinator("one", true, FaultPoints.NONE);
  }

  @AfterEach
  void stop() {
    storage.close();
    metastore.close();
  }

  private CoordinatorStorage coordinator(String name, boolean seesUsers, FaultPoints faults) {
    Configuration hadoop = GuardedFiles.cluster();
    hadoop.set("hive.server2.enable.doAs", Boolean.toString(seesUsers));
    hadoop.set("hive.metastore.uris", metastore.uri());
    return new CoordinatorStorage(
        hadoop,
        config(
            "nyala.storage.commit.directory", "guarded:" + directory.resolve("commits"),
            "nyala.metastore.retry.duration", "0",
            "nyala.catalog.freshness", "0",
            "nyala.catalog.events.poll.interval", "0"),
        name,
        "nyala",
        faults);
  }

  @ParameterizedTest
  @CsvSource({"29, true", "30, false"})
  void aReaderGivesUpOnAnotherCoordinatorsWriteWithoutLock(int seconds, boolean waits) {
    WriteTransactionService writes = storage.writeTransactions();
    ReaderRecovery reader =
        new ReaderRecovery(
            writes.commitLog(), writes.steps(), storage.commits().locks(), writes.recovery());
    CommitRecord.TableChange change =
        new CommitRecord.TableChange(TABLE, "/staging", List.of(), List.of(), List.of());
    CommitRecord write = new CommitRecord("q", "two", 0, "ann", List.of(change));
    assertThat(reader.advance(write, Duration.ofSeconds(seconds))).isEqualTo(waits);
  }

  private void create(List<Column> keys) {
    create(TABLE, keys);
  }

  private void create(TableName name, List<Column> keys) {
    storage
        .editors()
        .catalogEditor()
        .asUser("ann")
        .createTable(
            orcTable(name, "ann", Optional.empty(), columns("a", DataType.BIGINT), keys), false);
  }

  private static WriteTransaction begin(
      CoordinatorStorage coordinator,
      String user,
      String queryId,
      boolean overwrite,
      String... taken) {
    TableSnapshot table = coordinator.catalog().openSnapshot().table(TABLE).orElseThrow();
    return coordinator
        .writeTransactions()
        .begin(
            List.of(TestWrites.target(table, queryId, overwrite, List.of(taken))),
            Set.of(),
            user,
            new CancellationToken(),
            0);
  }

  /** One file, which is called as the query. */
  private static void commit(WriteTransaction write, String name, String partition)
      throws IOException {
    Path staged = Path.of(URI.create(write.stagingLocation()).getPath()).resolve("x");
    commit(write, Files.writeString(staged, name).toString(), name, partition);
  }

  private static void commit(WriteTransaction write, String staged, String name, String partition) {
    List<String> values = partition.isEmpty() ? List.of() : List.of(partition.substring(2));
    WrittenFile file =
        new WrittenFile(staged, partition, values, name, OptionalInt.empty(), 1, name.length());
    try {
      TestWrites.commit(write, List.of(file), "");
    } finally {
      write.abort();
    }
  }

  private static FaultPoints failAt(String point) {
    return name -> {
      if (name.equals(point)) {
        throw new NyalaException(ErrorCode.STORAGE_ERROR, "injected at " + point);
      }
    };
  }

  private void dieAt(String point, boolean seesUsers, boolean overwrite, String partition) {
    try (CoordinatorStorage failing = coordinator("two", seesUsers, failAt(point))) {
      WriteTransaction write = begin(failing, seesUsers ? "ann" : "", "earlier", overwrite);
      assertThatThrownBy(() -> commit(write, "earlier", partition)).hasMessageContaining(point);
    }
  }

  private List<String> files() {
    QuerySnapshot snapshot = storage.catalog().openSnapshot(TemporaryNames.INTERNAL, "bob");
    TableSnapshot table = snapshot.table(TABLE).orElseThrow();
    return snapshot.files(table, snapshot.partitions(table)).stream()
        .flatMap(List::stream)
        .map(DataFile::name)
        .toList();
  }

  private List<String> partitions() {
    storage.catalog().invalidate(TABLE);
    QuerySnapshot snapshot = storage.catalog().openSnapshot();
    return snapshot.partitions(snapshot.table(TABLE).orElseThrow()).stream()
        .map(PartitionSnapshot::name)
        .toList();
  }

  private void assertNothingLeft() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .noneMatch(name -> name.startsWith(".nyala"))
          .noneMatch(name -> name.matches("[^.].*\\.(intent|rollback|commit|applied)"));
    }
  }

  /** Neither finds anything in the table that it has to replace. */
  @ParameterizedTest
  @CsvSource({
    "storage.commit.after-decision,true,true",
    "storage.commit.before-moves,true,false",
    "storage.commit.before-metastore,false,true",
    "storage.commit.before-applied,false,false"
  })
  void anOverwriteReplacesIt(String point, boolean seesUsers, boolean overwrite)
      throws IOException {
    create(List.of());
    dieAt(point, seesUsers, overwrite, "");
    assertThat(files()).isEmpty();
    commit(begin(storage, "bob", "later", true), "later", "");
    assertThat(files()).containsExactly("later");
    storage.recover();
    assertThat(files()).containsExactly("later");
    assertNothingLeft();
  }

  /** As DROP PARTITION leaves them of an external table. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "storage.commit.after-decision",
        "storage.commit.before-metastore",
        "storage.commit.before-applied"
      })
  void aNewPartitionReplacesTheFilesThatLieThere(String point) throws IOException {
    create(KEYS);
    Path place = Files.createDirectories(directory.resolve("warehouse/t/k=x"));
    Files.writeString(place.resolve("dropped"), "1");
    dieAt(point, true, true, "k=x");
    storage.recover();
    assertThat(partitions()).containsExactly("k=x");
    assertThat(files()).containsExactly("earlier");
    assertThat(place.resolve("dropped")).doesNotExist();
    assertNothingLeft();
  }

  /** Its files could not be given back. */
  @Test
  void anOverwriteReplacesLoadedFiles() throws IOException {
    create(List.of());
    Path source = Files.writeString(directory.resolve("source"), "1");
    try (CoordinatorStorage failing =
        coordinator("two", false, failAt("storage.commit.before-moves"))) {
      WriteTransaction write = begin(failing, "", "earlier", false, "guarded:" + source);
      String staged = write.stageLoadDataFiles().get(0);
      assertThatThrownBy(() -> commit(write, staged, "earlier", ""))
          .hasMessageContaining("injected");
    }
    commit(begin(storage, "bob", "later", true), "later", "");
    storage.recover();
    assertThat(files()).containsExactly("later");
    assertNothingLeft();
  }

  /** HDFS may let its user finish it one day, but no longer than others leave its rows alone. */
  @Test
  void anOverwriteUndoesWhatCannotBeFinishedNow() throws IOException {
    create(List.of());
    dieAt("storage.commit.before-metastore", true, true, "");
    Path table = directory.resolve("warehouse/t");
    GuardedFiles.close("ann", table);
    storage.recover();
    // Other engines would read the earlier write's file beside the new rows.
    assertThatThrownBy(() -> begin(storage, "bob", "refused", true))
        .hasMessageContaining("is still in progress");
    assertThat(files()).isEmpty();
    GuardedFiles.reopen("ann", table);
    commit(begin(storage, "bob", "later", true), "later", "");
    storage.recover();
    assertThat(files()).containsExactly("later");
    assertNothingLeft();
  }

  /**
   * The earlier one belongs to somebody else, who has also written a table that others have locked.
   */
  @Test
  void anOverwriteThatMustWaitNamesNoOtherTable() {
    TableName other = new TableName("default", "secret");
    create(List.of());
    create(other, List.of());
    try (CoordinatorStorage failing =
        coordinator("two", true, failAt("storage.commit.before-moves"))) {
      QuerySnapshot snapshot = failing.catalog().openSnapshot();
      List<WriteTransactionService.Target> targets =
          Stream.of(TABLE, other)
              .map(name -> snapshot.table(name).orElseThrow())
              .map(table -> TestWrites.target(table, "earlier-" + table.name().table(), false))
              .toList();
      WriteTransaction write =
          failing.writeTransactions().begin(targets, Set.of(), "ann", new CancellationToken(), 0);
      WriteTransaction.TargetOutput nothing =
          new WriteTransaction.TargetOutput(new SinkReport(List.of(), List.of()), "", false);
      assertThatThrownBy(() -> write.commit(List.of(nothing, nothing)))
          .hasMessageContaining("injected");
    }
    long lock =
        storage
            .commits()
            .locks()
            .acquire(Map.of(other, TableLock.EXCLUSIVE), "q", new CancellationToken(), 0);
    assertThatThrownBy(() -> begin(storage, "bob", "later", true))
        .hasMessageContaining("Another write to table default.t is still in progress")
        .hasMessageNotContaining("secret");
    storage.commits().locks().release(lock);
    begin(storage, "bob", "again", true).abort();
  }

  /** It would keep others away for as long as its coordinator lives. */
  @Test
  void aWriteThatCannotBeginLeavesNoLock() {
    TableSnapshot unreachable =
        DirectoryTarget.asTableSnapshot(
            "nowhere:/d", StorageFormats.orc(Map.of()), columns("a", DataType.BIGINT));
    WriteTransactionService.Target target = TestWrites.target(unreachable, "q", true);
    assertThatThrownBy(() ->
            storage
                .writeTransactions()
                .begin(List.of(target), Set.of(), "bob", new CancellationToken(), 0))
        .hasMessageContaining("nowhere");
    assertThat(storage.commits().locks().list(Optional.empty(), Optional.empty())).isEmpty();
  }

  /** As when the metastore did not hear of its holder for too long. */
  @Test
  void whoHasLostHisLockToAnOverwriteWritesNothing() throws IOException {
    create(List.of());
    try (CoordinatorStorage slow = coordinator("two", true, FaultPoints.NONE)) {
      WriteTransaction earlier = begin(slow, "ann", "earlier", true);
      assertThatThrownBy(() -> begin(storage, "bob", "later", true))
          .hasMessageContaining("has been locked by another statement");
      metastore.expireLocks();
      commit(begin(storage, "bob", "later", true), "later", "");
      assertThatThrownBy(() -> commit(earlier, "earlier", "")).hasMessageContaining("rolled back");
    }
    assertThat(files()).containsExactly("later");
    assertNothingLeft();
  }

  /** Leaves a write that has added a partition, and has been withdrawn but not rolled back. */
  private void failBeforeRollback() throws IOException {
    create(KEYS);
    FaultPoints refusing =
        name -> {
          if (name.equals("storage.commit.before-applied")) {
            throw new NyalaException(ErrorCode.ACCESS_DENIED, "as HDFS would say");
          }
          failAt("storage.commit.before-rollback").reach(name);
        };
    try (CoordinatorStorage unlucky = coordinator("two", true, refusing)) {
      WriteTransaction write = begin(unlucky, "ann", "earlier", false);
      assertThatThrownBy(() -> commit(write, "earlier", "k=x"))
          .hasMessageContaining("No rows were written");
    }
  }

  @Test
  void aRenameEndsTheRollbackOfAFailedWrite() throws IOException {
    failBeforeRollback();
    TableSnapshot table = storage.catalog().openSnapshot().table(TABLE).orElseThrow();
    storage.editors().directoryMoves().requireMovable(table);
    assertThat(partitions()).isEmpty();
    assertThat(storage.writeTransactions().commitLog().unfinishedEntries()).isEmpty();
  }

  /** Its recovery would take out of the metastore what the other one finds there. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void partitionsThatItAddedStayWhileOthersMayFillThem(boolean filled) throws IOException {
    failBeforeRollback();
    WriteTransaction later = begin(storage, "bob", "later", false);
    storage.recover();
    assertThat(partitions()).containsExactly("k=x");
    if (filled) {
      commit(later, "later", "k=x");
    } else {
      later.abort();
    }
    storage.recover();
    assertThat(partitions()).isEqualTo(filled ? List.of("k=x") : List.of());
    assertThat(files()).isEqualTo(filled ? List.of("later") : List.of());
    assertNothingLeft();
  }

  @Test
  void anOvertakenWriterOfANewPartitionCausesAnEventEvenWithEqualStatistics() throws IOException {
    create(KEYS);
    FaultPoints overtake =
        name -> {
          if (name.equals("storage.commit.before-moves")) {
            assertThatCode(() -> commit(begin(storage, "ann", "fast", false), "fast", "k=x"))
                .doesNotThrowAnyException();
            assertThat(metastore.lastEvent().getEventType()).isEqualTo("ADD_PARTITION");
          }
        };
    try (CoordinatorStorage slow = coordinator("two", true, overtake)) {
      commit(begin(slow, "ann", "slow", false), "slow", "k=x");
    }
    assertThat(metastore.lastEvent().getEventType()).isEqualTo("ALTER_PARTITION");
    assertThat(files()).hasSize(2);
  }
}
