package io.nyala.benchmarks.local;

import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.GcInfo;
import io.nyala.spi.process.DaemonThreads;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Measures the peak growth of the live heap (the reachable objects) between {@link #start} and
 * {@link #close}. The live heap at the start counts as 0. A thread forces full garbage collections
 * repeatedly and records the heap usage after each collection.
 */
final class LiveHeapSampler implements AutoCloseable {
  private static final Set<String> HEAP_POOL_NAMES =
      ManagementFactory.getMemoryPoolMXBeans().stream()
          .filter(pool -> pool.getType() == MemoryType.HEAP)
          .map(pool -> pool.getName())
          .collect(Collectors.toSet());

  private final List<GarbageCollectorMXBean> collectors =
      ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class);
  private final long baselineBytes;
  private final Thread samplerThread = DaemonThreads.create(this::sampleUntilClosed, "live-heap");
  private volatile long peakGrowthBytes;
  private volatile int sampleCount;
  private volatile boolean closed;

  private LiveHeapSampler() {
    baselineBytes = measureLiveBytes();
  }

  static LiveHeapSampler start() {
    LiveHeapSampler heap = new LiveHeapSampler();
    heap.samplerThread.start();
    return heap;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // only one thread writes the fields
  private void sampleUntilClosed() {
    while (!closed) {
      peakGrowthBytes = Math.max(peakGrowthBytes, measureLiveBytes() - baselineBytes);
      sampleCount++;
    }
  }

  @SuppressWarnings("Untrusted") // forcing a collection is the purpose of this method
  private long measureLiveBytes() {
    System.gc();
    long latestGcEndTime = -1;
    long bytes = 0;
    for (GarbageCollectorMXBean collector : collectors) {
      GcInfo last = collector.getLastGcInfo();
      if (last != null && last.getEndTime() > latestGcEndTime) {
        latestGcEndTime = last.getEndTime();
        bytes = usedHeapBytes(last.getMemoryUsageAfterGc());
      }
    }
    return bytes;
  }

  private static long usedHeapBytes(Map<String, MemoryUsage> pools) {
    return pools.entrySet().stream()
        .filter(pool -> HEAP_POOL_NAMES.contains(pool.getKey()))
        .mapToLong(pool -> pool.getValue().getUsed())
        .sum();
  }

  /** Returns the peak growth of the live heap in bytes. Call it after {@link #close}. */
  long peakGrowthBytes() {
    return peakGrowthBytes;
  }

  /** Returns the number of measurements taken. */
  int sampleCount() {
    return sampleCount;
  }

  @Override
  public void close() {
    closed = true;
    try {
      samplerThread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
