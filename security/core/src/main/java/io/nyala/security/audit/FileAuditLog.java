package io.nyala.security.audit;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.nyala.security.SecurityKeys;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.process.DaemonThreads;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes audit records as JSON lines on a thread of its own.
 *
 * <p>The queue of records is bounded. If the queue is full, callers wait or are refused, depending
 * on the configuration. While the disk fails, records go to the {@link HdfsAuditFallback}. If there
 * is no fallback, or if it fails too, all callers are refused. A caller whose record is refused
 * must deny the requested access, so every permitted access has a record. {@link #close} returns
 * after all accepted records were written. Thread-safe.
 */
public final class FileAuditLog implements AuditLog, AutoCloseable {
  /** What happens to callers while the queue is full. */
  public enum WhenQueueFull {
    BLOCK,
    DENY
  }

  private static final Logger log = LoggerFactory.getLogger(FileAuditLog.class);

  /**
   * Receives a copy of each line if {@code nyala.audit.log} is true, so that the logging
   * configuration can forward the lines to other systems.
   */
  private static final Logger AUDIT_LOGGER = LoggerFactory.getLogger("nyala.audit");

  private static final Pattern FILE_NAME =
      Pattern.compile("audit-(\\d{4})(\\d\\d)(\\d\\d)T\\d+Z\\.jsonl");
  private static final int MAX_BATCH_SIZE = 512;

  /** Time limit for writing the last records. The limit is reached only if a write hangs. */
  private static final long CLOSE_TIMEOUT_MILLIS = 30_000;

  /** How long {@link #awaitWritten} waits for a slow disk if a full queue denies access. */
  private static final int MAX_WAIT_SECONDS = 10;

  private static final JsonFactory JSON = new JsonFactory();

  private final BlockingQueue<QueueItem> queue;
  private final AuditEventFormat eventFormat;
  private final WhenQueueFull whenQueueFull;
  private final boolean copiesToLogger;
  private final RotatingFile rotatingFile;
  private final Thread writerThread;

  /**
   * Random prefix of the record ids. An id is this prefix plus a sequence number, so it is unique
   * across processes.
   */
  private final String idPrefix =
      Long.toString(new SecureRandom().nextLong() >>> 1, Character.MAX_RADIX);

  private final Path directory;
  private long sequenceNumber;

  /** Counts the records that are queued or being written. */
  private final AtomicInteger unwritten = new AtomicInteger();

  /**
   * Decides whether an old file may be deleted. Until {@link #restrictDeletionTo} is called, every
   * old file may be deleted.
   */
  private volatile Predicate<Path> mayDeleteOldFile = file -> true;

  private volatile @Nullable HdfsAuditFallback fallback;

  /** Whether the last lines went to the fallback. */
  private volatile boolean isUsingFallback;

  private volatile boolean isWriteFailing;
  private volatile boolean closed;

  /**
   * An element of the queue. An element holds either an audit record or a latch. A flushing caller
   * waits on the latch until all earlier records are written.
   */
  private record QueueItem(@Nullable AuditRecord entry, @Nullable CountDownLatch flushLatch) {}

  public FileAuditLog(
      Path directory,
      long maxFileBytes,
      int maxFiles,
      int queueCapacity,
      WhenQueueFull whenQueueFull) {
    this(
        directory,
        maxFileBytes,
        maxFiles,
        queueCapacity,
        whenQueueFull,
        new AuditEventFormat("nyala_hive", localHostName(), StatementRecording.REDACTED),
        false);
  }

  private FileAuditLog(
      Path directory,
      long maxFileBytes,
      int maxFiles,
      int queueCapacity,
      WhenQueueFull whenQueueFull,
      AuditEventFormat eventFormat,
      boolean copiesToLogger) {
    this.copiesToLogger = copiesToLogger;
    this.directory = directory;
    this.eventFormat = eventFormat;
    this.queue = new ArrayBlockingQueue<>(queueCapacity);
    this.whenQueueFull = whenQueueFull;
    this.rotatingFile =
        new RotatingFile(
            directory,
            "audit",
            maxFileBytes,
            maxFiles,
            InstantSource.system(),
            old -> mayDeleteOldFile.test(old));
    this.writerThread = DaemonThreads.create(this::runWriter, "audit-writer");
    writerThread.start();
  }

  /** Opens the audit log of this process in {@code <nyala.work.dir>/audit}. */
  public static FileAuditLog open(SiteConfiguration configuration) {
    String whenFullSetting = configuration.get(SecurityKeys.AUDIT_WHEN_QUEUE_FULL);
    WhenQueueFull whenFull =
        switch (whenFullSetting) {
          case "block" -> WhenQueueFull.BLOCK;
          case "deny" -> WhenQueueFull.DENY;
          default ->
              throw new NyalaException(
                  ErrorCode.INVALID_CONFIGURATION,
                  "nyala.audit.queue.full is '" + whenFullSetting + "'. Set it to block or deny.");
        };
    return new FileAuditLog(
        Path.of(configuration.get(SecurityKeys.WORK_DIR), "audit"),
        configuration.get(SecurityKeys.AUDIT_FILE_BYTES),
        configuration.get(SecurityKeys.AUDIT_FILE_COUNT),
        configuration.get(SecurityKeys.AUDIT_QUEUE_CAPACITY),
        whenFull,
        new AuditEventFormat(
            configuration.get(SecurityKeys.POLICY_SERVICE),
            localHostName(),
            StatementRecording.from(configuration)),
        configuration.get(SecurityKeys.AUDIT_COPY_TO_LOGGER));
  }

  /** Returns the name under which this host appears in the audit. */
  public static String localHostName() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      return "unknown";
    }
  }

  /**
   * Returns the day of the events in an audit file, as {@code yyyy-MM-dd} in UTC. The day is taken
   * from the file's name.
   *
   * @param file name of the file
   * @return empty if the name is not that of an audit file
   */
  public static Optional<String> dayOfFileName(String file) {
    Matcher matcher = FILE_NAME.matcher(file);
    return matcher.matches()
        ? Optional.of(matcher.group(1) + "-" + matcher.group(2) + "-" + matcher.group(3))
        : Optional.empty();
  }

  /** Returns the local directory that holds the audit files. */
  public Path directory() {
    return directory;
  }

  /**
   * Allows an old audit file to be deleted only if it has a copy elsewhere, such as in HDFS.
   *
   * @param hasCopy returns whether a file has a copy; called on the writer's thread and must not
   *     block
   */
  public void restrictDeletionTo(Predicate<Path> hasCopy) {
    mayDeleteOldFile = hasCopy;
  }

  /** Returns whether the local disk has refused the last records, or the queue is full. */
  public boolean isFailing() {
    return isWriteFailing || isUsingFallback || queue.remainingCapacity() == 0;
  }

  /** Sets the destination of the records that the local disk does not accept. */
  void setFallback(HdfsAuditFallback fallback) {
    this.fallback = fallback;
  }

  /**
   * Waits until all records that were queued before this call are written.
   *
   * @return false if the wait timed out or was interrupted
   */
  public boolean flush(Duration timeout) {
    CountDownLatch flushLatch = new CountDownLatch(1);
    try {
      return queue.offer(new QueueItem(null, flushLatch), timeout.toMillis(), TimeUnit.MILLISECONDS)
          && flushLatch.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Returns at once if the writer has caught up, as it usually does while a query is planned. */
  @Override
  public void awaitWritten() {
    for (int seconds = 1; unwritten.get() > 0 && !flush(Duration.ofSeconds(1)); seconds++) {
      if (isWriteFailing
          || closed
          || Thread.currentThread().isInterrupted()
          || (whenQueueFull == WhenQueueFull.DENY && seconds >= MAX_WAIT_SECONDS)) {
        throw auditUnavailableError(
            "The audit log cannot be written now, so access is denied. Retry later.");
      }
    }
  }

  @Override
  public void record(AuditRecord record) {
    unwritten.incrementAndGet();
    try {
      enqueue(record);
    } catch (RuntimeException e) {
      unwritten.decrementAndGet();
      throw e;
    }
  }

  private void enqueue(AuditRecord record) {
    QueueItem entry = new QueueItem(record, null);
    if (isWriteFailing) {
      throw auditUnavailableError("The audit log cannot be written, so all access is denied.");
    }
    if (closed) {
      throw auditUnavailableError("The audit log is closed, so all access is denied.");
    }
    if (!queue.offer(entry)) {
      if (whenQueueFull == WhenQueueFull.DENY) {
        throw auditUnavailableError("The audit queue is full, so access is denied. Retry later.");
      }
      enqueueBlocking(entry);
    }
    // The writer thread may have stopped after "closed" was checked and before the entry was
    // queued. If the entry is still in the queue, it was not written.
    if (closed && queue.remove(entry)) {
      throw auditUnavailableError("The audit log is closed, so all access is denied.");
    }
  }

  @Override
  public boolean offer(AuditRecord entry) {
    unwritten.incrementAndGet();
    boolean isAccepted = !isWriteFailing && !closed && queue.offer(new QueueItem(entry, null));
    if (!isAccepted) {
      unwritten.decrementAndGet();
    }
    return isAccepted;
  }

  private void enqueueBlocking(QueueItem entry) {
    try {
      while (!queue.offer(entry, 100, TimeUnit.MILLISECONDS)) {
        if (isWriteFailing || closed) {
          throw auditUnavailableError("The audit log cannot be written, so all access is denied.");
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw auditUnavailableError(
          "Interrupted while waiting for the audit log, so access is denied.");
    }
  }

  private static NyalaException auditUnavailableError(String message) {
    return new NyalaException(ErrorCode.POLICY_UNAVAILABLE, message);
  }

  @Override
  public void close() {
    closed = true;
    try {
      writerThread.join(CLOSE_TIMEOUT_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void runWriter() {
    List<QueueItem> batch = new ArrayList<>(MAX_BATCH_SIZE);
    try (rotatingFile) {
      while (!closed || !queue.isEmpty()) {
        takeBatch(batch);
        writeBatch(batch);
        batch.clear();
      }
    } catch (InterruptedException e) {
      isWriteFailing = true;
    } catch (IOException e) {
      isWriteFailing = true;
      log.error("The audit log has stopped with an error. Its last records may be lost", e);
    }
  }

  private void takeBatch(List<QueueItem> batch) throws InterruptedException {
    QueueItem first = queue.poll(200, TimeUnit.MILLISECONDS);
    if (first != null) {
      batch.add(first);
      queue.drainTo(batch, MAX_BATCH_SIZE - 1);
    }
  }

  private void writeBatch(List<QueueItem> batch) throws IOException, InterruptedException {
    byte[] lines = encodeLines(batch);
    writeWithRetries(ByteBuffer.wrap(lines));
    if (copiesToLogger) {
      new String(lines, StandardCharsets.UTF_8).lines().forEach(AUDIT_LOGGER::info);
    }
    for (QueueItem item : batch) {
      if (item.flushLatch() != null) {
        item.flushLatch().countDown();
      } else {
        unwritten.decrementAndGet();
      }
    }
  }

  /**
   * Writes each line once. Callers are refused only after a second failure, because a single failed
   * write to HDFS is usually repaired by the next attempt.
   *
   * @throws IOException if the log is closed while writes fail
   */
  private void writeWithRetries(ByteBuffer lines) throws IOException, InterruptedException {
    for (boolean isRetry = false; lines.hasRemaining(); isRetry = true) {
      try {
        writeToDiskOrFallback(lines);
      } catch (IOException | RuntimeException e) {
        if (!isRetry) {
          continue;
        }
        if (closed) {
          throw new IOException("The audit log cannot be written", e);
        }
        if (!isWriteFailing) {
          log.error("The audit log cannot be written, so all access is denied", e);
        }
        isWriteFailing = true;
        TimeUnit.MILLISECONDS.sleep(500);
      }
    }
    isWriteFailing = false;
  }

  private void writeToDiskOrFallback(ByteBuffer lines) throws IOException {
    HdfsAuditFallback hdfs = fallback;
    if (hdfs == null) {
      rotatingFile.append(lines);
      return;
    }
    hdfs.recover(lines);
    if (!lines.hasRemaining()) {
      return;
    }
    try {
      rotatingFile.append(lines);
      if (isUsingFallback) {
        log.info("Audit records are written to {} again", directory);
      }
      isUsingFallback = false;
    } catch (IOException e) {
      if (!isUsingFallback) {
        log.warn(
            "Audit records go directly to HDFS, because {} cannot be written: {}",
            directory,
            e.toString());
      }
      isUsingFallback = true;
      hdfs.append(lines);
    }
  }

  private byte[] encodeLines(List<QueueItem> batch) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(512 * batch.size());
    for (QueueItem item : batch) {
      if (item.entry() == null) {
        continue;
      }
      for (AuditRecord part : AuditEventFormat.split(item.entry())) {
        try (JsonGenerator json = JSON.createGenerator(bytes)) {
          json.disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);
          String id = idPrefix + "-" + Long.toString(++sequenceNumber, Character.MAX_RADIX);
          eventFormat.write(json, part, id, sequenceNumber);
        }
        bytes.write('\n');
      }
    }
    return bytes.toByteArray();
  }
}
