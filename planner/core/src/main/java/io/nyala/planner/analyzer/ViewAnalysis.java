package io.nyala.planner.analyzer;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableName;
import java.util.List;

/**
 * The definition that CREATE VIEW stores.
 *
 * @param columns names, types and comments of the view
 * @param originalText the query as written
 * @param expandedText the query with the database of every table and with each {@code *} expanded
 *     to its columns, so that its meaning depends neither on the current database nor on columns
 *     that are added later
 */
public record ViewAnalysis(
    TableName name, List<Column> columns, String originalText, String expandedText) {
  public ViewAnalysis {
    columns = List.copyOf(columns);
  }
}
