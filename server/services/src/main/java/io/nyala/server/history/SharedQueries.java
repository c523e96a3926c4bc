package io.nyala.server.history;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.engine.cluster.VersionedRecords.StoredRecord;
import io.nyala.security.audit.StatementRecording;
import io.nyala.semantics.json.JsonWriter;
import io.nyala.server.store.SharedStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Lets coordinators see each other's statements before the statements are written to the files of
 * the query history. Each coordinator keeps one encrypted record in ZooKeeper, called its report.
 * The report outlives a coordinator that is killed, so the other coordinators can show its
 * statements as lost.
 *
 * <p>The methods block, and throw a {@link io.nyala.engine.cluster.StoreUnavailableException} if
 * ZooKeeper does not answer. Thread-safe.
 */
public final class SharedQueries {
  private static final String DIRECTORY = "history";
  private static final String REPORTED_AT = "reported_at_millis";

  /** The length to which statement texts are cut if the report would be too large otherwise. */
  private static final int SHORT_TEXT_LENGTH = 200;

  private final SharedStore store;
  private final String ownCoordinatorId;
  private final Supplier<Set<String>> liveCoordinatorIds;
  private final Object publishLock = new Object();

  @GuardedBy("publishLock")
  private List<QueryRecord> publishedQueries = List.of();

  /** The version of this coordinator's report in ZooKeeper; -1 if unknown. */
  @GuardedBy("publishLock")
  private int publishedVersion = -1;

  /**
   * @param ownCoordinatorId identifies this run of the coordinator; letters, digits and hyphens
   *     only
   * @param liveCoordinatorIds returns the ids of the coordinators that are registered in ZooKeeper
   */
  public SharedQueries(
      SharedStore store, String ownCoordinatorId, Supplier<Set<String>> liveCoordinatorIds) {
    this.store = store;
    this.ownCoordinatorId = ownCoordinatorId;
    this.liveCoordinatorIds = liveCoordinatorIds;
  }

  /**
   * The report of another coordinator. If that coordinator is not alive, its unfinished statements
   * have the state LOST.
   */
  record Report(String coordinatorId, boolean isAlive, List<QueryRecord> queries) {}

  String ownCoordinatorId() {
    return ownCoordinatorId;
  }

  /**
   * Returns whether this coordinator has the lowest id of all live coordinators. That coordinator
   * cleans up the history for the whole cluster.
   */
  boolean isLeader() {
    return liveCoordinatorIds.get().stream()
        .sorted()
        .findFirst()
        .equals(Optional.of(ownCoordinatorId));
  }

  /**
   * Replaces this coordinator's report, unless the statements are unchanged.
   *
   * @param queries the most important statements first, because the report has a size limit
   */
  void publish(List<QueryRecord> queries, long nowMillis) throws IOException {
    synchronized (publishLock) {
      if (queries.equals(publishedQueries)) {
        return;
      }
      String name = reportNameOf(ownCoordinatorId);
      byte[] content = encodeWithinLimit(queries, nowMillis);
      int version = publishedVersion;
      publishedVersion = -1;
      if (version < 0) {
        version = store.read(name).map(StoredRecord::version).orElse(-1);
      }
      if (version < 0 ? store.create(name, content) : store.replace(name, version, content)) {
        publishedVersion = version + 1;
        publishedQueries = queries;
      }
    }
  }

  private static byte[] encodeWithinLimit(List<QueryRecord> queries, long nowMillis)
      throws IOException {
    byte[] content = encode(queries, Integer.MAX_VALUE, nowMillis);
    for (int count = queries.size(); content.length > SharedStore.MAX_CONTENT_BYTES; count /= 2) {
      content = encode(queries.subList(0, count), SHORT_TEXT_LENGTH, nowMillis);
    }
    return content;
  }

  private static byte[] encode(List<QueryRecord> queries, int maxTextLength, long nowMillis)
      throws IOException {
    StringBuilder lines = new StringBuilder();
    for (QueryRecord query : queries) {
      Map<String, Object> members = QueryRecordJson.toJsonMembers(query, StatementRecording.NONE);
      members.put("full_statement", StoredText.truncate(query.statement(), maxTextLength));
      members.put(REPORTED_AT, nowMillis);
      lines.append(JsonWriter.write(members)).append('\n');
    }
    return Gzip.compress(lines.toString());
  }

  /** Returns the reports of all other coordinators, including dead coordinators. */
  List<Report> readOtherCoordinatorsReports() throws IOException {
    Map<String, byte[]> contents = new HashMap<>();
    for (String id : store.list(DIRECTORY)) {
      if (!id.equals(ownCoordinatorId)) {
        store.read(reportNameOf(id)).ifPresent(report -> contents.put(id, report.content()));
      }
    }
    Set<String> alive = liveCoordinatorIds.get();
    List<Report> reports = new ArrayList<>();
    for (Map.Entry<String, byte[]> report : contents.entrySet()) {
      boolean isAlive = alive.contains(report.getKey());
      reports.add(new Report(report.getKey(), isAlive, decode(report.getValue(), isAlive)));
    }
    return reports;
  }

  private static List<QueryRecord> decode(byte[] content, boolean isAlive) throws IOException {
    byte[] lines = Gzip.decompress(content);
    List<QueryRecord> queries = new ArrayList<>();
    QueryRecordJson.readLines(
        lines,
        lines.length,
        line -> {
          // Only the other coordinator holds the profile of this statement.
          QueryRecord query = QueryRecordJson.read(line).toBuilder().hasProfile(false).build();
          queries.add(
              isAlive || query.state().isEnded()
                  ? query
                  : asLost(query, line.path(REPORTED_AT).asLong()));
        });
    return queries;
  }

  static QueryRecord asLost(QueryRecord query, long lastSeenMillis) {
    return query.toBuilder()
        .state(StatementState.LOST)
        .endedAtMillis(lastSeenMillis)
        .waiting(Optional.empty())
        .build();
  }

  /** Removes the report of a coordinator. */
  void remove(String coordinatorId) {
    boolean unused = store.delete(reportNameOf(coordinatorId), SharedStore.ANY_VERSION);
  }

  private static String reportNameOf(String coordinatorId) {
    return DIRECTORY + "/" + coordinatorId;
  }
}
