package io.nyala.storage.compaction;

import io.nyala.spi.catalog.TransactionalType;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.acid.AcidFileNames;
import io.nyala.storage.acid.TransactionalFileFinder.PartitionListing;
import io.nyala.storage.acid.WriteDirectory.Kind;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.HdfsOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hive.common.ValidTxnList;

/**
 * Writes the output directories of one compaction, and renames them to their final names.
 *
 * <p>A final name contains the id of the compaction's transaction, so readers ignore the directory
 * until that transaction commits. The id in the name alone does not protect readers, however. The
 * metastore eventually deletes its record of an aborted transaction, and readers then treat the
 * transaction as committed. Readers could then read the incomplete output of an aborted compaction.
 * The output is therefore written into a hidden staging directory and renamed only when it is
 * complete.
 */
final class CompactionOutput {
  private static final String STAGING_PREFIX = "_tmp.nyala-compaction-";

  private final CompactionContext context;
  private final HdfsAccess hdfs;
  private final CompactionPlan plan;
  private final long transactionId;
  private final Path stagingRoot;
  private int scratchFileCount;

  CompactionOutput(CompactionContext context, CompactionPlan plan, long transactionId) {
    this.context = context;
    this.hdfs = context.hdfs();
    this.plan = plan;
    this.transactionId = transactionId;
    this.stagingRoot = new Path(plan.directory(), STAGING_PREFIX + transactionId);
  }

  /** Writes the compaction's output into the staging directory. */
  void write() {
    try {
      deleteAbandonedStagingDirectories();
      if (context.table().transactionalType() == TransactionalType.FULL) {
        new FullAcidCompaction(context, plan, this).run();
      } else {
        new InsertOnlyCompaction(context, plan, this).run();
      }
    } catch (IOException e) {
      throw HdfsAccess.storageError("compact", plan.directory(), e);
    }
  }

  /** Deletes the staging directories that killed compactions have left behind. */
  private void deleteAbandonedStagingDirectories() throws IOException {
    ValidTxnList transactions = plan.visibleWrites().transactions();
    FileStatus[] entries = hdfs.fileSystem(stagingRoot).listStatus(plan.directory());
    for (FileStatus entry : entries) {
      Matcher name = AcidFileNames.COMPACTION_STAGING_NAME.matcher(entry.getPath().getName());
      long ownerTransaction = name.matches() ? Long.parseLong(name.group(1)) : transactionId;
      if (ownerTransaction != transactionId
          && (transactions.isTxnValid(ownerTransaction)
              || transactions.isTxnAborted(ownerTransaction))) {
        if (context.newTransactionalFiles().isCompactionOutputIncomplete(entry.getPath())) {
          deleteOutputOfKilledCompaction(entries, ownerTransaction);
        }
        hdfs.delete(entry.getPath());
      }
    }
  }

  /**
   * Deletes the output directories that a killed compaction has already renamed to their final
   * names. An object store renames a directory file by file, so these directories may be
   * incomplete.
   */
  private void deleteOutputOfKilledCompaction(FileStatus[] entries, long killedTransaction) {
    for (FileStatus entry : entries) {
      if (entry
          .getPath()
          .getName()
          .matches("(base|delta|delete_delta)_.*_v0*" + killedTransaction)) {
        hdfs.delete(entry.getPath());
      }
    }
  }

  /** Returns the staging path of a file in the output directory of the given kind. */
  Path stagingFile(Kind kind, String name) {
    return new Path(stagingDirectory(kind), name);
  }

  /**
   * Writes a marker file into an output directory. This also creates the directory if the output
   * has no rows.
   */
  void writeMarkerFile(Kind kind, String name, String content) throws IOException {
    Path path = stagingFile(kind, name);
    HdfsOutput.writeSmallFile(
        hdfs.fileSystem(path), path, content.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns an unused path for an intermediate file or directory. */
  Path newScratchPath() {
    return new Path(stagingRoot, "scratch/" + scratchFileCount++);
  }

  void deleteScratchFiles() {
    if (scratchFileCount > 0) {
      hdfs.delete(new Path(stagingRoot, "scratch"));
      scratchFileCount = 0;
    }
  }

  /**
   * Returns the staging directory for one kind of output. Its name does not follow the pattern of
   * base and delta directories, so that Hive does not read it as table data when it lists the table
   * recursively.
   */
  private Path stagingDirectory(Kind kind) {
    return new Path(stagingRoot, kind == Kind.DELETE_DELTA ? "keys" : "rows");
  }

  private Path finalDirectory(Kind kind) {
    return new Path(plan.directory(), plan.outputDirectoryName(kind, transactionId));
  }

  /**
   * Renames the output directories to their final names. The directories become visible with the
   * commit of the transaction.
   */
  void renameToFinalNames() {
    PartitionListing content = context.newTransactionalFiles().listPartition(plan.directory());
    if (content != null) {
      CompactionPlan.requireNoOtherCompaction(content, plan.visibleWrites().transactions());
    }
    for (Kind kind : plan.outputKinds()) {
      move(stagingDirectory(kind), finalDirectory(kind));
    }
    hdfs.delete(stagingRoot);
  }

  void move(Path source, Path target) {
    if (!hdfs.rename(source, target)) {
      throw new NyalaException(
          ErrorCode.STORAGE_ERROR, "Cannot rename " + source + " to " + target);
    }
  }

  /**
   * Deletes everything that was written. Do not call this method once the commit has been sent to
   * the metastore.
   */
  void discard() {
    for (Kind kind : plan.outputKinds()) {
      hdfs.delete(finalDirectory(kind));
    }
    hdfs.delete(stagingRoot);
  }
}
