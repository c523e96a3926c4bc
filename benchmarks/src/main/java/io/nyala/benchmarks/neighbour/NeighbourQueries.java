package io.nyala.benchmarks.neighbour;

import static java.util.Objects.requireNonNull;

import io.nyala.benchmarks.peer.AnswerFile;
import io.nyala.benchmarks.peer.JdbcRows;
import io.nyala.benchmarks.sidebyside.AnswerComparison;
import io.nyala.benchmarks.sidebyside.BenchmarkQuery;
import io.nyala.benchmarks.sidebyside.BenchmarkSettings;
import io.nyala.benchmarks.sidebyside.DuckDbPeer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs the queries of the noisy-neighbour benchmark and checks their results. The benchmark
 * measures how much background load slows down one query, the victim. DuckDB computes the expected
 * results from its own copy of the TPC-H data. Thread-safe.
 */
final class NeighbourQueries {
  /** The query whose latency is measured. It is an aggregation that is typical of a dashboard. */
  static final String VICTIM_QUERY =
      "SELECT l_shipmode, count(DISTINCT l_partkey), sum(l_extendedprice * (1 - l_discount))"
          + " FROM lineitem WHERE l_shipdate >= DATE '1995-01-01' GROUP BY l_shipmode"
          + " ORDER BY l_shipmode";

  static final String SCAN_QUERY =
      "SELECT count(*), max(upper(l_comment)),"
          + " sum(l_extendedprice * l_tax), min(l_receiptdate) FROM lineitem"
          + " WHERE l_comment NOT LIKE '%special%requests%'";

  /** Joins each row of lineitem with about 8 rows of the same table. */
  static final String JOIN_QUERY =
      "SELECT count(*), max(b.l_comment), sum(a.l_quantity * b.l_discount)"
          + " FROM lineitem a JOIN lineitem b ON a.l_partkey = b.l_partkey AND a.l_suppkey ="
          + " b.l_suppkey"
          + " WHERE a.l_shipdate < b.l_shipdate";

  private static final String PART_KEYS =
      "SELECT l_orderkey, l_linenumber, l_partkey FROM lineitem";

  static final int NATION_COUNT = 25;

  /** Every TPC-H order has fewer rows in lineitem than this number. */
  private static final int LINE_NUMBER_BOUND = 8;

  private final Map<String, List<List<@Nullable Object>>> expectedRows = new HashMap<>();

  /** The part key of each row of lineitem, at the index that {@link #rowIndex} returns. */
  private final int[] partKeys;

  /** Reads the answers that {@link #computeAnswers} has written. */
  NeighbourQueries(Path directory) throws IOException {
    List<String> queries = allQueries();
    for (int i = 0; i < queries.size(); i++) {
      expectedRows.put(queries.get(i), AnswerFile.read(answerFile(directory, i)));
    }
    List<List<@Nullable Object>> lines = requireNonNull(expectedRows.remove(PART_KEYS));
    long maxOrder = lines.stream().mapToLong(line -> longAt(line, 0)).max().orElse(0);
    partKeys = new int[rowIndex(maxOrder, LINE_NUMBER_BOUND)];
    for (List<@Nullable Object> line : lines) {
      partKeys[rowIndex(longAt(line, 0), longAt(line, 1))] = (int) longAt(line, 2);
    }
  }

  /**
   * Computes the expected results of all queries with DuckDB, unless an earlier run has stored
   * them. Returns the directory of the result files.
   */
  static Path computeAnswers(BenchmarkSettings settings) throws IOException, SQLException {
    List<String> queries = allQueries();
    Path directory = settings.dataDirectory("answers").resolve("neighbours");
    Path completionMarker =
        Files.createDirectories(directory).resolve("complete-" + queries.hashCode());
    if (!Files.exists(completionMarker)) {
      try (DuckDbPeer duckDb = new DuckDbPeer(settings, false)) {
        duckDb.start();
        for (int i = 0; i < queries.size(); i++) {
          Path queryFile = Files.writeString(directory.resolve("query.sql"), queries.get(i));
          duckDb.run(
              new BenchmarkQuery("neighbours", queries.get(i), queryFile),
              answerFile(directory, i));
        }
      }
      Files.createFile(completionMarker);
    }
    return directory;
  }

  private static List<String> allQueries() {
    List<String> queries =
        new ArrayList<>(List.of(VICTIM_QUERY, SCAN_QUERY, JOIN_QUERY, PART_KEYS));
    for (int nation = 0; nation < NATION_COUNT; nation++) {
      queries.add(smallQuery(nation));
    }
    return queries;
  }

  private static Path answerFile(Path directory, int queryIndex) {
    return directory.resolve(queryIndex + ".duckdb");
  }

  static String smallQuery(int nation) {
    return "SELECT n_name, n_regionkey FROM nation WHERE n_nationkey = " + nation;
  }

  private static long longAt(List<@Nullable Object> row, int column) {
    return ((Number) requireNonNull(row.get(column))).longValue();
  }

  private static int rowIndex(long orderKey, long lineNumber) {
    return Math.toIntExact(orderKey * LINE_NUMBER_BOUND + lineNumber);
  }

  /**
   * Runs one of this class's queries, and returns the nanoseconds until its last row was read.
   *
   * @throws SQLException if the query fails, or if its result differs from DuckDB's
   */
  long run(Connection connection, String query) throws SQLException, IOException {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    long begin = System.nanoTime();
    try (Statement statement = connection.createStatement()) {
      JdbcRows.run(
          statement,
          query,
          row -> rows.add(Arrays.stream(row).map(AnswerFile::normalizeValue).toList()));
    }
    long nanos = System.nanoTime() - begin;
    Optional<String> difference =
        AnswerComparison.difference(rows, requireNonNull(expectedRows.get(query)));
    if (difference.isPresent()) {
      throw new SQLException("The result of " + query + " is wrong: " + difference.get());
    }
    return nanos;
  }

  /** Throws unless lineitem has a row with these three values. */
  void checkLineitemRow(long orderKey, int lineNumber, long partKey) throws SQLException {
    if (partKeys[rowIndex(orderKey, lineNumber)] != partKey) {
      throw new SQLException(
          "Line %d of order %d has the wrong part key %d".formatted(lineNumber, orderKey, partKey));
    }
  }
}
