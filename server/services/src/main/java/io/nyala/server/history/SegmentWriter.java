package io.nyala.server.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.security.audit.StatementRecording;
import io.nyala.server.history.HistoryDirectory.QueryFileContent;
import io.nyala.server.history.HistorySegment.FileKind;
import io.nyala.server.profile.ProfileDocument;
import io.nyala.server.profile.ProfileJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.io.IOUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends ended statements to one {@link HistorySegment}, which is a group of query history files
 * in HDFS. The files stay open, so a batch of statements needs no call to the NameNode. After an
 * IOException, the caller must call {@link #abandon}. Not thread-safe.
 */
final class SegmentWriter {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentWriter.class);

  /**
   * The size at which the segment's file of statements counts as full. The limit is low, because a
   * search reads the whole file.
   */
  private static final long MAX_QUERY_BYTES = 4 << 20;

  private static final long MAX_OPERATOR_AND_PROFILE_BYTES = 32 << 20;

  private final HistoryDirectory directory;
  private final HistorySegment segment;
  private final StatementRecording textRedaction;
  private final Map<FileKind, FSDataOutputStream> files = new EnumMap<>(FileKind.class);
  private final List<StoredQuery> statements = new ArrayList<>();

  /** The lines of the statements that were added since the last flush. */
  private final StringBuilder unflushedLines = new StringBuilder();

  SegmentWriter(
      HistoryDirectory directory, HistorySegment segment, StatementRecording textRedaction) {
    this.directory = directory;
    this.segment = segment;
    this.textRedaction = textRedaction;
  }

  HistorySegment segment() {
    return segment;
  }

  /** Returns the keys of all added statements. */
  List<String> keys() {
    return statements.stream().map(stored -> stored.query().key()).toList();
  }

  /**
   * Returns, from memory, the statements that a reader of the segment's query file would get. Call
   * this method directly after {@link #flush}.
   */
  QueryFileContent flushedQueries() {
    return new QueryFileContent(List.copyOf(statements), lengthOf(FileKind.QUERIES));
  }

  boolean isFull() {
    return lengthOf(FileKind.QUERIES) + unflushedLines.length() >= MAX_QUERY_BYTES
        || lengthOf(FileKind.OPERATORS) + lengthOf(FileKind.PROFILES)
            >= MAX_OPERATOR_AND_PROFILE_BYTES;
  }

  /**
   * Adds a statement, and returns the number of bytes that it takes in all files. Readers see the
   * statement after {@link #flush}.
   */
  long add(QueryRecord query, Optional<ProfileDocument> profile) throws IOException {
    openIfNeeded(FileKind.QUERIES);
    long operatorsOffset = lengthOf(FileKind.OPERATORS);
    long profileOffset = lengthOf(FileKind.PROFILES);
    if (profile.isPresent()) {
      openIfNeeded(FileKind.PROFILES).write(Gzip.compress(ProfileJson.write(profile.get())));
      for (String line : OperatorRows.linesOf(query, profile.get())) {
        openIfNeeded(FileKind.OPERATORS).write((line + "\n").getBytes(UTF_8));
      }
    }
    StoredQuery stored =
        new StoredQuery(
            query.toBuilder().hasProfile(profile.isPresent()).build(),
            profileOffset,
            (int) (lengthOf(FileKind.PROFILES) - profileOffset),
            lengthOf(FileKind.OPERATORS));
    statements.add(stored);
    String line = stored.toLine(textRedaction);
    unflushedLines.append(line);
    return line.getBytes(UTF_8).length
        + stored.profileBytes()
        + (stored.operatorsEnd() - operatorsOffset);
  }

  /** Makes the added statements visible to readers, and safe from a crash of this process. */
  void flush() throws IOException {
    if (unflushedLines.isEmpty()) {
      return;
    }
    // A statement's line contains offsets into the profile and operator files, so flush those files
    // first.
    for (FileKind part : List.of(FileKind.PROFILES, FileKind.OPERATORS)) {
      if (files.containsKey(part)) {
        openIfNeeded(part).hflush();
      }
    }
    openIfNeeded(FileKind.QUERIES).write(unflushedLines.toString().getBytes(UTF_8));
    openIfNeeded(FileKind.QUERIES).hflush();
    unflushedLines.setLength(0);
  }

  /** Flushes and closes the files, and writes the index. */
  void close() throws IOException {
    flush();
    SegmentIndex index = SegmentIndex.of(statements, lengthOf(FileKind.QUERIES));
    for (FSDataOutputStream file : files.values()) {
      file.close();
    }
    directory.writeIndex(segment, index);
  }

  /** Releases the files after a failure. {@link HistoryRetention} writes the index later. */
  void abandon() {
    files.values().forEach(file -> IOUtils.cleanupWithLogger(LOG, file));
  }

  private FSDataOutputStream openIfNeeded(FileKind part) throws IOException {
    FSDataOutputStream file = files.get(part);
    if (file == null) {
      file = directory.create(segment, part);
      files.put(part, file);
    }
    return file;
  }

  private long lengthOf(FileKind part) {
    FSDataOutputStream file = files.get(part);
    return file == null ? 0 : file.getPos();
  }
}
