package io.nyala.storage.commit.log;

import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.hadoop;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.commit.log.CommitRecord.Move;
import io.nyala.storage.commit.log.CommitRecord.TableChange;
import io.nyala.storage.hdfs.HdfsAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An executor has created the staging directory of an ended write again. */
class EndedWritesTest {
  @TempDir Path directory;
  private final List<CommitRecord> cleanedUp = new ArrayList<>();
  private long nanos;
  private Path staging;
  private CommitLog log;

  @BeforeEach
  void openLog() throws IOException {
    staging = Files.createDirectory(directory.resolve("staging"));
    log =
        new CommitLog(
            new HdfsAccess(hadoop()),
            config(
                "nyala.storage.commit.directory", directory.resolve("commits").toUri().toString()),
            () -> nanos);
  }

  @Test
  void aRolledBackWriteIsCleanedUpOnceMore() {
    CommitRecord write = rollBack(begin());
    assertThat(log.unfinishedEntries()).isEmpty();

    purge(Long.MAX_VALUE);
    assertThat(cleanedUp).as("a record that is listed for the first time").isEmpty();
    purge(1);
    assertThat(cleanedUp).as("a recent write").isEmpty();
    purge(Long.MAX_VALUE);
    purge(Long.MAX_VALUE);
    assertThat(cleanedUp).containsExactly(write);
    assertThat(directory.resolve("commits/discarded")).isEmptyDirectory();
  }

  @Test
  void aCommittedWriteIsCleanedUpOnlyAfterItHasFinished() {
    CommitRecord write = begin();
    log.storeCommitDecision(write);
    log.remove(write, CommitState.INTENT);
    assertThat(purgeTwice()).isEmpty();

    assertThat(log.changeState(write, CommitState.COMMIT, CommitState.FINISHED)).isTrue();
    assertThat(purgeTwice()).containsExactly(write);
    assertThat(log.isDecided(write)).isFalse();
  }

  @Test
  void aLongWriteIsKeptFromItsEndAndAFailedCleanupIsRepeated() throws IOException {
    CommitRecord write = begin();
    Files.setLastModifiedTime(
        directory.resolve("commits/db@t@query.intent"), FileTime.fromMillis(1000));
    rollBack(write);
    purge(2000);
    purge(2000);
    assertThat(cleanedUp).isEmpty();

    log.endedWrites()
        .purge(
            System.currentTimeMillis() + 60_000,
            record -> {
              throw new NyalaException(ErrorCode.STORAGE_ERROR, "no answer");
            });
    assertThat(purgeTwice()).containsExactly(write);
  }

  @Test
  void aLaterWriteWithTheSameQueryIdKeepsItsFiles() {
    rollBack(begin());
    rollBack(begin());
    begin();

    assertThat(purgeTwice()).isEmpty();
    assertThat(log.unfinishedEntries())
        .extracting(CommitLog.Entry::state)
        .containsExactly(CommitState.INTENT);
  }

  @Test
  void filesThatLoadDataHasStagedLateAreNotDeleted() {
    rollBack(begin(new Move("/home/ann/file", staging + "/file")));

    assertThat(purgeTwice()).isEmpty();
    assertThat(log.unfinishedEntries()).isEmpty();
  }

  private CommitRecord begin(Move... moves) {
    TableChange change =
        new TableChange(
            new TableName("db", "t"),
            staging.toUri().toString(),
            List.of(moves),
            List.of(),
            List.of());
    CommitRecord intent = new CommitRecord("query", "coordinator", 0, "", List.of(change));
    log.begin(intent);
    return intent;
  }

  private CommitRecord rollBack(CommitRecord intent) {
    assertThat(log.beginRollback(intent)).isTrue();
    log.endedWrites().discard(intent);
    return intent;
  }

  private List<CommitRecord> purgeTwice() {
    purge(Long.MAX_VALUE);
    purge(Long.MAX_VALUE);
    return cleanedUp;
  }

  private void purge(long beforeEpochMillis) {
    log.endedWrites().purge(beforeEpochMillis, cleanedUp::add);
    nanos += AbandonedFileDetector.MINIMUM_AGE.toNanos();
  }
}
