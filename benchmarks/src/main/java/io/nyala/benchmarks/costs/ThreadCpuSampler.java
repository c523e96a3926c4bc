package io.nyala.benchmarks.costs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the CPU time of each thread of some processes from Linux's /proc file system. A thread that
 * has ended counts with the time of its last sample, so call {@link #sample} often to lose little
 * CPU time. Thread-safe.
 */
final class ThreadCpuSampler {
  /**
   * The groups into which threads are sorted by name. The patterns are short because Linux keeps
   * only the first 15 characters of a thread's name.
   */
  enum ThreadRole {
    STATEMENTS(
        "threads that work for statements",
        "worker-(\\d|relief)|storage-io|spill-io|nyala-(compilati|statement|control|thrift-wo)"
            + "|nyala-rpc-(contr|data)"),
    JIT_COMPILER("just-in-time compilers", "C[12] Compiler|Sweeper"),
    GARBAGE_COLLECTOR("garbage collection", "GC Thread|G1 |VM Thread"),
    NETWORK("network threads between processes and to clients", "nyala-rpc|nyala-thrift"),
    OTHER("other threads", "");

    final String description;
    private final Pattern namePrefix;

    ThreadRole(String description, String namePrefix) {
      this.description = description;
      this.namePrefix = Pattern.compile(namePrefix);
    }

    static ThreadRole of(String threadName) {
      return Stream.of(values())
          .filter(role -> role.namePrefix.matcher(threadName).lookingAt())
          .findFirst()
          .orElse(OTHER);
    }
  }

  private record ThreadSample(ThreadRole role, long cpuNanos) {}

  private final List<Long> processIds;
  private final Map<Path, ThreadSample> samples = new HashMap<>();

  ThreadCpuSampler(List<Long> processIds) {
    this.processIds = processIds;
  }

  /** Returns the CPU seconds of each group of threads so far. */
  synchronized Map<ThreadRole, Double> sample() {
    for (long process : processIds) {
      try (Stream<Path> threads = Files.list(Path.of("/proc/" + process + "/task"))) {
        threads.forEach(this::sampleThread);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    Map<ThreadRole, Double> seconds = new EnumMap<>(ThreadRole.class);
    samples
        .values()
        .forEach(each -> seconds.merge(each.role(), each.cpuNanos() / 1e9, Double::sum));
    return seconds;
  }

  private void sampleThread(Path thread) {
    try {
      // The first field of schedstat is the time on a CPU, in nanoseconds.
      String statistics = Files.readString(thread.resolve("schedstat"));
      long nanos = Long.parseLong(statistics.substring(0, statistics.indexOf(' ')));
      samples.put(
          thread, new ThreadSample(ThreadRole.of(Files.readString(thread.resolve("comm"))), nanos));
    } catch (IOException threadHasEnded) {
      // The thread's last sample stays valid.
    }
  }
}
