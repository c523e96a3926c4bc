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
 * Completes (flushes and closes) the output files of one table-writing sink on I/O threads, several
 * files at a time. Completing a file takes little CPU time but waits for DataNodes and the
 * NameNode. Each file is one task. Tasks never wait for each other, so they cannot deadlock the
 * thread pool. After a failure or a call of {@link #abandonQueuedFiles}, the queued files are
 * abandoned: their streams are closed without writing the buffered rows. Thread-safe.
 */
final class FileCompletionQueue {
  /**
   * A file to be completed. {@code bufferBytes} is the heap memory that the file's writer holds.
   */
  record Task(FileWriter writer, long bufferBytes, Finisher finisher) {}

  /** Completes a file and returns its path, size and row count. */
  @FunctionalInterface
  interface Finisher {
    WrittenFile run() throws IOException;
  }

  private final Executor executor;
  private final int maxConcurrency;
  private final Object lock = new Object();

  // The following fields are guarded by lock.
  private final Queue<Task> queuedTasks = new ArrayDeque<>();
  private final List<WrittenFile> completedFiles = new ArrayList<>();
  private final CompletableFuture<Void> allTasksEnded = new CompletableFuture<>();
  private int runningCount;
  private long bufferBytes;
  private boolean closed;
  private boolean shouldAbandonQueuedFiles;
  private @Nullable Throwable failure;

  /**
   * Creates an empty queue.
   *
   * @param maxConcurrency maximum number of files to complete concurrently
   */
  FileCompletionQueue(Executor executor, int maxConcurrency) {
    this.executor = executor;
    this.maxConcurrency = maxConcurrency;
  }

  /** Returns the heap bytes held by the writers of submitted files that are not complete yet. */
  long bufferBytes() {
    synchronized (lock) {
      return bufferBytes;
    }
  }

  /** Returns the number of submitted files that are queued or being completed. */
  int pendingCount() {
    synchronized (lock) {
      return runningCount + queuedTasks.size();
    }
  }

  /** Completes a file in the background. */
  void submit(Task task) {
    synchronized (lock) {
      queuedTasks.add(task);
      bufferBytes += task.bufferBytes();
      if (runningCount >= maxConcurrency) {
        return;
      }
      runningCount++;
    }
    executor.execute(this::runQueuedTasks);
  }

  /** Completes a file on the calling thread. */
  void completeOnCallingThread(Task task) throws IOException {
    WrittenFile file = task.finisher().run();
    synchronized (lock) {
      completedFiles.add(file);
    }
  }

  /**
   * Rethrows the first exception that occurred while completing a file, if any.
   *
   * @throws IOException if that exception is an IOException; a RuntimeException or an Error is
   *     rethrown unchanged too
   */
  void throwIfFailed() throws IOException {
    synchronized (lock) {
      rethrowFailure();
    }
  }

  private void rethrowFailure() throws IOException {
    if (failure instanceof IOException io) {
      throw io;
    }
    if (failure instanceof RuntimeException runtime) {
      throw runtime;
    }
    if (failure instanceof Error error) {
      throw error;
    }
    if (failure != null) {
      throw new IOException(failure);
    }
  }

  private void runQueuedTasks() {
    while (true) {
      Task task;
      boolean shouldAbandon;
      synchronized (lock) {
        task = queuedTasks.poll();
        shouldAbandon = shouldAbandonQueuedFiles || failure != null;
        if (task == null) {
          runningCount--;
          break;
        }
      }
      Throwable problem = null;
      WrittenFile file = null;
      try {
        if (shouldAbandon) {
          task.writer().abandon();
        } else {
          file = task.finisher().run();
        }
      } catch (Throwable e) {
        problem = e;
      }
      synchronized (lock) {
        bufferBytes -= task.bufferBytes();
        if (file != null) {
          completedFiles.add(file);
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
      if (!closed || runningCount > 0 || !queuedTasks.isEmpty()) {
        return;
      }
    }
    allTasksEnded.complete(null);
  }

  /**
   * Closes the queue. No task may be submitted afterwards. The returned future completes when all
   * tasks have ended. It never completes exceptionally.
   */
  CompletableFuture<Void> close() {
    synchronized (lock) {
      closed = true;
    }
    signalIfAllEnded();
    return allTasksEnded;
  }

  /**
   * Causes the queued files to be abandoned instead of completed. Running tasks are not
   * interrupted.
   */
  void abandonQueuedFiles() {
    synchronized (lock) {
      shouldAbandonQueuedFiles = true;
    }
  }

  /**
   * Returns all completed files. Call this method after the future of {@link #close} has completed.
   *
   * @throws IOException the first exception that occurred while completing a file
   */
  List<WrittenFile> completedFiles() throws IOException {
    synchronized (lock) {
      rethrowFailure();
      return List.copyOf(completedFiles);
    }
  }
}
