package io.nyala.storage.commit.log;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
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
import io.nyala.spi.type.DataType;
import io.nyala.storage.CoordinatorStorage;
import io.nyala.storage.commit.DirectoryMoves;
import io.nyala.storage.commit.TestWrites;
import io.nyala.storage.hdfs.testing.GuardedFiles;
import io.nyala.storage.metastore.InMemoryMetastore;
import io.nyala.storage.metastore.edit.CatalogEditor;
import io.nyala.storage.metastore.edit.CatalogEditor.NewPartition;
import io.nyala.storage.partition.DataFile;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.snapshot.TemporaryNames;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.hadoop.conf.Configuration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A table and its directory stay together, whatever fails and whenever the coordinator dies. */
class DirectoryMovesTest {
  private static final TableName OLD = new TableName("default", "t");
  private static final TableName NEW = new TableName("default", "u");

  /** A change asks for the table first; the second one only notes a property. */
  private static final int FIRST_CHANGE = 2;

  private static final int SECOND_CHANGE = 4;

  @TempDir Path directory;

  private Path warehouse;
  private InMemoryMetastore metastore;
  private CoordinatorStorage storage;

  @BeforeEach
  void start() throws Exception {
    warehouse = Files.createDirectory(directory.resolve("warehouse"));
    metastore = new InMemoryMetastore("guarded:" + warehouse);
    storage = coordinator(FaultPoints.NONE);
    create(List.of());
  }

  private CoordinatorStorage coordinator(FaultPoints faults) {
    return coordinator("one", faults);
  }

  private CoordinatorStorage coordinator(String name, FaultPoints faults) {
    Configuration hadoop = GuardedFiles.cluster();
    hadoop.set("hive.metastore.uris", metastore.uri());
    return new CoordinatorStorage(
        hadoop,
        config(
            "nyala.storage.commit.directory", "guarded:" + directory.resolve("commits"),
            "nyala.metastore.locks", "false",
            "nyala.metastore.retry.duration", "0",
            "nyala.catalog.events.poll.interval", "0"),
        name,
        "nyala",
        faults);
  }

  private void create(List<Column> keys) {
    boolean unused =
        storage
            .editors()
            .catalogEditor()
            .asUser("ann")
            .createTable(
                orcTable(OLD, "ann", Optional.empty(), columns("a", DataType.BIGINT), keys)
                    .withParameters(Map.of("EXTERNAL", "TRUE")),
                false);
  }

  @AfterEach
  void stop() {
    storage.close();
    metastore.close();
  }

  private boolean rename() {
    return rename(storage);
  }

  private boolean rename(CoordinatorStorage coordinator) {
    DirectoryMove move =
        new DirectoryMove("q", 0, "ann", OLD, NEW, place("t").toString(), place("u").toString());
    return coordinator
        .editors()
        .directoryMoves()
        .move(
            move,
            () ->
                coordinator
                    .editors()
                    .tableEditor()
                    .renameWithoutMovingDirectory(
                        OLD, NEW, "ann", Optional.of(move.newLocation())));
  }

  private org.apache.hadoop.fs.Path place(String name) {
    return storage.hdfs().qualify("guarded:" + warehouse + "/" + name);
  }

  /** Lets a later call be carried out and its answer get lost. */
  private void loseAnswer(int call) {
    metastore.beforeNextReturns(() -> {
      if (call == 1) {
        throw new IllegalStateException("the connection breaks");
      }
      loseAnswer(call - 1);
    });
  }

  private void assertIsAt(TableName name, String directory) {
    storage.catalog().metastore().invalidate(name);
    TableSnapshot table = storage.catalog().metastore().table(name).orElseThrow();
    assertThat(Path.of(table.location().substring("guarded:".length())))
        .isEqualTo(warehouse.resolve(directory))
        .isDirectory();
    assertThat(warehouse).isDirectoryNotContaining(path -> !path.endsWith(directory));
  }

  private Path note() {
    File[] notes =
        directory.resolve("commits").toFile().listFiles((parent, name) -> name.endsWith("q.move"));
    assertThat(notes).hasSize(1);
    return notes[0].toPath();
  }

  private void assertSettled() {
    assertThat(directory.resolve("commits")).isDirectoryNotContaining("glob:**q.move");
  }

  @Test
  void bothGetTheNewName() {
    assertThat(rename()).isTrue();
    assertIsAt(NEW, "u");
    assertThat(storage.catalog().metastore().table(NEW).orElseThrow())
        .matches(CatalogEditor::isTranslatedToExternal);
  }

  @Test
  void aLostAnswerDoesNotTakeTheDirectoryBack() {
    loseAnswer(FIRST_CHANGE);
    assertThat(rename()).isTrue();
    assertIsAt(NEW, "u");
    assertThat(storage.catalog().metastore().table(NEW).orElseThrow())
        .matches(CatalogEditor::isTranslatedToExternal);
  }

  @Test
  void theTableIsRenamedWhereOnlyItsPropertyIsMissing() {
    loseAnswer(SECOND_CHANGE - 1);
    assertThat(rename()).isTrue();
    assertIsAt(NEW, "u");
  }

  @Test
  void aRefusedChangeTakesTheDirectoryBack() {
    loseAnswer(FIRST_CHANGE - 1);
    assertThatThrownBy(this::rename).hasMessageContaining("table default.t");
    assertIsAt(OLD, "t");
  }

  @Test
  void theyMeetAgainOnceTheMetastoreAnswers() {
    metastore.beforeNextReturns(this::loseAnswers);
    assertThatThrownBy(this::rename).hasMessageContaining("is not known yet");
    metastore.beforeNextReturns(() -> {});
    storage.recover();
    assertIsAt(NEW, "u"); // only the answer was lost
    assertThat(storage.catalog().metastore().table(NEW).orElseThrow())
        .matches(CatalogEditor::isTranslatedToExternal);
    assertSettled();
  }

  @ParameterizedTest
  @CsvSource({
    "storage.move.before-directory, t, t",
    "storage.move.before-metastore, t, t",
    "storage.move.before-end,       u, u"
  })
  void theyMeetAgainAfterACrash(String point, String table, String place) {
    dieAt(point, this::rename);
    storage.recover();
    assertIsAt(new TableName("default", table), place);
    storage.recover();
    assertSettled();
    assertIsAt(new TableName("default", table), place);
  }

  /** Unlike a failure this leaves no time to do anything about it. */
  private void dieAt(String point, Consumer<CoordinatorStorage> change) {
    FaultPoints dying =
        name -> {
          if (name.equals(point)) {
            throw new AssertionError("dead");
          }
        };
    try (CoordinatorStorage dead = coordinator(dying)) {
      assertThatThrownBy(() -> change.accept(dead)).hasMessage("dead");
    }
  }

  @Test
  void anUnreadableNoteStopsTheRecoveryOfNoOtherMove() throws IOException {
    dieAt("storage.move.before-metastore", this::rename);
    Path notes = Path.of(storage.catalog().commitLog().directory().toUri().getPath());
    Files.writeString(notes.resolve("damaged.move"), "?");
    storage.editors().directoryMoves().recover();
    assertThat(warehouse.resolve("t")).isDirectory();
    assertThat(warehouse.resolve("u")).doesNotExist();
  }

  @Test
  void anUnreadableNoteStopsOnlyItsOwnTable() throws IOException {
    TableName other = new TableName(OLD.database(), "other");
    var editor = storage.editors().catalogEditor().asUser("ann");
    assertThat(
            editor.createTable(
                orcTable(other, "ann", Optional.empty(), columns("a", DataType.BIGINT), List.of()),
                false))
        .isTrue();
    Files.delete(warehouse.resolve("other"));
    dieAt("storage.move.before-metastore", this::rename);
    byte[] content = Files.readAllBytes(note());
    Files.writeString(note(), "?");
    DirectoryMoves moves = storage.editors().directoryMoves();

    assertThat(files(other)).isEmpty();
    moves.requireSettled(other);
    assertThatThrownBy(() -> files(OLD)).hasMessageContaining("q.move cannot be read");
    assertThatThrownBy(() -> moves.requireSettled(NEW)).hasMessageContaining("cannot be read");

    Files.write(note(), content);
    storage.recover();
    assertIsAt(OLD, "t");
  }

  @Test
  void aNoteWithTheNameOfRelease030IsRecovered() throws IOException {
    dieAt("storage.move.before-metastore", this::rename);
    Files.move(note(), note().resolveSibling("q.move"));
    assertNotArrived(() -> files(OLD));
    storage.recover();
    storage.recover();
    assertIsAt(OLD, "t");
    assertSettled();
  }

  @Test
  void recoveryMovesNothingThatHdfsRefusesTheUser() {
    dieAt("storage.move.before-metastore", this::rename);
    GuardedFiles.close("ann", warehouse);
    try {
      storage.recover();
      assertThat(warehouse.resolve("u")).isDirectory();
    } finally {
      GuardedFiles.reopen("ann", warehouse);
    }
    storage.recover();
    assertIsAt(OLD, "t");
  }

  @Test
  void whoMayNotMoveTheDirectoryLeavesNothingBehind() {
    GuardedFiles.close("ann", warehouse);
    try {
      assertThatThrownBy(this::rename).hasMessageContaining("[WRITE] permission in HDFS");
    } finally {
      GuardedFiles.reopen("ann", warehouse);
    }
    assertSettled();
    assertIsAt(OLD, "t");
  }

  private List<String> files(TableName name) {
    QuerySnapshot snapshot = storage.catalog().openSnapshot(TemporaryNames.INTERNAL, "ann");
    TableSnapshot table = snapshot.table(name).orElseThrow();
    return snapshot.files(table, snapshot.partitions(table)).stream()
        .flatMap(List::stream)
        .map(DataFile::name)
        .toList();
  }

  @Test
  void aMissingDirectoryIsNoEmptyOne() throws IOException {
    Files.writeString(warehouse.resolve("t/f"), "1");
    dieAt("storage.move.before-metastore", this::rename);
    assertNotArrived(() -> files(OLD));
    storage.recover();
    assertThat(files(OLD)).containsExactly("f");
  }

  /** The metastore hears of the table first, then of its partitions. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8})
  void partitionsGoWithTheirTable(int answers) throws IOException {
    createPartitioned();
    Files.writeString(warehouse.resolve("t/k=a/f"), "1");
    try {
      if (answers > 0) {
        loseAnswer(answers);
      }
      rename();
    } catch (NyalaException e) {
      // the answer was needed
    }
    metastore.beforeNextReturns(() -> {});
    storage.recover();
    storage.catalog().metastore().invalidate(OLD);
    boolean renamed = storage.catalog().metastore().table(OLD).isEmpty();
    assertThat(files(renamed ? NEW : OLD)).containsExactly("f");
    assertIsAt(renamed ? NEW : OLD, renamed ? "u" : "t");
    storage.recover();
    assertSettled();
  }

  private void createPartitioned() {
    storage.editors().catalogEditor().asUser("ann").dropTable(OLD, true);
    create(columns("k", DataType.STRING));
    addPartition("a");
  }

  private void addPartition(String value) {
    TableSnapshot table = storage.catalog().metastore().table(OLD).orElseThrow();
    storage
        .editors()
        .catalogEditor()
        .asUser("ann")
        .addPartitions(table, List.of(new NewPartition(List.of(value), Optional.empty())), false);
  }

  @Test
  void aPartitionMeetsItsDirectoryAgain() {
    createPartitioned();
    DirectoryMove move =
        new DirectoryMove(
            "q", 0, "ann", OLD, OLD, place("t/k=a").toString(), place("t/k=b").toString());
    dieAt(
        "storage.move.before-metastore",
        dead -> dead.editors().directoryMoves().move(move, () -> {}));
    assertThat(warehouse.resolve("t/k=b")).isDirectory();
    storage.recover();
    assertThat(warehouse.resolve("t")).isDirectoryNotContaining("glob:**k=b");
    assertThat(warehouse.resolve("t/k=a")).isDirectory();
  }

  /** What others add meanwhile under the new name must not get the files. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPartitionThatOthersAddMeanwhileGetsNoFiles(boolean dies) throws IOException {
    createPartitioned();
    Files.writeString(warehouse.resolve("t/k=a/f"), "1");
    DirectoryMove move =
        new DirectoryMove(
            "q", 0, "ann", OLD, OLD, place("t/k=a").toString(), place("t/k=b").toString());
    if (dies) {
      dieAt(
          "storage.move.before-metastore",
          dead -> dead.editors().directoryMoves().move(move, () -> {}));
      addPartition("b");
    } else {
      assertThatThrownBy(() ->
              storage
                  .editors()
                  .directoryMoves()
                  .move(
                      move,
                      () -> {
                        addPartition("b");
                        throw new IllegalStateException("there is one already");
                      }))
          .hasMessage("there is one already");
    }
    storage.recover();
    storage.recover();
    assertThat(warehouse.resolve("t/k=a/f")).exists();
    assertThat(warehouse.resolve("t/k=b/f")).doesNotExist();
    assertThat(files(OLD)).containsExactly("f");
    assertSettled();
  }

  @Test
  void nobodyWritesTheTableMeanwhile() throws IOException {
    Files.writeString(warehouse.resolve("t/f"), "1");
    TableSnapshot table = storage.catalog().metastore().table(OLD).orElseThrow();
    dieAt("storage.move.before-metastore", this::rename);
    assertNotArrived(() ->
        storage
            .writeTransactions()
            .begin(
                List.of(TestWrites.target(table, "w", false)),
                Set.of(),
                "ann",
                new CancellationToken(),
                1_000));
    assertNotArrived(() -> storage.editors().directoryMoves().requireNoPendingMove(OLD));
    assertNotArrived(() -> storage.editors().directoryMoves().requireNoPendingMove(NEW));
    storage.recover();
    storage.recover();
    assertThat(files(OLD)).containsExactly("f");
    assertSettled();
    storage.editors().directoryMoves().requireNoPendingMove(OLD);
  }

  private static void assertNotArrived(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STALE_SNAPSHOT));
  }

  @Test
  void notesAreReadOnce() throws IOException {
    dieAt("storage.move.before-metastore", this::rename);
    assertNotArrived(() -> files(OLD));
    Files.writeString(note(), "");
    assertNotArrived(() -> files(OLD));
  }

  /** By then another may have begun that brings the directory back. */
  @Test
  void recoveryLeavesAMoveThatHasEndedMeanwhile() {
    DirectoryMove move =
        new DirectoryMove("q", 7, "ann", OLD, NEW, place("t").toString(), place("u").toString());
    dieAt(
        "storage.move.before-metastore",
        dead -> dead.editors().directoryMoves().move(move, () -> {}));
    try (CoordinatorStorage other = coordinator("two", FaultPoints.NONE)) {
      // while it asks whether the first one still holds the lock
      metastore.beforeNextReturns(() -> assertThat(note().toFile().delete()).isTrue());
      other.recover();
    }
    assertThat(warehouse.resolve("u")).isDirectory();
  }

  private void loseAnswers() {
    metastore.beforeNextReturns(() -> {
      loseAnswers();
      throw new IllegalStateException("the connection breaks");
    });
  }
}
