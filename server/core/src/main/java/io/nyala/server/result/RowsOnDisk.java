package io.nyala.server.result;

import io.nyala.engine.profile.OperatorStatistics;
import io.nyala.engine.spill.SpillArea;
import io.nyala.engine.spill.SpillFile;
import io.nyala.engine.spill.SpillSpace;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.vector.VectorBatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores batches of one result on disk, encrypted with a key that exists only in memory. Deletes a
 * file as soon as all of its batches were dropped. The methods block on disk I/O. Not thread-safe.
 */
public final class RowsOnDisk implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RowsOnDisk.class);

  /** When the current file reaches this size, the next batch goes to a new file. */
  private static final long TARGET_FILE_BYTES = 64L << 20;

  private final SpillSpace spillSpace;
  private final long limitBytes;
  private final OperatorStatistics spillStatistics = new OperatorStatistics(0, "Result");
  private @Nullable SpillArea spillAreaOfResult;
  private @Nullable CountedSpillFile currentFile;
  private long usedBytes;

  /**
   * Whether writing has stopped permanently because of a disk error or because this object was
   * closed.
   */
  private boolean writingStopped;

  /**
   * @param limitBytes bytes that the result may take on disk
   */
  public RowsOnDisk(SpillSpace spillSpace, long limitBytes) {
    this.spillSpace = spillSpace;
    this.limitBytes = limitBytes;
  }

  /** A spill file with the counts of its batches. */
  private static final class CountedSpillFile {
    private final SpillFile file;
    private long writtenBatches;

    /** Number of written batches that have not been dropped yet. */
    private long liveBatches;

    CountedSpillFile(SpillFile file) {
      this.file = file;
    }
  }

  /** The position of a batch on disk. */
  public static final class BatchLocation {
    private final CountedSpillFile countedFile;
    private final long blockIndex;
    private final long byteOffset;
    private final long byteLength;

    private BatchLocation(
        CountedSpillFile spoolFile, long blockIndex, long byteOffset, long length) {
      this.countedFile = spoolFile;
      this.blockIndex = blockIndex;
      this.byteOffset = byteOffset;
      this.byteLength = length;
    }
  }

  /** Writes a batch. Returns null if there is no room or the disk fails. */
  public @Nullable BatchLocation write(VectorBatch batch) {
    if (writingStopped || usedBytes >= limitBytes) {
      return null;
    }
    CountedSpillFile countedFile = writableFile();
    long position = countedFile.file.length();
    try {
      countedFile.file.append(batch);
    } catch (NyalaException e) {
      if (e.code() == ErrorCode.STORAGE_ERROR) {
        LOG.warn(
            "Cannot write a result to disk ({}); the query pauses until its client"
                + " fetches more rows",
            e.getMessage());
        writingStopped = true;
        return null;
      }
      if (e.code() == ErrorCode.SPILL_LIMIT) {
        return null; // nothing was written
      }
      throw e;
    }
    countedFile.liveBatches++;
    BatchLocation location =
        new BatchLocation(
            countedFile,
            countedFile.writtenBatches++,
            position,
            countedFile.file.length() - position);
    usedBytes += location.byteLength;
    return location;
  }

  private CountedSpillFile writableFile() {
    CountedSpillFile countedFile = currentFile;
    if (countedFile == null || countedFile.file.length() >= TARGET_FILE_BYTES) {
      SpillArea spillArea = spillAreaOfResult;
      if (spillArea == null) {
        spillArea = spillSpace.createArea();
        spillAreaOfResult = spillArea;
      }
      countedFile =
          new CountedSpillFile(spillArea.createFile(spillStatistics, new CancellationToken()));
      currentFile = countedFile;
    }
    return countedFile;
  }

  public VectorBatch read(BatchLocation location) {
    SpillFile.DecodedBlock block =
        location.countedFile.file.readBlocking(location.blockIndex, location.byteOffset);
    if (block == null) {
      throw new IllegalStateException("A spill file of a result ends before the requested batch");
    }
    return block.batch();
  }

  /** Drops a batch. Deletes its file if all other batches of that file have been dropped too. */
  public void drop(BatchLocation location) {
    usedBytes -= location.byteLength;
    if (--location.countedFile.liveBatches == 0) {
      location.countedFile.file.close();
      currentFile = location.countedFile == currentFile ? null : currentFile;
    }
  }

  @Override
  public void close() {
    writingStopped = true;
    SpillArea spillArea = spillAreaOfResult;
    if (spillArea != null) {
      spillArea.close();
    }
  }
}
