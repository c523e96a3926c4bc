package io.nyala.server.history;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nyala.server.history.QuerySearch.Order;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Summarizes the statements of a {@link HistorySegment}, which is a group of history files. With
 * the summary, a search can skip segments that have no match, and statements can be counted without
 * reading them. The index is stored as JSON, with the names of the record components as keys.
 *
 * <p>If the set of pools, tables or fingerprints would be too large, it is replaced by the wildcard
 * {@value #ANY}.
 *
 * @param queryBytes the number of bytes that the summarized statements take in the segment's {@code
 *     .queries} file
 * @param operatorBytes the number of bytes that the plan operators of these statements take in the
 *     segment's {@code .operators} file
 * @param counts the number of statements for each user and state
 * @param maxima the largest duration, CPU time and memory of a statement, by pool; null in an index
 *     that was stored without them
 */
record SegmentIndex(
    int version,
    long queryBytes,
    long operatorBytes,
    long firstStartMillis,
    long lastStartMillis,
    long lastEndMillis,
    Map<String, Map<StatementState, Long>> counts,
    Set<String> pools,
    Set<String> tables,
    Set<String> fingerprints,
    @Nullable Map<String, Map<Order, Long>> maxima) {
  private static final int VERSION = 1;
  private static final String ANY = "*";
  private static final int MAX_SET_SIZE = 256;
  private static final List<Order> MEASURED_ORDERS =
      List.of(Order.DURATION, Order.CPU, Order.MEMORY);
  private static final long LARGE_SEGMENT_BYTES = 2 << 20;
  private static final long COUNT_TOLERANCE_MILLIS = 60_000;
  private static final ObjectMapper JSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  static SegmentIndex of(List<StoredQuery> statements, long queryBytes) {
    Map<String, Map<StatementState, Long>> counts = new TreeMap<>();
    Set<String> pools = new TreeSet<>();
    Set<String> tables = new TreeSet<>();
    Set<String> fingerprints = new TreeSet<>();
    LongSummaryStatistics starts = new LongSummaryStatistics();
    long lastEndMillis = 0;
    long operatorBytes = 0;
    for (StoredQuery stored : statements) {
      QueryRecord query = stored.query();
      counts
          .computeIfAbsent(query.user(), user -> new EnumMap<>(StatementState.class))
          .merge(query.state(), 1L, Long::sum);
      pools.add(query.pool());
      tables.addAll(query.tablesRead());
      tables.addAll(query.tablesWritten());
      fingerprints.add(query.fingerprint());
      starts.accept(query.startedAtMillis());
      lastEndMillis = Math.max(lastEndMillis, query.endedAtMillis());
      operatorBytes = stored.operatorsEnd();
    }
    return new SegmentIndex(
        VERSION,
        queryBytes,
        operatorBytes,
        starts.getMin(),
        starts.getMax(),
        lastEndMillis,
        counts,
        wildcardIfTooLarge(pools),
        wildcardIfTooLarge(tables),
        wildcardIfTooLarge(fingerprints),
        maximaOf(statements, pools.size() <= MAX_SET_SIZE));
  }

  private static Map<String, Map<Order, Long>> maximaOf(
      List<StoredQuery> statements, boolean byPool) {
    Map<String, Map<Order, Long>> maxima = new TreeMap<>();
    for (StoredQuery stored : statements) {
      Map<Order, Long> ofPool =
          maxima.computeIfAbsent(
              byPool ? stored.query().pool() : ANY, pool -> new EnumMap<>(Order.class));
      for (Order order : MEASURED_ORDERS) {
        ofPool.merge(order, order.measure(stored.query(), 0), Math::max);
      }
    }
    return maxima;
  }

  /** Returns a value that no statement of a pool exceeds. An empty name stands for all pools. */
  long upperBound(Order order, String pool) {
    if (order == Order.START) {
      return lastStartMillis;
    }
    if (maxima == null) {
      return Long.MAX_VALUE;
    }
    return maxima.entrySet().stream()
        .filter(
            entry -> pool.isEmpty() || entry.getKey().equals(pool) || entry.getKey().equals(ANY))
        .mapToLong(entry -> entry.getValue().getOrDefault(order, Long.MAX_VALUE))
        .max()
        .orElse(0);
  }

  private static Set<String> wildcardIfTooLarge(Set<String> values) {
    return values.size() <= MAX_SET_SIZE ? values : Set.of(ANY);
  }

  /** Returns false if the segment certainly holds no statement that the search would find. */
  boolean mayMatch(QuerySearch search) {
    return lastStartMillis >= search.fromMillis()
        && firstStartMillis < search.untilMillis()
        && mayContain(pools, search.pool())
        && (search.minElapsedMillis() == 0
            || upperBound(Order.DURATION, search.pool()) >= search.minElapsedMillis())
        && mayContain(tables, search.table())
        && mayContain(fingerprints, search.fingerprint())
        && countsOf(search.user()).stream()
            .anyMatch(
                byState ->
                    search.states().isEmpty()
                        || !Collections.disjoint(byState.keySet(), search.states()));
  }

  /**
   * Returns whether a count of the statements that started at or after {@code fromMillis} includes
   * the whole segment. A large segment also counts whole if it begins slightly before that time. On
   * a busy cluster, {@code fromMillis} moves into another segment every few seconds, and an exact
   * count would have to read each of these segments.
   */
  boolean isCountedWhole(long fromMillis) {
    return firstStartMillis >= fromMillis
        || (queryBytes >= LARGE_SEGMENT_BYTES
            && lastStartMillis >= fromMillis
            && fromMillis - firstStartMillis <= COUNT_TOLERANCE_MILLIS);
  }

  private static boolean mayContain(Set<String> values, String wanted) {
    return wanted.isEmpty() || values.contains(wanted) || values.contains(ANY);
  }

  /**
   * Returns the number of statements in each state, as one map per user. The result covers only
   * {@code user}, or all users if {@code user} is empty.
   */
  Collection<Map<StatementState, Long>> countsOf(String user) {
    if (user.isEmpty()) {
      return counts.values();
    }
    return counts.containsKey(user) ? List.of(counts.get(user)) : List.of();
  }

  byte[] toJson() throws IOException {
    return JSON.writeValueAsBytes(this);
  }

  /**
   * Reads a stored index.
   *
   * @throws IOException if the index is incomplete or damaged, or has an unknown version
   */
  static SegmentIndex fromJson(byte[] json) throws IOException {
    SegmentIndex index = JSON.readValue(json, SegmentIndex.class);
    if (index.version() != VERSION) {
      throw new IOException("The index has the unknown version " + index.version());
    }
    return index;
  }
}
