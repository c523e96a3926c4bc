package io.nyala.storage.commit.log;

import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.hadoop;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.TableName;
import io.nyala.storage.commit.log.CommitRecord.Move;
import io.nyala.storage.commit.log.CommitRecord.PartitionChange;
import io.nyala.storage.commit.log.CommitRecord.TableChange;
import io.nyala.storage.hdfs.HdfsAccess;
import java.io.IOException;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One coordinator reads the commit records while another one changes their states. */
class CommitRecordReaderTest {
  private static final TableName TABLE = new TableName("db", "t");
  private static final String LOCATION = "/t";
  private static final FileStatus NEW_FILE = new FileStatus(1, false, 1, 1, 1, new Path("/t/new"));
  private static final CommitRecord INTENT = record(List.of(), List.of());
  private static final CommitRecord DECISION =
      record(
          List.of(new Move("/staging/new", "/t/new")),
          List.of(new PartitionChange("", List.of(), LOCATION, 1, 1, 1, false)));

  /** Counts opened files, and runs an action between the next listing and its use. */
  public static final class RacingFileSystem extends RawLocalFileSystem {
    private static Runnable afterNextListing = () -> {};
    private static int openedFiles;

    @Override
    public FileStatus[] listStatus(Path directory) throws IOException {
      FileStatus[] files = super.listStatus(directory);
      Runnable action = afterNextListing;
      afterNextListing = () -> {};
      action.run();
      return files;
    }

    @Override
    public FSDataInputStream open(Path file, int bufferSize) throws IOException {
      openedFiles++;
      return super.open(file, bufferSize);
    }
  }

  @TempDir java.nio.file.Path directory;
  private CommitLog writer;
  private CommitLog reader;

  @BeforeEach
  void beginWrite() {
    writer = log();
    reader = log();
    writer.begin(INTENT);
    RacingFileSystem.openedFiles = 0;
  }

  @ParameterizedTest
  @EnumSource(names = {"APPLIED", "FINISHED", "ROLLBACK", "WITHDRAWN"})
  void aRecordThatIsRenamedAfterTheListingStillHidesItsFiles(CommitState next) {
    decide();
    RacingFileSystem.afterNextListing =
        () -> writer.changeState(DECISION, CommitState.COMMIT, next);

    assertThat(reader.pendingCommits().isHidden(NEW_FILE)).isTrue();
  }

  @Test
  void aReaderNoticesACommitThatAdvancesAfterBothOfItsListings() {
    decide();
    RacingFileSystem.afterNextListing =
        () -> writer.changeState(DECISION, CommitState.COMMIT, CommitState.APPLIED);
    PendingCommits before = reader.pendingCommits();
    RacingFileSystem.afterNextListing =
        () -> writer.changeState(DECISION, CommitState.APPLIED, CommitState.FINISHED);

    assertThat(before.isUnchangedIn(reader.pendingCommits(), TABLE, List.of(LOCATION))).isFalse();
  }

  @Test
  void aWriteThatIsDecidedAfterTheListingIsUnfinished() {
    RacingFileSystem.afterNextListing = this::decide;

    assertThatThrownBy(() -> reader.requireNoUnfinishedWrite(TABLE, LOCATION))
        .hasMessageContaining("is still in progress");
  }

  @Test
  void aReaderOpensOneFileForAllStatesOfAWrite() {
    String atIntent = version();
    decide();
    String atCommit = version();
    writer.changeState(DECISION, CommitState.COMMIT, CommitState.APPLIED);
    String atApplied = version();
    writer.changeState(DECISION, CommitState.APPLIED, CommitState.FINISHED);

    assertThat(List.of(atIntent, atCommit, atApplied, version())).doesNotHaveDuplicates();
    assertThat(RacingFileSystem.openedFiles).isEqualTo(1);
  }

  @Test
  void aNewCoordinatorDoesNotReadFinishedRecords() {
    decide();
    writer.changeState(DECISION, CommitState.COMMIT, CommitState.FINISHED);

    assertThat(version()).isEqualTo(version());
    reader.requireNoUnfinishedWrite(TABLE, LOCATION);
    assertThat(RacingFileSystem.openedFiles).isZero();
  }

  private String version() {
    return reader.pendingCommits().version(TABLE, LOCATION);
  }

  private void decide() {
    writer.storeCommitDecision(DECISION);
    writer.remove(INTENT, CommitState.INTENT);
  }

  private CommitLog log() {
    Configuration hadoop = hadoop();
    hadoop.setClass("fs.file.impl", RacingFileSystem.class, FileSystem.class);
    hadoop.setBoolean("fs.file.impl.disable.cache", true);
    return new CommitLog(
        new HdfsAccess(hadoop),
        config("nyala.storage.commit.directory", directory.toUri().toString()));
  }

  private static CommitRecord record(List<Move> moves, List<PartitionChange> partitions) {
    return new CommitRecord(
        "query",
        "coordinator",
        0,
        "",
        List.of(new TableChange(TABLE, "/staging", moves, List.of(), partitions)));
  }
}
