package io.nyala.storage.cost;

import io.nyala.spi.cost.Cost;
import io.nyala.spi.cost.CostMeter;
import io.nyala.spi.cost.IoCounters;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.apache.hadoop.fs.FileSystem;

/**
 * The I/O counters of this process. The byte counts come from the statistics that Hadoop's client
 * keeps for each kind of file system and each thread. Hadoop's statistics are static, so the
 * counter of metastore calls is static too. Thread-safe.
 */
public final class StorageCounters implements IoCounters {
  private static final LongAdder METASTORE_CALLS = new LongAdder();
  private static final Set<Class<?>> KNOWN_FILE_SYSTEMS = ConcurrentHashMap.newKeySet();

  /**
   * A copy of Hadoop's list of statistics, one for each class of file system. The list is copied
   * because Hadoop returns it only under a process-wide lock, and each task of a statement reads
   * the list twice.
   */
  private static volatile List<FileSystem.Statistics> knownStatistics = List.of();

  /**
   * Makes sure that the bytes that each thread reads from or writes to a file system are counted.
   * Returns the same file system.
   */
  public static FileSystem trackBytesOf(FileSystem fileSystem) {
    if (!KNOWN_FILE_SYSTEMS.contains(fileSystem.getClass())) {
      refreshStatistics();
      KNOWN_FILE_SYSTEMS.add(fileSystem.getClass());
    }
    return fileSystem;
  }

  /** Counts a call that is being sent to a metastore, and charges it to the thread's statement. */
  public static void countMetastoreCall() {
    METASTORE_CALLS.increment();
    CostMeter.current().countMetastoreCall();
  }

  @SuppressWarnings("deprecation") // the replacement, StorageStatistics, has no values per thread
  private static synchronized void refreshStatistics() {
    knownStatistics = FileSystem.getAllStatistics();
  }

  /** Returns the bytes that the current thread has read and written. */
  @Override
  public Cost ofCurrentThread() {
    long readBytes = 0;
    long writtenBytes = 0;
    for (FileSystem.Statistics statistics : knownStatistics) {
      FileSystem.Statistics.StatisticsData ofThread = statistics.getThreadStatistics();
      readBytes += ofThread.getBytesRead();
      writtenBytes += ofThread.getBytesWritten();
    }
    return new Cost(0, 0, readBytes, writtenBytes, 0, 0, 0);
  }

  @Override
  public Cost ofProcess() {
    long readBytes = 0;
    long writtenBytes = 0;
    refreshStatistics();
    for (FileSystem.Statistics statistics : knownStatistics) {
      readBytes += statistics.getBytesRead();
      writtenBytes += statistics.getBytesWritten();
    }
    return new Cost(
        0,
        0,
        readBytes,
        writtenBytes,
        CountingRpcEngine.processCallCount(),
        METASTORE_CALLS.sum(),
        0);
  }
}
