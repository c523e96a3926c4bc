package io.nyala.engine.runtimefilter;

import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.type.DataType;
import io.nyala.spi.wire.WireReader;
import io.nyala.spi.wire.WireWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges join keys between executors, in order to build runtime filters. A runtime filter lets a
 * scan skip rows that the join would drop. If a join runs on several executors, each of its tasks
 * has only a part of the build side's keys. Each task sends its keys to all executors of the query,
 * and each executor combines them for its own scans:
 *
 * <pre>
 *   Join, task 1 ─┬─ keys ─→ executor 1: all keys → scans of the probe side
 *   Join, task 2 ─┴─ keys ─→ executor 2: all keys → scans of the probe side
 * </pre>
 *
 * <p>If a message is lost, results stay correct: scans wait for a short time and then read without
 * the filter. While the tasks are planned, only one thread may use this object, to register the
 * filters. After planning, the class is thread-safe.
 */
public final class JoinKeyExchange {
  /** Exchanges no keys. Used for queries that run on a single executor. */
  public static final JoinKeyExchange NONE =
      new JoinKeyExchange(0, null, work -> {}, message -> {});

  /**
   * Maximum total number of keys that the tasks of a join send. The limit is divided equally among
   * the executors, each of which runs at most one task of the join. A task with more keys than its
   * share sends only its minimum and maximum key.
   */
  private static final int MAX_KEYS = 1 << 20;

  /**
   * Identifies a key column of a join's build side by fragment id, plan node id and column index.
   */
  record KeyColumnId(int fragment, int joinNodeId, int column) {}

  /** Sends the values of one key column from one task of the join to all executors. */
  final class TaskKeySender {
    private final KeyColumnId key;
    private final int taskIndex;
    private final DataType type;
    private boolean published;

    private TaskKeySender(KeyColumnId key, int taskIndex, DataType type) {
      this.key = key;
      this.taskIndex = taskIndex;
      this.type = type;
    }

    DataType type() {
      return type;
    }

    /** Returns the largest number of distinct keys that the task may send. */
    int maxKeyCount() {
      return MAX_KEYS / (otherExecutorCount + 1);
    }

    /**
     * Sends the keys to all executors. Only the first call has an effect.
     *
     * @param taskKeys the task's keys; null if they are not known
     */
    void publish(@Nullable TaskJoinKeys taskKeys) {
      synchronized (this) {
        if (published) {
          return;
        }
        published = true;
      }
      sendToOthers.accept(
          out -> {
            out.writeSignedLong(key.fragment());
            out.writeSignedLong(key.joinNodeId());
            out.writeCount(key.column());
            out.writeCount(taskIndex);
            out.writeBoolean(taskKeys != null);
            if (taskKeys != null) {
              taskKeys.write(out);
            }
          });
      addTaskKeys(key, taskIndex, taskKeys);
    }
  }

  private final int otherExecutorCount;
  private final @Nullable MemoryContext memory;
  private final Executor workers;
  private final Consumer<Consumer<WireWriter>> sendToOthers;
  private final Map<KeyColumnId, JoinKeyCombiner> combinersByKeyColumn = new HashMap<>();

  /**
   * Creates the key exchange of one query on this executor.
   *
   * @param otherExecutorCount number of other executors
   * @param memory memory account for the received keys and the resulting filters; the caller closes
   *     the account
   * @param workers the threads that combine received keys
   * @param sendToOthers sends a message to all other executors, where {@link #receive} reads it
   */
  public JoinKeyExchange(
      int otherExecutorCount,
      @Nullable MemoryContext memory,
      Executor workers,
      Consumer<Consumer<WireWriter>> sendToOthers) {
    this.otherExecutorCount = otherExecutorCount;
    this.memory = memory;
    this.workers = workers;
    this.sendToOthers = sendToOthers;
  }

  boolean isEnabled() {
    return otherExecutorCount > 0;
  }

  TaskKeySender newKeySender(KeyColumnId key, int task, DataType type) {
    return new TaskKeySender(key, task, type);
  }

  /**
   * Requests a runtime filter over the keys of all tasks of the join. Returns an object that holds
   * the filter once all tasks have sent their keys.
   */
  RuntimeFilterSlot requestFilter(KeyColumnId key, DataType type, int taskCount) {
    return combinersByKeyColumn
        .computeIfAbsent(
            key,
            none -> new JoinKeyCombiner(type, taskCount, java.util.Objects.requireNonNull(memory)))
        .runtimeFilterSlot();
  }

  /** Receives the keys that another executor has sent. */
  public void receive(WireReader in) {
    KeyColumnId key =
        new KeyColumnId(in.readSignedInt(), in.readSignedInt(), in.readNonNegativeInt());
    int task = in.readNonNegativeInt();
    if (combinersByKeyColumn.containsKey(key)) {
      TaskJoinKeys taskKeys = in.readBoolean() ? TaskJoinKeys.read(in) : null;
      in.requireEnd();
      workers.execute(() -> addTaskKeys(key, task, taskKeys));
    }
  }

  private void addTaskKeys(KeyColumnId key, int task, @Nullable TaskJoinKeys taskKeys) {
    JoinKeyCombiner keys = combinersByKeyColumn.get(key);
    if (keys != null) {
      keys.add(task, taskKeys);
    }
  }
}
