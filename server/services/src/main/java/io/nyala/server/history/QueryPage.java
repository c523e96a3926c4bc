package io.nyala.server.history;

import java.util.List;
import java.util.Optional;

/**
 * The result of a search in the query history.
 *
 * @param queries the matching statements, sorted by start time with the newest first
 * @param hasMore whether more statements match than the search's limit allows
 * @param warning a sentence for the user if statements may be missing, for example because HDFS
 *     cannot be read
 */
public record QueryPage(List<QueryRecord> queries, boolean hasMore, Optional<String> warning) {
  public QueryPage {
    queries = List.copyOf(queries);
  }
}
