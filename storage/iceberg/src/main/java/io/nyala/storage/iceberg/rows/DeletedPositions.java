package io.nyala.storage.iceberg.rows;

import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.ColumnView;
import io.nyala.storage.format.deletes.DeletedRowsCache;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * The deleted row positions from one Iceberg position delete file or deletion vector, grouped by
 * data file. Immutable.
 */
final class DeletedPositions implements DeletedRowsCache.DeletedRowSet {
  private static final long[] NO_POSITIONS = {};

  /** Fixed heap overhead for each data file: map entry, String object and array header. */
  private static final long FILE_OVERHEAD_BYTES = 256;

  private final Map<String, long[]> positionsByFile;
  private final long bytes;

  private DeletedPositions(Map<String, long[]> positionsByFile, long bytes) {
    this.positionsByFile = positionsByFile;
    this.bytes = bytes;
  }

  /**
   * Returns the positions of a data file's deleted rows, in ascending order. Callers must not
   * modify the array.
   *
   * @param recordedPath the data file's path exactly as written in the table's metadata
   */
  long[] deletedPositionsOf(String recordedPath) {
    return positionsByFile.getOrDefault(recordedPath, NO_POSITIONS);
  }

  /** Returns the heap bytes that the row positions and file paths use. */
  @Override
  public long bytes() {
    return bytes;
  }

  /**
   * Collects the positions of deleted rows, in any order. The builder reserves memory before it
   * allocates the memory.
   */
  static final class Builder {
    private final MemoryContext memory;
    private final Map<String, FilePositionList> rowsByFile = new HashMap<>();
    private byte[] lastPath = new byte[0];
    private FilePositionList currentFile = new FilePositionList();

    private static final class FilePositionList {
      private long[] positions = NO_POSITIONS;
      private int count;
    }

    Builder(MemoryContext memory) {
      this.memory = memory;
    }

    /** Selects the data file for the following calls to {@link #add(long)}. */
    void selectDataFile(String path) {
      FilePositionList fileRows = rowsByFile.get(path);
      if (fileRows == null) {
        memory.reserve(FILE_OVERHEAD_BYTES + 2L * path.length());
        fileRows = new FilePositionList();
        rowsByFile.put(path, fileRows);
      }
      currentFile = fileRows;
    }

    void add(long row) {
      if (currentFile.count == currentFile.positions.length) {
        int larger = Math.max(16, Math.multiplyExact(currentFile.count, 2));
        memory.reserve((long) Long.BYTES * (larger - currentFile.count));
        currentFile.positions = Arrays.copyOf(currentFile.positions, larger);
      }
      currentFile.positions[currentFile.count++] = row;
    }

    /**
     * Adds a batch of rows from a position delete file. The batch's columns are the data file's
     * path and the row position.
     */
    void add(VectorBatch batch) {
      ColumnView paths = ColumnView.of(batch.column(0));
      ColumnView positions = ColumnView.of(batch.column(1));
      BytesVector texts = (BytesVector) paths.values();
      long[] numbers = ((LongVector) positions.values()).values();
      for (int row = 0; row < batch.size(); row++) {
        if (paths.isNull(row) || positions.isNull(row)) {
          throw new IllegalArgumentException(
              "an entry has NULL as its data file path or row position");
        }
        int start = texts.starts()[paths.position(row)];
        int end = start + texts.lengths()[paths.position(row)];
        if (!Arrays.equals(texts.data(), start, end, lastPath, 0, lastPath.length)) {
          lastPath = Arrays.copyOfRange(texts.data(), start, end);
          selectDataFile(new String(lastPath, StandardCharsets.UTF_8));
        }
        add(numbers[positions.position(row)]);
      }
    }

    DeletedPositions build() {
      Map<String, long[]> sorted = new HashMap<>();
      long bytes = 0;
      for (Map.Entry<String, FilePositionList> file : rowsByFile.entrySet()) {
        long[] numbers = Arrays.copyOf(file.getValue().positions, file.getValue().count);
        file.getValue().positions = NO_POSITIONS;
        Arrays.sort(numbers);
        sorted.put(file.getKey(), numbers);
        bytes +=
            FILE_OVERHEAD_BYTES + 2L * file.getKey().length() + (long) Long.BYTES * numbers.length;
      }
      memory.setReservedBytes(bytes);
      return new DeletedPositions(sorted, bytes);
    }
  }
}
