package io.nyala.server.history;

import io.nyala.server.history.HistorySegment.FileKind;
import io.nyala.storage.hdfs.HdfsOutput;
import io.nyala.storage.hdfs.UnclosedFiles;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;

/**
 * The directory in HDFS that holds the query history of all coordinators. It has one subdirectory
 * for each day. Only the service user can read the files. All methods block. Thread-safe.
 */
public record HistoryDirectory(FileSystem fileSystem, Path root) {
  private static final FsPermission PRIVATE_DIRECTORY = new FsPermission((short) 0700);
  private static final FsPermission PRIVATE_FILE = new FsPermission((short) 0600);
  private static final Pattern DAY_DIRECTORY =
      Pattern.compile(HistorySegment.DAY_PREFIX + "\\d{4}-\\d{2}-\\d{2}");

  /**
   * A segment (a group of history files) as a directory listing shows it.
   *
   * @param bytes the total length of the files. HDFS may report too little for an open file
   * @param closedAtMillis the time when the segment's index file was written, which marks the
   *     segment as complete; empty if there is no index yet
   */
  record ListedSegment(HistorySegment segment, long bytes, OptionalLong closedAtMillis) {}

  /**
   * The statements that were read from a history file. {@code endOffset} is the byte offset after
   * the last complete line.
   */
  record QueryFileContent(List<StoredQuery> queries, long endOffset) {}

  String location() {
    return root.toString();
  }

  Path path(HistorySegment segment, FileKind part) {
    return new Path(root, segment.path(part));
  }

  /** Returns the days that have a directory, newest first. */
  List<LocalDate> listDays() throws IOException {
    return list(root).stream()
        .map(status -> status.getPath().getName())
        .filter(name -> DAY_DIRECTORY.matcher(name).matches())
        .map(name -> LocalDate.parse(name.substring(HistorySegment.DAY_PREFIX.length())))
        .sorted(Comparator.reverseOrder())
        .toList();
  }

  /** Returns the segments of a day, newest first. */
  List<ListedSegment> listSegments(LocalDate day) throws IOException {
    Map<HistorySegment, Long> bytes = new HashMap<>();
    Map<HistorySegment, OptionalLong> closingTimes = new HashMap<>();
    for (FileStatus file : list(directoryOf(day))) {
      String name = file.getPath().getName();
      HistorySegment.ofFile(name)
          .ifPresent(
              segment -> {
                bytes.merge(segment, file.getLen(), Long::sum);
                if (FileKind.INDEX.matches(name) && file.getLen() > 0) {
                  closingTimes.put(segment, OptionalLong.of(file.getModificationTime()));
                }
              });
    }
    List<ListedSegment> segments = new ArrayList<>();
    bytes.forEach(
        (segment, length) ->
            segments.add(
                new ListedSegment(
                    segment, length, closingTimes.getOrDefault(segment, OptionalLong.empty()))));
    segments.sort(Comparator.comparingLong(listed -> -listed.segment().createdAtMillis()));
    return segments;
  }

  private Path directoryOf(LocalDate day) {
    return new Path(root, HistorySegment.DAY_PREFIX + day);
  }

  private List<FileStatus> list(Path directory) throws IOException {
    try {
      return List.of(fileSystem.listStatus(directory));
    } catch (FileNotFoundException e) {
      return List.of();
    }
  }

  /**
   * Reads the statements of a segment, starting at a byte offset. Leaves out an incomplete last
   * line, which a coordinator may still be writing. Returns no statements if the file does not
   * exist.
   */
  QueryFileContent readQueries(HistorySegment segment, long offset) throws IOException {
    byte[] text;
    try (FSDataInputStream in = open(segment, FileKind.QUERIES)) {
      in.seek(offset);
      text = in.readAllBytes();
    } catch (FileNotFoundException e) {
      return new QueryFileContent(List.of(), offset);
    }
    int length = text.length;
    while (length > 0 && text[length - 1] != '\n') {
      length--;
    }
    List<StoredQuery> queries = new ArrayList<>();
    QueryRecordJson.readLines(text, length, line -> queries.add(StoredQuery.read(line)));
    return new QueryFileContent(queries, offset + length);
  }

  byte[] readCompressedProfile(HistorySegment segment, StoredQuery stored) throws IOException {
    try (FSDataInputStream in = open(segment, FileKind.PROFILES)) {
      in.seek(stored.profileOffset());
      return in.readNBytes(stored.profileBytes());
    }
  }

  SegmentIndex readIndex(HistorySegment segment) throws IOException {
    try (FSDataInputStream in = open(segment, FileKind.INDEX)) {
      return SegmentIndex.fromJson(in.readAllBytes());
    }
  }

  void writeIndex(HistorySegment segment, SegmentIndex index) throws IOException {
    try (FSDataOutputStream out = create(segment, FileKind.INDEX)) {
      out.write(index.toJson());
    }
  }

  FSDataOutputStream create(HistorySegment segment, FileKind part) throws IOException {
    Path path = path(segment, part);
    if (part == FileKind.QUERIES) {
      fileSystem.mkdirs(path.getParent(), PRIVATE_DIRECTORY);
    }
    return HdfsOutput.createReplicated(fileSystem, path, PRIVATE_FILE, true);
  }

  void delete(HistorySegment segment) throws IOException {
    // Delete the index first, so that an index never describes deleted statements.
    for (FileKind part :
        List.of(FileKind.INDEX, FileKind.QUERIES, FileKind.OPERATORS, FileKind.PROFILES)) {
      fileSystem.delete(path(segment, part), false);
    }
  }

  void delete(LocalDate day) throws IOException {
    fileSystem.delete(directoryOf(day), true);
  }

  /**
   * Opens a file of a segment. This works even if the coordinator that wrote the segment died
   * without closing it.
   */
  private FSDataInputStream open(HistorySegment segment, FileKind part) throws IOException {
    return UnclosedFiles.open(
        fileSystem,
        path(segment, part),
        Arrays.stream(FileKind.values()).map(each -> path(segment, each)).toList());
  }
}
