package io.nyala.benchmarks.local;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;

/**
 * Counts the heap bytes that threads have allocated since they started, including bytes that have
 * been garbage-collected.
 */
final class AllocatedBytes {
  private static final ThreadMXBean THREAD_BEAN =
      ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

  private AllocatedBytes() {}

  /** Returns the total number of bytes that all live threads have allocated. */
  static long ofAllThreads() {
    return Arrays.stream(THREAD_BEAN.getThreadAllocatedBytes(THREAD_BEAN.getAllThreadIds()))
        .filter(bytes -> bytes > 0) // a thread that has just ended reports -1
        .sum();
  }
}
