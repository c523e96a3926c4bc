package io.nyala.server.result;

import static java.util.Objects.requireNonNull;

import io.nyala.spi.cost.Cost;
import io.nyala.spi.cost.MemoryIntegral;
import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.vector.VectorBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds consecutive batches of one result, each either in memory or on disk. The caller decides
 * where a batch goes, and when it is dropped. The methods may block on the disk. Not thread-safe.
 */
public final class BufferedBatches implements AutoCloseable {
  /**
   * A buffered batch. Either {@code batch} holds its rows in memory, or {@code diskLocation} says
   * where they are on disk; the other component is null. {@code offset} is the position of the
   * batch's first row in the result.
   */
  public record Entry(
      long offset,
      int rowCount,
      @Nullable VectorBatch batch,
      long bytesInMemory,
      RowsOnDisk.@Nullable BatchLocation diskLocation) {
    public long endOffset() {
      return offset + rowCount;
    }
  }

  private final Deque<Entry> entries = new ArrayDeque<>();
  private final MemoryContext memory;
  private final @Nullable RowsOnDisk disk;
  private final MemoryIntegral memoryOverTime = new MemoryIntegral(System::nanoTime);
  private long bytesInMemory;

  /**
   * @param memory the account in which the caller reserves the memory of batches; the caller closes
   *     it
   * @param disk null if all batches must stay in memory
   */
  public BufferedBatches(MemoryContext memory, @Nullable RowsOnDisk disk) {
    this.memory = memory;
    this.disk = disk;
  }

  /** Returns a read-only view of the buffered batches, in the order of their rows. */
  public Collection<Entry> entries() {
    return Collections.unmodifiableCollection(entries);
  }

  public boolean isEmpty() {
    return entries.isEmpty();
  }

  public boolean hasDisk() {
    return disk != null;
  }

  public long bytesInMemory() {
    return bytesInMemory;
  }

  /** Returns the cost of the memory that the batches have taken so far. */
  public Cost memoryCost() {
    return memoryOverTime.cost();
  }

  /** Appends a batch for which the caller has reserved {@code bytes} of memory. */
  public void addInMemory(long offset, VectorBatch batch, long bytes) {
    bytesInMemory += bytes;
    memoryOverTime.recordChange(bytes);
    entries.add(new Entry(offset, batch.size(), batch, bytes, null));
  }

  /** Appends a batch on disk. Returns false if there is no disk, or if the disk has no room. */
  public boolean tryAddOnDisk(long offset, VectorBatch batch) {
    RowsOnDisk.BatchLocation location = disk == null ? null : disk.write(batch);
    if (location != null) {
      entries.add(new Entry(offset, batch.size(), null, 0, location));
    }
    return location != null;
  }

  /**
   * Returns the batch of an entry, from memory or from disk. Only the first {@code
   * entry.rowCount()} rows are valid, because {@link #dropRowsFrom} shortens an entry without
   * copying its batch.
   */
  public VectorBatch read(Entry entry) {
    VectorBatch batch = entry.batch();
    return batch == null ? requireNonNull(disk).read(requireNonNull(entry.diskLocation())) : batch;
  }

  /** Moves as many batches to disk as fit there, and frees their memory. */
  public void moveToDisk() {
    List<Entry> moved = new ArrayList<>(entries);
    try {
      moved.replaceAll(this::moveToDiskIfPossible);
    } finally {
      entries.clear();
      entries.addAll(moved);
    }
  }

  private Entry moveToDiskIfPossible(Entry entry) {
    VectorBatch batch = entry.batch();
    RowsOnDisk.BatchLocation location = batch == null || disk == null ? null : disk.write(batch);
    if (location == null) {
      return entry;
    }
    release(entry);
    return new Entry(entry.offset(), entry.rowCount(), null, 0, location);
  }

  /**
   * Drops each batch whose rows all come before the given row offset. Returns the number of dropped
   * rows.
   */
  public long dropBatchesBefore(long offset) {
    long droppedRows = 0;
    while (!entries.isEmpty() && entries.getFirst().endOffset() <= offset) {
      Entry oldest = entries.removeFirst();
      release(oldest);
      droppedRows += oldest.rowCount();
    }
    return droppedRows;
  }

  /** Drops all rows from an offset on. */
  public void dropRowsFrom(long offset) {
    while (!entries.isEmpty() && entries.getLast().offset() >= offset) {
      release(entries.removeLast());
    }
    if (!entries.isEmpty() && entries.getLast().endOffset() > offset) {
      Entry last = entries.removeLast();
      int keptRows = (int) (offset - last.offset());
      entries.add(
          new Entry(
              last.offset(), keptRows, last.batch(), last.bytesInMemory(), last.diskLocation()));
    }
  }

  private void release(Entry entry) {
    if (entry.diskLocation() != null && disk != null) {
      disk.drop(entry.diskLocation());
    }
    bytesInMemory -= entry.bytesInMemory();
    memoryOverTime.recordChange(-entry.bytesInMemory());
    memory.release(entry.bytesInMemory());
  }

  /**
   * Drops all batches and deletes their files on disk. The memory stays reserved until the caller
   * closes the {@link MemoryContext} that it passed to the constructor.
   */
  @Override
  public void close() {
    entries.clear();
    bytesInMemory = 0;
    if (disk != null) {
      disk.close();
    }
  }
}
