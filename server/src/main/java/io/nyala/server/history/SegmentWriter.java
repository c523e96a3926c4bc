package io.nyala.server.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.security.audit.StatementRecording;
import io.nyala.server.history.HistoryDirectory.ReadQueries;
import io.nyala.server.history.HistorySegment.Part;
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
  private final Map<Part, FSDataOutputStream> files = new EnumMap<>(Part.class);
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
   * Returns what a reader of the file would get. Call this method directly after {@link #flush}.
   */
  ReadQueries flushedQueries() {
    return new ReadQueries(List.copyOf(statements), lengthOf(Part.QUERIES));
  }

  boolean isFull() {
    return lengthOf(Part.QUERIES) + unflushedLines.length() >= MAX_QUERY_BYTES
        || lengthOf(Part.OPERATORS) + lengthOf(Part.PROFILES) >= MAX_OPERATOR_AND_PROFILE_BYTES;
  }

  /**
   * Adds a statement, and returns the number of bytes that it takes in all files. Readers see the
   * statement after {@link #flush}.
   */
  long add(QueryRecord query, Optional<ProfileDocument> profile) throws IOException {
    open(Part.QUERIES);
    long operatorsOffset = lengthOf(Part.OPERATORS);
    long profileOffset = lengthOf(Part.PROFILES);
    if (profile.isPresent()) {
      open(Part.PROFILES).write(Gzip.compress(ProfileJson.write(profile.get())));
      for (String line : OperatorRows.linesOf(query, profile.get())) {
        open(Part.OPERATORS).write((line + "\n").getBytes(UTF_8));
      }
    }
    StoredQuery stored =
        new StoredQuery(
            query.toBuilder().hasProfile(profile.isPresent()).build(),
            profileOffset,
            (int) (lengthOf(Part.PROFILES) - profileOffset),
            lengthOf(Part.OPERATORS));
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
    for (Part part : List.of(Part.PROFILES, Part.OPERATORS)) {
      if (files.containsKey(part)) {
        open(part).hflush();
      }
    }
    open(Part.QUERIES).write(unflushedLines.toString().getBytes(UTF_8));
    open(Part.QUERIES).hflush();
    unflushedLines.setLength(0);
  }

  /** Flushes and closes the files, and writes the index. */
  void close() throws IOException {
    flush();
    SegmentIndex index = SegmentIndex.of(statements, lengthOf(Part.QUERIES));
    for (FSDataOutputStream file : files.values()) {
      file.close();
    }
    directory.writeIndex(segment, index);
  }

  /** Releases the files after a failure. {@link HistoryRetention} writes the index later. */
  void abandon() {
    files.values().forEach(file -> IOUtils.cleanupWithLogger(LOG, file));
  }

  private FSDataOutputStream open(Part part) throws IOException {
    FSDataOutputStream file = files.get(part);
    if (file == null) {
      file = directory.create(segment, part);
      files.put(part, file);
    }
    return file;
  }

  private long lengthOf(Part part) {
    FSDataOutputStream file = files.get(part);
    return file == null ? 0 : file.getPos();
  }
}
