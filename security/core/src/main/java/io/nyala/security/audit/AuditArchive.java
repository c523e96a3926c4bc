package io.nyala.security.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.io.BufferedReader;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;

/**
 * Reads audit records from files. The files are either the local files of any process's {@link
 * FileAuditLog}, or their copies in HDFS (see {@link HdfsAuditCopier}). Files are read line by
 * line, starting with the newest file. If a file cannot be read, methods throw a {@link
 * NyalaException} with STORAGE_ERROR, whose message is meant for administrators. Thread-safe.
 */
public final class AuditArchive {
  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * Searches assume that the records of a file are in timestamp order, within this tolerance. The
   * order is not exact, because a record gets its timestamp before it is queued for writing.
   * Between these two steps, another thread can queue a record with a later timestamp.
   */
  private static final Duration MAX_OUT_OF_ORDER_TIME = Duration.ofMinutes(1);

  private final Configuration hadoopConfiguration;
  private final List<Path> directories;

  /**
   * @param hadoopConfiguration configuration of the file systems that contain the directories
   */
  public AuditArchive(Configuration hadoopConfiguration, List<Path> directories) {
    this.hadoopConfiguration = hadoopConfiguration;
    this.directories = List.copyOf(directories);
  }

  /** Finds the record with the given id, if a file still contains it. */
  public Optional<JsonNode> findById(String id) {
    String idField = "\"id\":\"" + id + "\"";
    AtomicReference<JsonNode> found = new AtomicReference<>();
    for (FileStatus file : listFilesSince(Instant.EPOCH)) {
      boolean isAbsent =
          read(
              file,
              line ->
                  !line.contains(idField)
                      || parse(line, Instant.EPOCH)
                          .filter(entry -> entry.path("id").asText().equals(id))
                          .map(entry -> !found.compareAndSet(null, entry))
                          .orElse(true));
      if (!isAbsent) {
        return Optional.of(found.get());
      }
    }
    return Optional.empty();
  }

  /**
   * Reads all records since a given time, in no particular order. A record that exists both on the
   * local disk and in HDFS is read twice.
   *
   * @param visitor receives each record, and returns false to stop reading
   * @return false if {@code visitor} stopped the reading
   */
  public boolean read(Instant since, Predicate<JsonNode> visitor) {
    for (FileStatus file : listFilesSince(since)) {
      if (!read(file, line -> parse(line, since).map(visitor::test).orElse(true))) {
        return false;
      }
    }
    return true;
  }

  /** Orders audit records by time, and records with the same time by id. */
  private record SortKey(Instant time, String id) implements Comparable<SortKey> {
    static SortKey of(JsonNode entry) {
      return new SortKey(Instant.parse(entry.path("time").asText()), entry.path("id").asText());
    }

    @Override
    public int compareTo(SortKey other) {
      return Comparator.comparing(SortKey::time).thenComparing(SortKey::id).compare(this, other);
    }
  }

  /**
   * Returns up to {@code limit} of the newest records that match {@code filter}, newest first.
   * Reads each file backwards, and stops as soon as the unread records are too old to be part of
   * the result.
   */
  public List<JsonNode> findNewest(Instant since, Predicate<JsonNode> filter, int limit) {
    if (limit <= 0) {
      return List.of();
    }
    TreeMap<SortKey, JsonNode> found = new TreeMap<>();
    for (FileStatus file : listFilesSince(since)) {
      if (found.size() == limit
          && Instant.ofEpochMilli(file.getModificationTime()).isBefore(found.firstKey().time())) {
        break; // The remaining files are older, so they have no newer records.
      }
      readLinesBackwards(
          file,
          line -> {
            Optional<JsonNode> entry = parse(line, Instant.EPOCH);
            if (entry.isEmpty()) {
              return true;
            }
            SortKey sortKey = SortKey.of(entry.get());
            if (!sortKey.time().isBefore(since) && filter.test(entry.get())) {
              found.put(sortKey, entry.get());
              if (found.size() > limit) {
                found.pollFirstEntry();
              }
            }
            Instant oldestWantedTime = found.size() == limit ? found.firstKey().time() : since;
            return !sortKey.time().isBefore(oldestWantedTime.minus(MAX_OUT_OF_ORDER_TIME));
          });
    }
    return List.copyOf(found.descendingMap().values());
  }

  private void readLinesBackwards(FileStatus file, Predicate<String> visitor) {
    try (ReverseLineReader lines = new ReverseLineReader(open(file), file.getLen())) {
      for (String line = lines.next(); line != null && visitor.test(line); line = lines.next()) {}
    } catch (FileNotFoundException e) {
      // The file was deleted in the meantime.
    } catch (IOException e) {
      throw unreadableError(file.getPath(), e);
    }
  }

  private FSDataInputStream open(FileStatus file) throws IOException {
    return file.getPath().getFileSystem(hadoopConfiguration).open(file.getPath());
  }

  /**
   * Passes each line of a file to {@code visitor} until {@code visitor} returns false. Returns true
   * if the end of the file was reached. A file that was deleted in the meantime is treated as
   * empty.
   */
  private boolean read(FileStatus file, Predicate<String> visitor) {
    // A killed process may have written only part of a UTF-8 character. InputStreamReader decodes
    // it as a replacement character, whereas Files.newBufferedReader would throw.
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(open(file), StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (!visitor.test(line)) {
          return false;
        }
      }
      return true;
    } catch (FileNotFoundException e) {
      return true;
    } catch (IOException e) {
      throw unreadableError(file.getPath(), e);
    }
  }

  /** Parses a line; empty if the line is incomplete or its record is older than {@code since}. */
  private static Optional<JsonNode> parse(String line, Instant since) {
    try {
      JsonNode event = JSON.readTree(line);
      return AuditEventFormat.timeOf(event).isBefore(since)
          ? Optional.empty()
          : Optional.of(AuditEventFormat.toSearchResult(event));
    } catch (JsonProcessingException | DateTimeParseException e) {
      // The last line may be incomplete.
      return Optional.empty();
    }
  }

  /** Returns the files that may contain records from the given time or later, newest first. */
  private List<FileStatus> listFilesSince(Instant since) {
    String firstDayDirectory =
        HdfsAuditCopier.DAY_DIRECTORY_PREFIX + LocalDate.ofInstant(since, ZoneOffset.UTC);
    List<FileStatus> found = new ArrayList<>();
    for (Path directory : directories) {
      for (FileStatus entry : list(directory)) {
        if (!entry.isDirectory()) {
          found.add(entry);
        } else if (entry.getPath().getName().compareTo(firstDayDirectory) >= 0) {
          found.addAll(list(entry.getPath()));
        }
      }
    }
    found.removeIf(
        file ->
            !file.getPath().getName().endsWith(".jsonl")
                || file.getModificationTime() < since.toEpochMilli());
    found.sort(Comparator.comparingLong(FileStatus::getModificationTime).reversed());
    return found;
  }

  private List<FileStatus> list(Path directory) {
    try {
      return List.of(directory.getFileSystem(hadoopConfiguration).listStatus(directory));
    } catch (FileNotFoundException e) {
      return List.of();
    } catch (IOException | IllegalArgumentException e) {
      // Hadoop throws IllegalArgumentException if the host name in the path cannot be resolved.
      throw unreadableError(directory, e);
    }
  }

  /**
   * Creates the error for a file or directory that cannot be read. The cause can contain names of
   * hosts and accounts. The cause therefore appears only in the log, not in the error message.
   */
  private static NyalaException unreadableError(Path location, Exception cause) {
    boolean local = "file".equals(location.toUri().getScheme());
    return new NyalaException(
        ErrorCode.STORAGE_ERROR,
        "The audit files in "
            + location
            + " cannot be read. Check that "
            + (local ? "the disk works" : "HDFS is running")
            + " and that this process may read the directory, then try again. The log of this"
            + " process contains the cause.",
        cause);
  }
}
