package io.nyala.benchmarks.throughput;

import io.nyala.benchmarks.peer.AnswerFile;
import io.nyala.benchmarks.sidebyside.AnswerComparison;
import io.nyala.benchmarks.sidebyside.BenchmarkQuery;
import io.nyala.benchmarks.sidebyside.PeerEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A query with the rows that DuckDB returns for it. */
record CheckedQuery(BenchmarkQuery query, List<List<@Nullable Object>> expectedRows) {
  static CheckedQuery answeredBy(PeerEngine duckDb, BenchmarkQuery query) throws Exception {
    return new CheckedQuery(query, rowsOf(duckDb, query));
  }

  static List<List<@Nullable Object>> rowsOf(PeerEngine engine, BenchmarkQuery query)
      throws Exception {
    Path answer = query.file().resolveSibling(query.name() + ".answer");
    engine.run(query, answer);
    return AnswerFile.read(answer);
  }

  /** Fails unless the rows equal DuckDB's. */
  void requireExpected(List<List<@Nullable Object>> rows) throws IOException {
    Optional<String> difference = AnswerComparison.difference(rows, expectedRows);
    if (difference.isPresent()) {
      throw new IOException("Wrong answer to " + query.name() + ": " + difference.get());
    }
  }
}
