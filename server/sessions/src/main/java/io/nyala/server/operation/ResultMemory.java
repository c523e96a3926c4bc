package io.nyala.server.operation;

import io.nyala.engine.spill.SpillSpace;
import io.nyala.server.result.RowsOnDisk;
import io.nyala.spi.memory.MemoryContext;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The memory and disk space that buffer the rows of all results until their clients fetch them.
 * Rows go to disk when memory is short or a client is slow, so that a client that does not fetch
 * its rows cannot use up the memory that other clients need.
 *
 * @param disk the disk space for rows; null if all rows must stay in memory
 * @param maxDiskBytesPerResult disk space that one result may use
 * @param slowClientTimeout time without a fetch after which a query stops waiting for its client
 *     and spills rows to disk
 */
public record ResultMemory(
    MemoryContext memory,
    @Nullable SpillSpace disk,
    long maxDiskBytesPerResult,
    Duration slowClientTimeout) {
  /** Returns an instance without disk space, which keeps all rows in memory. */
  public static ResultMemory of(MemoryContext memory) {
    return new ResultMemory(memory, null, 0, Duration.ZERO);
  }

  /**
   * Creates the disk storage for one result. Returns null if results may not be written to disk.
   * The files are created on first use.
   */
  @Nullable RowsOnDisk createDiskStorage() {
    return disk == null ? null : new RowsOnDisk(disk, maxDiskBytesPerResult);
  }
}
