package io.nyala.engine.operator.join;

import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.column.RowStore;
import io.nyala.engine.page.PageCodec;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.plan.JoinKind;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.vector.VectorBatch;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Handles data skew by copying the build rows of frequent keys between the tasks of a join. Hash
 * partitioning assigns each key to one task. A very frequent key overloads that task. Other tasks
 * can take over some probe rows of the key if these tasks have a copy of the key's build rows. This
 * class exports the build rows of keys assigned to this task, and imports those of keys assigned to
 * other tasks. Thread-safe.
 */
public final class ReplicatedBuildRows {
  /** Largest number of build rows of one key that are copied to other tasks. */
  private static final int MAX_ROWS_PER_KEY = 1 << 14;

  private static final int MAX_BYTES_PER_KEY = 1 << 20;
  private static final int ROWS_PER_CANCELLATION_CHECK = 4096;
  private static final long READY_TIMEOUT_MILLIS = 2_000;

  private final JoinBridge bridge;
  private final JoinProperties properties;
  private final MemoryContext memory;
  private final CancellationToken cancellation;

  /**
   * Creates an instance for one task of a join.
   *
   * @param memory accounts for the imported rows and for rows that are being exported; the caller
   *     closes it
   */
  public ReplicatedBuildRows(
      JoinBridge bridge,
      JoinProperties properties,
      MemoryContext memory,
      CancellationToken cancellation) {
    this.bridge = bridge;
    this.properties = properties;
    this.memory = memory;
    this.cancellation = cancellation;
  }

  /**
   * Returns whether the join kind permits copying build rows to other tasks. The result is false
   * for joins that must track which build rows have matched. A mark join qualifies, because it is
   * partitioned only by null-safe keys.
   */
  public static boolean supportsJoinKind(JoinKind kind) {
    return !kind.outputsBuildRowsWithoutProbeRow();
  }

  /** Returns whether the build side is complete, which {@link #exportRows} requires. */
  public boolean isBuildSideComplete() {
    return bridge.isReady();
  }

  /**
   * Returns a future that completes when the build side is complete, or after a timeout. Call
   * {@link #isBuildSideComplete} to tell which happened.
   */
  public CompletableFuture<Void> whenReadyOrTimedOut() {
    return bridge
        .ready()
        .copy()
        .completeOnTimeout(null, READY_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
  }

  /**
   * Returns all build rows whose keys have the given hash, serialized by {@link PageCodec}. Returns
   * an empty Optional if the rows cannot be exported, for example because there are too many of
   * them or because the join has spilled build rows.
   *
   * @param keyIndexes the join keys from which {@code hash} is computed, in the order in which they
   *     are hashed; each element is an index into the join's list of keys
   */
  public Optional<byte[]> exportRows(List<Integer> keyIndexes, long hash) {
    try {
      if (!bridge.isReady() || !bridge.tryAcquireTable()) {
        return Optional.empty();
      }
    } catch (NyalaException failed) {
      return Optional.empty();
    }
    try {
      return bridge.spilledJoin() == null
          ? encodeRowsWithHash(
              bridge.table().rows(), keyColumns(keyIndexes, properties.buildKeyColumns()), hash)
          : Optional.empty();
    } catch (NyalaException taskEnded) {
      return Optional.empty(); // the task and its memory account were closed
    } finally {
      bridge.releaseTable();
    }
  }

  private Optional<byte[]> encodeRowsWithHash(RowStore rows, int[] columns, long hash) {
    int[] found = new int[MAX_ROWS_PER_KEY];
    int count = 0;
    long[] hashes = new long[ROWS_PER_CANCELLATION_CHECK];
    for (int from = 0; from < rows.size(); from += ROWS_PER_CANCELLATION_CHECK) {
      cancellation.check();
      int step = Math.min(ROWS_PER_CANCELLATION_CHECK, rows.size() - from);
      rows.hash(columns, from, step, hashes);
      for (int i = 0; i < step; i++) {
        if (hashes[i] == hash) {
          if (count == MAX_ROWS_PER_KEY) {
            return Optional.empty();
          }
          found[count++] = from + i;
        }
      }
    }
    long bytes = 2 * rows.gatherResultBytes(found, count); // the rows and their encoded copy
    if (bytes > MAX_BYTES_PER_KEY || !memory.tryReserve(bytes)) {
      return Optional.empty();
    }
    try {
      return Optional.of(PageCodec.encode(rows.gather(found, count)));
    } finally {
      memory.release(bytes);
    }
  }

  private static int[] keyColumns(List<Integer> keyIndexes, int[] columnByKey) {
    return keyIndexes.stream().mapToInt(key -> columnByKey[key]).toArray();
  }

  /**
   * Stores a copy of all build rows of a key that is assigned to another task.
   *
   * @return false if the rows were not accepted, for example for lack of memory; probe rows with
   *     this key must then not be sent to this task
   */
  public boolean importRows(List<Integer> keyIndexes, long hash, VectorBatch rows) {
    RowStore store = new RowStore(properties.buildTypes());
    int[] all = IntStream.range(0, properties.buildTypes().size()).toArray();
    DecodedColumn[] columns = DecodedColumn.of(rows, all);
    long bytes =
        store.growthBytes(columns, rows.size())
            + JoinTable.maxBytesToBuild(properties, rows.size());
    try {
      if (!memory.tryReserve(bytes)) {
        return false;
      }
      store.append(columns, null, rows.size());
      JoinTable table = JoinTable.build(store, properties, false, cancellation);
      bytes += table.tryAddRangeIndex(properties, memory, cancellation);
      if (bridge.acceptReplicatedKey(
          new ReplicatedKey(keyColumns(keyIndexes, properties.probeKeyColumns()), hash, table))) {
        return true;
      }
      memory.release(bytes);
      return false;
    } catch (NyalaException taskEnded) {
      return false;
    }
  }
}
