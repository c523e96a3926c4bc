package io.nyala.storage.sink;

import io.nyala.spi.expression.ByteString;
import io.nyala.storage.format.FileWriter;
import io.nyala.storage.format.RowColumn;
import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;
import org.apache.hadoop.fs.Path;

/**
 * Decides which files one sink writes in a partition, and which rows go into them. The files of a
 * partition are numbered; such a number is called a slot. Not thread-safe.
 */
interface FileLayout {
  /** Slot of a row that goes into no file. */
  int NO_SLOT = -1;

  /** Returns the number of slots. */
  int slots();

  /**
   * Assigns the rows of a batch to slots.
   *
   * @param columns all columns of the batch
   * @param partitionOf the partition number of each row
   * @return one or more arrays with the slot of each row; a row can go into several files
   */
  List<int[]> assign(RowColumn[] columns, int[] partitionOf, int size);

  /** Returns the columns of a batch that the writer of a slot takes. */
  RowColumn[] columns(int slot, RowColumn[] all);

  /** Returns the path of a slot's next file below the directory of the partition. */
  String nextFileName(int slot);

  /** Returns the bucket of the rows in a slot; empty if the file's name does not tell it. */
  OptionalInt bucket(int slot);

  /**
   * Returns the path of a new file.
   *
   * @param sinkDirectory the staging directory of this sink
   */
  default Path path(Path sinkDirectory, DynamicPartitions.Partition partition, String fileName) {
    return new Path(
        partition.name().isEmpty() ? sinkDirectory : new Path(sinkDirectory, partition.name()),
        fileName);
  }

  FileWriter open(int slot, DynamicPartitions.Partition partition, Path file) throws IOException;

  /**
   * Returns whether a slot can have only one file in each partition. The rows must then arrive
   * sorted by partition.
   */
  boolean hasOneFilePerSlot();

  /** Returns the size at which a file is completed, so that its slot continues in a new file. */
  default long targetFileBytes() {
    return Long.MAX_VALUE;
  }

  /** Returns the heap bytes that the layout itself holds. */
  default long retainedBytes() {
    return 0;
  }

  /**
   * Called after a file was completed. Unlike other methods, it runs on several threads at a time.
   */
  default void onCompleted(FileWriter writer) {}

  /** Returns {@link SinkReport#icebergRecords}. Called after all files were completed. */
  default List<ByteString> icebergRecords() {
    return List.of();
  }

  /** Returns the files and directories that an aborted sink must delete. */
  default List<Path> pathsToDelete(Path sinkDirectory) {
    return List.of(sinkDirectory);
  }
}
