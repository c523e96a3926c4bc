package io.nyala.security.relay;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.ranger.audit.model.AuditEventBase;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the audit files of all processes, and sends their new lines to a destination. The files
 * are the queue: a position advances only after the destination has confirmed the lines before it.
 * Each record is therefore sent at least once. Not thread-safe.
 */
final class AuditRelay {
  private static final Logger LOG = LoggerFactory.getLogger(AuditRelay.class);
  private static final int BATCH_BYTES = 1 << 20;

  private final FileSystem fileSystem;
  private final Path directory;
  private final java.nio.file.Path positionsDirectory;
  private final Predicate<List<AuditEventBase>> destination;

  /**
   * @param directory has a subdirectory of audit files for each day
   * @param destination returns whether it has stored all events
   */
  AuditRelay(
      FileSystem fileSystem,
      Path directory,
      java.nio.file.Path positionsDirectory,
      Predicate<List<AuditEventBase>> destination) {
    this.fileSystem = fileSystem;
    this.directory = directory;
    this.positionsDirectory = positionsDirectory;
    this.destination = destination;
  }

  /** Thrown if the destination has not confirmed a batch. */
  static final class NotConfirmedException extends IOException {
    private static final long serialVersionUID = 1;

    NotConfirmedException() {
      super("Solr does not confirm the records");
    }
  }

  /**
   * Sends what is new in the latest days, newest day first. A file that cannot be read does not
   * hold up the others.
   *
   * @return the number of records that were sent
   * @throws IOException if something is left; the next call continues with it
   */
  long sendNewRecords(int maxDays) throws IOException {
    long sent = 0;
    IOException failure = null;
    List<FileStatus> days = list(directory, FileStatus::isDirectory);
    for (FileStatus day : days.subList(0, Math.min(maxDays, days.size()))) {
      SentPositions positions =
          new SentPositions(positionsDirectory.resolve(day.getPath().getName() + ".properties"));
      for (FileStatus file : list(day.getPath(), AuditRelay::isAuditFile)) {
        try {
          sent += send(file, positions);
        } catch (NotConfirmedException e) {
          throw e;
        } catch (IOException e) {
          failure = e;
        }
      }
    }
    if (failure != null) {
      throw failure;
    }
    return sent;
  }

  private static boolean isAuditFile(FileStatus file) {
    return file.isFile() && file.getPath().getName().endsWith(".jsonl");
  }

  private List<FileStatus> list(Path parent, Predicate<FileStatus> filter) throws IOException {
    try {
      return Arrays.stream(fileSystem.listStatus(parent))
          .filter(filter)
          .sorted(Comparator.comparing(FileStatus::getPath).reversed())
          .toList();
    } catch (FileNotFoundException e) {
      return List.of();
    }
  }

  /** Sends the complete lines behind the file's position. The last line may still be growing. */
  private long send(FileStatus file, SentPositions positions) throws IOException {
    String name = file.getPath().getName();
    long position = positions.of(name);
    if (position >= file.getLen()) {
      return 0;
    }
    long sent = 0;
    try (FSDataInputStream source = fileSystem.open(file.getPath())) {
      source.seek(position);
      InputStream in = new BufferedInputStream(source);
      while (true) {
        List<AuditEventBase> batch = new ArrayList<>();
        int bytes = readBatch(in, batch, name);
        if (bytes == 0) {
          return sent;
        }
        if (!batch.isEmpty() && !destination.test(batch)) {
          throw new NotConfirmedException();
        }
        sent += batch.size();
        position += bytes;
        positions.advance(name, position);
        if (bytes < BATCH_BYTES) {
          return sent; // The stream may stand within a line.
        }
      }
    }
  }

  /** Adds the events of complete lines to the batch, and returns the bytes of these lines. */
  private static int readBatch(InputStream in, List<AuditEventBase> batch, String name)
      throws IOException {
    int bytes = 0;
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next; bytes < BATCH_BYTES && (next = in.read()) >= 0; ) {
      line.write(next);
      if (next == '\n') {
        RangerEvents.parse(line.toByteArray())
            .ifPresentOrElse(batch::add, () -> LOG.warn("{} has a line that is no record", name));
        bytes += line.size();
        line.reset();
      }
    }
    return bytes;
  }
}
