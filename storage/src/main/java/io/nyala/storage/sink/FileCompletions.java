package io.nyala.storage.sink;

import io.nyala.spi.source.WrittenFile;
import io.nyala.storage.format.FileWriter;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Completes the files of one sink on I/O threads, several at a time. Completing a file takes little
 * CPU time but waits for DataNodes and the NameNode. A task on a pool thread never waits for
 * another task here. After a failure or {@link #stop}, waiting files are abandoned. Thread-safe.
 */
final class FileCompletions {
  /** A file to be completed. */
  record Task(FileWriter writer, long bufferBytes, Finish finish) {}

  /** Completes a file and returns its description. */
  @FunctionalInterface
  interface Finish {
    WrittenFile run() throws IOException;
  }

  private final Executor executor;
  private final int limit;
  private final Object lock = new Object();

  // guarded by lock
  private final Queue<Task> waiting = new ArrayDeque<>();
  private final List<WrittenFile> written = new ArrayList<>();
  private final CompletableFuture<Void> allEnded = new CompletableFuture<>();
  private int running;
  private long bufferBytes;
  private boolean closed;
  private boolean stopped;
  private @Nullable Exception failure;

  /**
   * Creates an empty queue.
   *
   * @param limit number of files that are completed at a time
   */
  FileCompletions(Executor executor, int limit) {
    this.executor = executor;
    this.limit = limit;
  }

  /** Returns the heap bytes that incomplete files hold. */
  long bufferBytes() {
    synchronized (lock) {
      return bufferBytes;
    }
  }

  /** Returns the number of incomplete files. */
  int pending() {
    synchronized (lock) {
      return running + waiting.size();
    }
  }

  /** Completes a file in the background. */
  void submit(Task task) {
    synchronized (lock) {
      waiting.add(task);
      bufferBytes += task.bufferBytes();
      if (running >= limit) {
        return;
      }
      running++;
    }
    executor.execute(this::drain);
  }

  /** Completes a file on the calling thread. */
  void run(Task task) throws IOException {
    WrittenFile file = task.finish().run();
    synchronized (lock) {
      written.add(file);
    }
  }

  /**
   * Throws the first failure of a file, if there was one.
   *
   * @throws IOException the failure; it may also be a RuntimeException
   */
  void check() throws IOException {
    synchronized (lock) {
      rethrow();
    }
  }

  private void rethrow() throws IOException {
    if (failure instanceof IOException io) {
      throw io;
    }
    if (failure instanceof RuntimeException runtime) {
      throw runtime;
    }
  }

  private void drain() {
    while (true) {
      Task task;
      boolean shouldAbandon;
      synchronized (lock) {
        task = waiting.poll();
        shouldAbandon = stopped || failure != null;
        if (task == null) {
          running--;
          break;
        }
      }
      Exception problem = null;
      WrittenFile file = null;
      try {
        if (shouldAbandon) {
          task.writer().abandon();
        } else {
          file = task.finish().run();
        }
      } catch (IOException | RuntimeException e) {
        problem = e;
      }
      synchronized (lock) {
        bufferBytes -= task.bufferBytes();
        if (file != null) {
          written.add(file);
        }
        if (failure == null) {
          failure = problem;
        }
      }
    }
    signalIfAllEnded();
  }

  private void signalIfAllEnded() {
    synchronized (lock) {
      if (!closed || running > 0 || !waiting.isEmpty()) {
        return;
      }
    }
    allEnded.complete(null);
  }

  /**
   * Ends the queue; nothing may be submitted afterwards. The returned future completes when no task
   * is running any more, and never exceptionally.
   */
  CompletableFuture<Void> close() {
    synchronized (lock) {
      closed = true;
    }
    signalIfAllEnded();
    return allEnded;
  }

  /** Abandons the waiting files. */
  void stop() {
    synchronized (lock) {
      stopped = true;
    }
  }

  /**
   * Returns all completed files. Called after the future of {@link #close} has completed.
   *
   * @throws IOException the first failure of a file
   */
  List<WrittenFile> files() throws IOException {
    synchronized (lock) {
      rethrow();
      return List.copyOf(written);
    }
  }
}
