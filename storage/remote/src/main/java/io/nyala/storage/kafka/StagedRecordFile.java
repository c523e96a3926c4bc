package io.nyala.storage.kafka;

import io.nyala.spi.source.RemoteReport;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.UUID;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the records of one task in a file until the coordinator sends them. Each record consists
 * of partition, timestamp, key and value. The file is deleted when its INSERT ends.
 */
final class StagedRecordFile implements RecordTarget {
  private static final Logger LOG = LoggerFactory.getLogger(StagedRecordFile.class);
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int NULL_LENGTH = -1;

  private final String fileName = UUID.randomUUID().toString();
  private final DataOutputStream out;
  private long payloadBytes;

  StagedRecordFile(FileSystem fileSystem, Path directory) throws IOException {
    this.out =
        new DataOutputStream(
            new BufferedOutputStream(
                fileSystem.create(new Path(directory, fileName), false), BUFFER_BYTES));
  }

  @Override
  public void send(int partition, long timestamp, byte @Nullable [] key, byte[] value)
      throws IOException {
    out.writeInt(partition);
    out.writeLong(timestamp);
    out.writeInt(key == null ? NULL_LENGTH : key.length);
    if (key != null) {
      out.write(key);
      payloadBytes += key.length;
    }
    out.writeInt(value.length);
    out.write(value);
    payloadBytes += value.length;
  }

  @Override
  public Map<String, String> finish() throws IOException {
    out.close();
    return Map.of("file", fileName, "bytes", Long.toString(payloadBytes));
  }

  @Override
  public void close() {
    try {
      out.close();
    } catch (IOException e) {
      LOG.debug("Closing a staging file failed", e); // The coordinator deletes the directory.
    }
  }

  static long payloadBytes(RemoteReport report) {
    return Long.parseLong(report.details().get("bytes"));
  }

  /** Reads the file that a task's report names, and sends its records to {@code target}. */
  static void replay(
      FileSystem fileSystem, Path directory, RemoteReport report, RecordTarget target)
      throws IOException {
    Path file = new Path(directory, report.details().get("file"));
    try (DataInputStream in =
        new DataInputStream(new BufferedInputStream(fileSystem.open(file), BUFFER_BYTES))) {
      for (long i = 0; i < report.rows(); i++) {
        int partition = in.readInt();
        long timestamp = in.readLong();
        int keyLength = in.readInt();
        byte[] key = keyLength == NULL_LENGTH ? null : read(in, keyLength);
        target.send(partition, timestamp, key, read(in, in.readInt()));
      }
    }
  }

  private static byte[] read(DataInputStream in, int length) throws IOException {
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    return bytes;
  }
}
