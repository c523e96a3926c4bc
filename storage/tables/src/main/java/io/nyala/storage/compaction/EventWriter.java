package io.nyala.storage.compaction;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.hdfs.HdfsOutput;
import io.nyala.storage.orc.OrcAcidEventFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hive.ql.exec.vector.ColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.ListColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.MapColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.StructColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.TimestampColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.UnionColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.VectorizedRowBatch;
import org.apache.orc.Writer;

/**
 * Writes one ORC file of events (inserted rows or keys of deleted rows). The writer takes the
 * selected rows directly from the batches of the readers, so that no value is copied or converted.
 * Only one thread may use a writer.
 */
final class EventWriter implements Closeable {
  private static final int NANOS_PER_MILLI = 1_000_000;

  private final FSDataOutputStream stream;
  private final Writer writer;
  private final boolean isDeleteFile;
  private long eventCount;

  private EventWriter(FSDataOutputStream stream, Writer writer, boolean isDeleteFile) {
    this.stream = stream;
    this.writer = writer;
    this.isDeleteFile = isDeleteFile;
  }

  /**
   * The properties of a new file.
   *
   * @param isDeleteFile whether the file lists deleted rows
   * @param usesProlepticCalendar whether the input batches hold dates in the proleptic Gregorian
   *     calendar instead of the hybrid Julian/Gregorian calendar
   * @param heapBytes limit for the writer's buffers
   */
  record Settings(boolean isDeleteFile, boolean usesProlepticCalendar, long heapBytes) {}

  static EventWriter create(
      OrcAcidEventFiles orc, FileSystem fileSystem, Path path, Settings settings)
      throws IOException {
    FSDataOutputStream stream = HdfsOutput.create(fileSystem, path, false);
    try {
      Writer writer =
          orc.createEventWriter(
              stream, path, settings.usesProlepticCalendar(), settings.heapBytes());
      return new EventWriter(stream, writer, settings.isDeleteFile());
    } catch (IOException | RuntimeException e) {
      stream.close();
      throw e;
    }
  }

  /** Appends the events at the first {@code count} positions in {@code batch.selected}. */
  void write(VectorizedRowBatch batch, int count) throws IOException {
    if (count == 0) {
      return;
    }
    int size = batch.size;
    batch.selectedInUse = true;
    batch.size = count;
    writer.addRowBatch(batch);
    batch.selectedInUse = false;
    batch.size = size;
    eventCount += count;
  }

  /**
   * Checks that the timestamps of a column can be written.
   *
   * <p>ORC stores the seconds since 1970 rounded toward zero. A timestamp with a fraction in the
   * last second before 1970 (UTC) is therefore read back one second too late.
   *
   * <p>An input file can still hold such a value, for example 1969-12-31 23:59:59.5, if it was
   * written in a time zone other than UTC. In that zone, this local time is not in the last second
   * before the epoch. The output file is written in UTC and cannot store that value.
   *
   * @throws NyalaException NOT_SUPPORTED
   */
  static void requireWritableTimestamps(ColumnVector column, int size) {
    if (column.isRepeating && !column.noNulls && column.isNull[0]) {
      return;
    }
    if (column instanceof TimestampColumnVector times) {
      requireWritableValues(times, times.isRepeating ? Math.min(1, size) : size);
    } else if (column instanceof StructColumnVector struct) {
      for (ColumnVector field : struct.fields) {
        requireWritableTimestamps(field, size);
      }
    } else if (column instanceof UnionColumnVector union) {
      for (ColumnVector member : union.fields) {
        requireWritableTimestamps(member, size);
      }
    } else if (column instanceof ListColumnVector list) {
      requireWritableTimestamps(list.child, list.childCount);
    } else if (column instanceof MapColumnVector map) {
      requireWritableTimestamps(map.keys, map.childCount);
      requireWritableTimestamps(map.values, map.childCount);
    }
  }

  private static void requireWritableValues(TimestampColumnVector times, int size) {
    for (int i = 0; i < size; i++) {
      if (Math.floorDiv(times.time[i], 1_000L) == -1
          && times.nanos[i] >= NANOS_PER_MILLI
          && (times.noNulls || !times.isNull[i])) {
        throw new NyalaException(
            ErrorCode.NOT_SUPPORTED,
            "Cannot compact the table: a timestamp would change, because ORC files in UTC "
                + "cannot store 1969-12-31 23:59:59 with fractional seconds. Replace the "
                + "rows with INSERT OVERWRITE");
      }
    }
  }

  /** Completes the file and returns the number of its events. */
  long finish() throws IOException {
    // The value of hive.acid.stats holds the numbers of inserts, updates and deletes. Hive skips a
    // delete delta whose number of deletes is 0.
    addMetadata("hive.acid.stats", isDeleteFile ? "0,0," + eventCount : eventCount + ",0,0");
    addMetadata("hive.acid.version", "2");
    writer.close();
    return eventCount;
  }

  private void addMetadata(String key, String value) {
    writer.addUserMetadata(key, StandardCharsets.UTF_8.encode(value));
  }

  /** Closes the file, which is incomplete unless {@link #finish} was called. */
  @Override
  public void close() throws IOException {
    stream.close();
  }
}
