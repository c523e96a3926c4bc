package io.nyala.server.result;

import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.VectorBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Stores a 64-bit hash of each row of a result, in row order. If the query runs again after a
 * failure, the hashes identify the rows that the client already has. A background thread can copy
 * the log to a shared file (the failover file), so that another coordinator can continue the
 * result.
 *
 * <p>The first 4 MiB stay in memory, and the rest goes to disk. The log stops growing at {@link
 * #MAX_ROWS}, or when memory and disk are full; a full log never fails a query. Thread-safe.
 */
public final class RowHashLog implements AutoCloseable {
  /** The number of rows after which the log stops growing. A full log takes 128 MiB. */
  public static final int MAX_ROWS = 16 << 20;

  private static final int CHUNK_ROWS = 32 << 10;
  private static final long CHUNK_BYTES = (long) CHUNK_ROWS * Long.BYTES;
  private static final int CHUNKS_IN_MEMORY = 16;

  private final MemoryContext memory;
  private final @Nullable RowsOnDisk disk;
  private final List<Chunk> fullChunks = new ArrayList<>();
  private long[] lastChunk = new long[0];
  private int lastChunkRows;

  /** The number of rows that {@link #takeHashesToCopy} has returned. */
  private long rowsTakenForCopying;

  private long copiedRows;
  private boolean closed;

  /** Holds the hashes of {@link #CHUNK_ROWS} rows, either in memory or on disk. */
  @SuppressWarnings("ArrayRecordComponent") // equals() is never called on this record
  private record Chunk(long @Nullable [] hashes, RowsOnDisk.@Nullable BatchLocation location) {}

  /** The hashes of consecutive rows. */
  @SuppressWarnings("ArrayRecordComponent") // equals() is never called on this record
  public record HashRange(long firstRow, long[] hashes) {}

  /**
   * @param disk the disk storage, which only this log uses and which is closed with the log; null
   *     if the hashes must stay in memory
   */
  public RowHashLog(MemoryContext memory, @Nullable RowsOnDisk disk) {
    this.memory = memory;
    this.disk = disk;
  }

  /** Returns the number of row hashes in the log. */
  public synchronized long size() {
    return (long) fullChunks.size() * CHUNK_ROWS + lastChunkRows;
  }

  /**
   * Adds the hashes of {@code count} consecutive rows. Does nothing unless {@code firstRow} is the
   * row directly after the log's last row.
   */
  public synchronized void append(long firstRow, long[] hashes, int count) {
    if (closed || firstRow != size()) {
      return;
    }
    int done = 0;
    while (done < count && (lastChunkRows < CHUNK_ROWS || tryStartNextChunk())) {
      int rows = Math.min(count - done, CHUNK_ROWS - lastChunkRows);
      if (lastChunk.length < lastChunkRows + rows) {
        int doubled = Math.min(CHUNK_ROWS, 2 * lastChunk.length);
        lastChunk = Arrays.copyOf(lastChunk, Math.max(doubled, lastChunkRows + rows));
      }
      System.arraycopy(hashes, done, lastChunk, lastChunkRows, rows);
      lastChunkRows += rows;
      done += rows;
    }
  }

  /**
   * Stores the last chunk, which is full, and starts an empty one. Returns false if there is no
   * room.
   */
  private boolean tryStartNextChunk() {
    if (size() >= MAX_ROWS) {
      return false;
    }
    boolean prefersDisk = fullChunks.size() >= CHUNKS_IN_MEMORY || memory.isNearLimit();
    RowsOnDisk.BatchLocation location =
        disk != null && prefersDisk
            ? disk.write(new VectorBatch(CHUNK_ROWS, new LongVector(CHUNK_ROWS, null, lastChunk)))
            : null;
    if (location != null) {
      fullChunks.add(new Chunk(null, location));
    } else if (!memory.isNearLimit() && memory.tryReserve(CHUNK_BYTES)) {
      fullChunks.add(new Chunk(lastChunk, null));
      lastChunk = new long[CHUNK_ROWS];
    } else {
      return false;
    }
    lastChunkRows = 0;
    return true;
  }

  /** Keeps only the first {@code rows} hashes. */
  public synchronized void truncate(long rows) {
    if (rows >= size()) {
      return;
    }
    int keptChunks = (int) (rows / CHUNK_ROWS);
    if (keptChunks < fullChunks.size()) {
      lastChunk = hashesOf(fullChunks.get(keptChunks)).clone();
    }
    while (fullChunks.size() > keptChunks) {
      release(fullChunks.remove(fullChunks.size() - 1));
    }
    lastChunkRows = (int) (rows % CHUNK_ROWS);
    rowsTakenForCopying = Math.min(rowsTakenForCopying, rows);
    copiedRows = Math.min(copiedRows, rows);
  }

  private void release(Chunk chunk) {
    if (chunk.location() == null) {
      memory.release(CHUNK_BYTES);
    } else {
      Objects.requireNonNull(disk).drop(chunk.location());
    }
  }

  private long[] hashesOf(Chunk chunk) {
    if (chunk.hashes() != null) {
      return chunk.hashes();
    }
    VectorBatch batch = Objects.requireNonNull(disk).read(Objects.requireNonNull(chunk.location()));
    VectorView view = VectorView.of(batch.column(0));
    long[] hashes = new long[CHUNK_ROWS];
    Arrays.setAll(hashes, view::getLong);
    return hashes;
  }

  /**
   * Returns the hashes from {@code firstRow} to the end of that row's chunk; an empty array at the
   * end of the log.
   *
   * @throws NyalaException if the disk cannot be read
   */
  synchronized long[] read(long firstRow) {
    if (firstRow >= size()) {
      return new long[0];
    }
    int index = (int) (firstRow / CHUNK_ROWS);
    int from = (int) (firstRow % CHUNK_ROWS);
    return index < fullChunks.size()
        ? Arrays.copyOfRange(hashesOf(fullChunks.get(index)), from, CHUNK_ROWS)
        : Arrays.copyOfRange(lastChunk, from, lastChunkRows);
  }

  /**
   * Returns the next hashes to copy to the failover file, or an empty range if there are no new
   * hashes. Only one thread may call this method. After a truncation, the range can begin at a row
   * that an earlier call has returned.
   */
  public synchronized HashRange takeHashesToCopy() {
    HashRange range = new HashRange(rowsTakenForCopying, read(rowsTakenForCopying));
    rowsTakenForCopying += range.hashes().length;
    return range;
  }

  /**
   * Records that the failover file holds all hashes that {@link #takeHashesToCopy} has returned.
   */
  public synchronized void markCopied() {
    copiedRows = rowsTakenForCopying;
  }

  /** Returns the number of rows whose hashes have been copied to the failover file. */
  public synchronized long copiedRows() {
    return copiedRows;
  }

  @Override
  public synchronized void close() {
    closed = true;
    fullChunks.forEach(this::release);
    fullChunks.clear();
    lastChunk = new long[0];
    lastChunkRows = 0;
    if (disk != null) {
      disk.close();
    }
  }
}
