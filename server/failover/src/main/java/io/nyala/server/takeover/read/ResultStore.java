package io.nyala.server.takeover.read;

import io.nyala.server.session.HandleId;
import io.nyala.server.store.MessageCipher;
import io.nyala.server.store.SharedFiles;
import io.nyala.server.store.SharedStore;
import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.process.DaemonThreads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores and removes the files that let another coordinator continue a query's result. The path of
 * a file is {@code <session>/<operation>/<file id>}. All writing happens on the store's threads, so
 * that a client waits only briefly if the file system is slow. Nothing is written until this
 * coordinator has seen another coordinator. Thread-safe.
 *
 * <p>The files serve a takeover, in which another coordinator continues a read (a query or a
 * metadata call) after this coordinator is lost. They hold a hash of each result row, the rows of
 * small results, and statements that are too long for an operation handle.
 */
public final class ResultStore implements AutoCloseable {
  public static final ConfigKey<String> DIRECTORY =
      ConfigKey.string(
          "nyala.takeover.result.directory",
          ".nyala/results",
          "Directory in HDFS for the encrypted files with which another coordinator continues a"
              + " partly fetched result. A relative path starts at the service user's home"
              + " directory. All coordinators of a cluster must use the same directory, and two"
              + " clusters must not share one.");
  public static final ConfigKey<Long> MAX_ROW_BYTES =
      ConfigKey.longInteger(
          "nyala.takeover.result.bytes",
          16L << 20,
          0,
          64L << 20,
          "bytes",
          "Maximum size in memory of a finished result whose rows are stored for a takeover. For a"
              + " larger result, only a hash of each row is stored, and a takeover runs the query"
              + " again.");
  public static final List<ConfigKey<?>> KEYS = List.of(DIRECTORY, MAX_ROW_BYTES);

  /**
   * How long a client's call waits for a write. After this time the call continues without the
   * write. Until the write finishes, another coordinator may be unable to continue the result.
   */
  static final Duration WRITE_WAIT = Duration.ofSeconds(2);

  /** The maximum total size of the files of this coordinator's open results. */
  static final long MAX_TOTAL_BYTES = 8L << 30;

  /**
   * The maximum number of files that are open for writing. Each open file occupies threads in this
   * process and in the DataNodes. A DataNode has 4,096 such threads by default ({@code
   * dfs.datanode.max.transfer.threads}).
   */
  static final int MAX_OPEN_FILES = 1_024;

  private static final Logger LOG = LoggerFactory.getLogger(ResultStore.class);
  private static final Pattern SESSION_KEY = Pattern.compile("[0-9a-f]{16}");
  private static final int THREADS = 8;
  private static final int MAX_QUEUED_TASKS = 10_000;
  private static final long PEER_POLL_MILLIS = 1_000;
  private static final long SWEEP_INTERVAL_MILLIS = 60_000;

  /** The id of the file that holds a long statement. The ids of all other files are odd. */
  private static final long REQUEST_FILE_ID = 0;

  private final SharedFiles files;
  private final SharedStore zooKeeperRecords;
  private final MessageCipher cipher;
  private final long maxRowBytes;
  private final AtomicLong totalBytes = new AtomicLong();
  private final Semaphore openFilePermits = new Semaphore(MAX_OPEN_FILES);
  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          THREADS,
          THREADS,
          1,
          TimeUnit.MINUTES,
          new LinkedBlockingQueue<>(),
          DaemonThreads.numberedFactory("nyala-result-store-", 1));
  private final ScheduledExecutorService timer = DaemonThreads.newScheduler("nyala-result-sweep");
  private volatile boolean hasSeenOtherCoordinator;

  /**
   * @param maxRowBytes see {@link #MAX_ROW_BYTES}
   */
  public ResultStore(SharedFiles files, SharedStore zooKeeperRecords, long maxRowBytes) {
    this.files = files;
    this.zooKeeperRecords = zooKeeperRecords;
    this.cipher = zooKeeperRecords.cipher("results");
    this.maxRowBytes = maxRowBytes;
    threads.allowCoreThreadTimeOut(true);
  }

  /**
   * Begins to look for other coordinators, and to remove the files of sessions that have ended.
   *
   * @param sessionExists takes a session key, and returns whether that session may still be used
   */
  public void start(Predicate<String> sessionExists) {
    var unused =
        timer.scheduleWithFixedDelay(
            this::lookForOtherCoordinators, 0, PEER_POLL_MILLIS, TimeUnit.MILLISECONDS);
    unused =
        timer.scheduleWithFixedDelay(
            () -> submit(() -> deleteFilesOfEndedSessions(sessionExists)),
            SWEEP_INTERVAL_MILLIS,
            SWEEP_INTERVAL_MILLIS,
            TimeUnit.MILLISECONDS);
  }

  /**
   * Checks whether another coordinator is live. A positive result is kept forever, because a
   * coordinator that has stopped may start again.
   */
  void lookForOtherCoordinators() {
    if (hasSeenOtherCoordinator) {
      return;
    }
    try {
      String name = SharedStore.nameOf(zooKeeperRecords.instanceId());
      hasSeenOtherCoordinator =
          zooKeeperRecords.liveCoordinators().stream()
              .anyMatch(id -> !SharedStore.nameOf(id).equals(name));
    } catch (RuntimeException e) {
      LOG.debug("Cannot list the coordinators", e);
    }
  }

  /** Removes the files of all sessions that no longer exist. */
  void deleteFilesOfEndedSessions(Predicate<String> sessionExists) {
    try {
      for (String name : files.list()) {
        if (SESSION_KEY.matcher(name).matches() && !sessionExists.test(name)) {
          files.delete(name);
        }
      }
    } catch (IOException | RuntimeException e) {
      LOG.debug("Cannot remove the stored results of ended sessions", e);
    }
  }

  boolean hasSeenOtherCoordinator() {
    return hasSeenOtherCoordinator;
  }

  long maxRowBytes() {
    return maxRowBytes;
  }

  /** Reserves space for a write. Returns false if the total would exceed MAX_TOTAL_BYTES. */
  boolean tryReserveBytes(long bytes) {
    if (totalBytes.addAndGet(bytes) > MAX_TOTAL_BYTES) {
      releaseBytes(bytes);
      return false;
    }
    return true;
  }

  void releaseBytes(long bytes) {
    totalBytes.addAndGet(-bytes);
  }

  /** Counts a file as open for writing. Returns false if MAX_OPEN_FILES are open already. */
  boolean tryReserveOpenFile() {
    return openFilePermits.tryAcquire();
  }

  void releaseOpenFile() {
    openFilePermits.release();
  }

  /** Runs a task on one of the store's threads. Returns false if too many tasks are waiting. */
  boolean submit(Runnable task) {
    return threads.getQueue().size() < MAX_QUEUED_TASKS && submitWithoutLimit(task);
  }

  /**
   * Runs a task like {@link #submit}, but ignores the queue limit. Use it for a task that closes a
   * file and must therefore not be dropped. Returns false only after this store was closed.
   */
  boolean submitWithoutLimit(Runnable task) {
    try {
      threads.execute(task);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  ResultFile file(HandleId operation, long fileId) {
    return new ResultFile(
        files,
        directoryOf(operation) + "/" + HexFormat.of().toHexDigits(fileId),
        cipher.derive(operation.secretBytes()));
  }

  private static String directoryOf(HandleId operation) {
    return operation.sessionKey()
        + "/"
        + HexFormat.of().toHexDigits(operation.guid().getLeastSignificantBits());
  }

  /** Stores a request that is too long for a handle. Waits at most {@link #WRITE_WAIT}. */
  void writeRequest(HandleId operation, byte[] request) {
    CompletableFuture<Void> written = new CompletableFuture<>();
    Runnable write =
        () -> {
          try (ResultFile.Appender out = file(operation, REQUEST_FILE_ID).create()) {
            out.append(
                ResultFile.Appender.newRecord(ResultFile.REQUEST, request.length).put(request));
            out.flush();
            written.complete(null);
          } catch (IOException | RuntimeException e) {
            written.completeExceptionally(e);
          }
        };
    try {
      if (submit(write)) {
        written.get(WRITE_WAIT.toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn(
          "Cannot store a long statement in {}, so another coordinator may be unable to continue"
              + " it: {}",
          DIRECTORY.name(),
          e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  Optional<ReadRequest> readRequest(HandleId operation) {
    try (ResultFile.Cursor in = file(operation, REQUEST_FILE_ID).open()) {
      return in.next()
          .filter(record -> record.get() == ResultFile.REQUEST)
          .map(ResultStore::remainingBytes)
          .map(ReadRequest::decode);
    } catch (IOException e) {
      LOG.info("Cannot read the stored statement of operation {}: {}", operation, e.toString());
      return Optional.empty();
    }
  }

  private static byte[] remainingBytes(ByteBuffer record) {
    byte[] bytes = new byte[record.remaining()];
    record.get(bytes);
    return bytes;
  }

  /** Removes the files that any coordinator has written for an operation. Does not wait. */
  void deleteOperationFiles(HandleId operation) {
    deleteLater(directoryOf(operation));
  }

  /** Removes the files of all operations of a session. Does not wait. */
  void deleteSessionFiles(String sessionKey) {
    deleteLater(sessionKey);
  }

  private void deleteLater(String name) {
    boolean unused =
        submit(
            () -> {
              try {
                files.delete(name);
              } catch (IOException | RuntimeException e) {
                LOG.debug(
                    "Cannot remove the stored result {}; a later periodic cleanup will remove it",
                    name,
                    e);
              }
            });
  }

  @Override
  public void close() {
    timer.shutdownNow();
    threads.shutdown();
  }
}
