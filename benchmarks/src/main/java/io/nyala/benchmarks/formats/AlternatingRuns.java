package io.nyala.benchmarks.formats;

import io.nyala.benchmarks.machine.ProcessCpu;
import io.nyala.benchmarks.peer.AnswerFile;
import io.nyala.benchmarks.peer.JdbcRows;
import io.nyala.benchmarks.sidebyside.BenchmarkQuery;
import io.nyala.benchmarks.sidebyside.Measurement;
import io.nyala.benchmarks.sidebyside.PeerResult;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Measures one workload on one engine, for several table variants. The variants are copies of the
 * same rows in different table formats. Each query runs on all variants before the next query
 * begins, and the order of the variants rotates. Changes in machine load and JIT compilation
 * therefore affect all variants alike. Every query result is compared with the expected result.
 */
final class AlternatingRuns implements AutoCloseable {
  /** Opens a connection whose current database is the database with the variant's tables. */
  @FunctionalInterface
  interface VariantConnector {
    Connection connect(TableVariant variant) throws Exception;
  }

  private final Workload workload;
  private final ExpectedAnswers expectedAnswers;
  private final List<Long> processIds;
  private final Map<TableVariant, Connection> connections = new EnumMap<>(TableVariant.class);
  private final Map<TableVariant, PeerResult> results = new EnumMap<>(TableVariant.class);
  private int startedRoundCount;

  /**
   * Prepares the measurement. The CPU time of a query is summed over the processes in {@code
   * processIds}.
   */
  AlternatingRuns(Workload workload, ExpectedAnswers expectedAnswers, List<Long> processIds) {
    this.workload = workload;
    this.expectedAnswers = expectedAnswers;
    this.processIds = processIds;
  }

  /** Opens one connection for each variant. */
  void connect(VariantConnector connector) throws Exception {
    for (TableVariant variant : workload.variants()) {
      connections.put(variant, connector.connect(variant));
      results.put(variant, new PeerResult(variant.label(), variant.database()));
    }
  }

  /**
   * Runs all queries on all variants. A query that has failed on a variant is not run there again.
   *
   * @param repetitions number of consecutive runs of each query; the mean time of these runs is
   *     recorded
   * @param isMeasured false for a round that only warms up
   */
  void runRound(int repetitions, boolean isMeasured) throws IOException {
    List<TableVariant> order = workload.variants();
    Collections.rotate(order, startedRoundCount++);
    for (BenchmarkQuery query : workload.queries()) {
      for (TableVariant variant : order) {
        PeerResult result = results.get(variant);
        if (result.failures().containsKey(query.name())) {
          continue;
        }
        try {
          Measurement measurement = measure(variant, query, repetitions);
          if (isMeasured) {
            result.add(query.name(), measurement);
          }
        } catch (SQLException e) {
          result.recordFailure(
              query.name(), String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
        }
      }
      Collections.rotate(order, 1);
    }
  }

  private Measurement measure(TableVariant variant, BenchmarkQuery query, int repetitions)
      throws SQLException, IOException {
    List<List<List<@Nullable Object>>> answers = new ArrayList<>();
    long cpuAtStart = ProcessCpu.nanos(processIds);
    long start = System.nanoTime();
    for (int i = 0; i < repetitions; i++) {
      List<List<@Nullable Object>> rows = new ArrayList<>();
      try (Statement statement = connections.get(variant).createStatement()) {
        JdbcRows.run(statement, query.text(), row -> rows.add(Arrays.asList(row.clone())));
      }
      answers.add(rows);
    }
    long wall = System.nanoTime() - start;
    long cpu = ProcessCpu.nanos(processIds) - cpuAtStart;
    for (List<List<@Nullable Object>> rows : answers) {
      rows.forEach(row -> row.replaceAll(AnswerFile::normalizeValue));
      String difference = expectedAnswers.difference(variant, query, rows).orElse(null);
      if (difference != null) {
        throw new SQLException("wrong answer: " + difference);
      }
    }
    return new Measurement(wall / repetitions, cpu / repetitions);
  }

  /** Returns the measurements and failures of each variant. */
  Map<TableVariant, PeerResult> results() {
    return results;
  }

  @Override
  public void close() throws SQLException {
    for (Connection connection : connections.values()) {
      connection.close();
    }
  }
}
