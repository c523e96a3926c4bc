package io.nyala.server.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.util.concurrent.Uninterruptibles;
import io.nyala.engine.cluster.StoreUnavailableException;
import io.nyala.engine.cluster.VersionedRecords;
import io.nyala.spi.process.DaemonThreads;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a copy of records in HDFS, and puts them back when ZooKeeper has lost its data. It serves
 * records whose absence would lift a restriction. A marker beside them tells that the store is
 * complete. Without the marker, all requests fail until the copies are back. Thread-safe.
 *
 * <p>Only this object's threads call HDFS, so an outage of HDFS delays a write for a few seconds at
 * most. The copy then follows later.
 */
public final class CopiedRecords implements VersionedRecords, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CopiedRecords.class);
  private static final String MARKER = "complete";

  /** Vanishes if ZooKeeper loses its data again during a restoration. */
  private static final String WITNESS = "begun";

  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long RETRY_SECONDS = 10;

  private final VersionedRecords store;
  private final RecordFiles files;
  private final List<String> topNames;
  private final ScheduledExecutorService threads =
      Executors.newScheduledThreadPool(2, DaemonThreads.namedFactory("nyala-record-copies"));

  /** The records whose copy may be outdated. */
  private final Set<String> pending = ConcurrentHashMap.newKeySet();

  private volatile boolean hasComparedAll;
  private volatile boolean awaitsCopies = true;
  private volatile long restorationStartNanos;
  private Future<?> restoration = CompletableFuture.completedFuture(null); // guarded by this

  /**
   * @param topNames the records and directories that callers use
   */
  public CopiedRecords(VersionedRecords store, RecordFiles files, String... topNames) {
    this.store = store;
    this.files = files;
    this.topNames = List.of(topNames);
  }

  /** Starts the periodic runs of {@link #catchUp}. */
  public CopiedRecords start() {
    var unused = threads.scheduleWithFixedDelay(this::catchUp, 0, RETRY_SECONDS, TimeUnit.SECONDS);
    return this;
  }

  /** Leaves the copies to {@link #catchUp}, for records that are written by the thousand. */
  public CopiedRecords copyInBackground() {
    awaitsCopies = false;
    return this;
  }

  @Override
  public Optional<StoredRecord> read(String name) {
    return store.read(name).or(() -> inCompleteStore(() -> store.read(name)));
  }

  @Override
  public List<String> list(String directory) {
    return inCompleteStore(() -> store.list(directory));
  }

  @Override
  public boolean create(String name, byte[] content) {
    return write(name, () -> store.create(name, content));
  }

  @Override
  public boolean replace(String name, int version, byte[] content) {
    return write(name, () -> store.replace(name, version, content));
  }

  @Override
  public boolean delete(String name, int version) {
    return write(name, () -> store.delete(name, version));
  }

  @Override
  public void announce(String instanceId) {
    store.announce(instanceId);
  }

  @Override
  public Set<String> liveCoordinators() {
    return store.liveCoordinators();
  }

  /** Each restoration has its own marker, so equal markers exclude a loss during the request. */
  private <T> T inCompleteStore(Supplier<T> request) {
    byte[] marker = contentOf(store.read(MARKER));
    if (marker.length == 0) {
      // A long restoration must not delay every query.
      await(this::startRestoration, () -> restorationStartNanos + WAIT_NANOS - System.nanoTime());
      marker = contentOf(store.read(MARKER));
    }
    if (marker.length > 0) {
      T answer = request.get();
      if (Arrays.equals(marker, contentOf(store.read(MARKER)))) {
        return answer;
      }
    }
    throw new StoreUnavailableException("ZooKeeper has just lost its data; try again", null);
  }

  private static byte[] contentOf(Optional<StoredRecord> stored) {
    return stored.map(StoredRecord::content).orElse(new byte[0]);
  }

  private synchronized Future<?> startRestoration() {
    if (restoration.isDone()) {
      restorationStartNanos = System.nanoTime();
      restoration = threads.submit(this::restore);
    }
    return restoration;
  }

  private boolean restore() throws IOException {
    byte[] id = UUID.randomUUID().toString().getBytes(UTF_8);
    boolean unused = store.create(WITNESS, id);
    byte[] witness = contentOf(store.read(WITNESS));
    files.forEach(
        (name, content) -> {
          if (store.read(MARKER).isEmpty() && store.create(name, content)) {
            LOG.warn(
                "ZooKeeper had lost the record {}; restored it from {}", name, files.directory());
          }
        });
    return witness.length > 0
        && Arrays.equals(witness, contentOf(store.read(WITNESS)))
        && store.create(MARKER, id);
  }

  private void await(Supplier<Future<?>> task, LongSupplier nanos) {
    try {
      Uninterruptibles.getUninterruptibly(task.get(), nanos.getAsLong(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
      throw new StoreUnavailableException(
          "ZooKeeper and its copy in "
              + files.directory()
              + " do not agree yet: "
              + (e.getCause() == null ? "copying takes longer" : e.getCause().getMessage()),
          e);
    }
  }

  private boolean write(String name, BooleanSupplier change) {
    boolean isWritten;
    try {
      isWritten = inCompleteStore(change::getAsBoolean);
    } finally {
      pending.add(name); // A write that has failed may have taken effect.
    }
    if (!awaitsCopies) {
      return isWritten;
    }
    try {
      await(
          () ->
              threads.submit(
                  () -> {
                    copy(name);
                    return name;
                  }),
          () -> WAIT_NANOS);
    } catch (StoreUnavailableException e) {
      LOG.warn("{}", e.getMessage());
    }
    return isWritten;
  }

  /** Reads the record again afterwards, because the file may have replaced a newer copy. */
  private void copy(String name) throws IOException {
    pending.remove(name);
    try {
      byte[] content = contentOf(read(name));
      byte[] copied;
      do {
        files.put(name, content);
        copied = content;
        content = contentOf(read(name));
      } while (!Arrays.equals(content, copied));
    } catch (IOException | RuntimeException e) {
      pending.add(name);
      throw e;
    }
  }

  /**
   * Repeats the copies that have failed. The first run compares all records, because a crashed or
   * older coordinator may have changed some without a copy.
   */
  void catchUp() {
    try {
      if (!hasComparedAll) {
        topNames.forEach(this::addRecordsAt);
        copyPending(); // This also repairs damaged files.
        files.forEach(
            (name, content) -> {
              if (read(name).isEmpty()) {
                pending.add(name);
              }
            });
        hasComparedAll = true;
      }
      copyPending();
    } catch (IOException | RuntimeException e) { // an uncaught failure would end the periodic runs
      LOG.warn("Cannot update the copies in {} yet: {}", files.directory(), e.getMessage());
    }
  }

  private void addRecordsAt(String name) {
    if (contentOf(read(name)).length > 0) {
      pending.add(name);
    } else {
      list(name).forEach(child -> addRecordsAt(name + "/" + child));
    }
  }

  private void copyPending() throws IOException {
    for (String name : List.copyOf(pending)) {
      copy(name);
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
