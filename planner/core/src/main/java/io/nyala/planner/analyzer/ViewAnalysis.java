package io.nyala.planner.analyzer;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableName;
import java.util.List;
import java.util.Map;

/**
 * The analysed definition of a view, as CREATE VIEW stores it.
 *
 * @param columns the name, type and comment of each column of the view
 * @param originalText the query as written
 * @param expandedText the query with every table name qualified by its database, and each {@code *}
 *     replaced by a list of columns. The meaning of this text therefore depends neither on the
 *     current database nor on columns that are later added to the tables
 * @param settings the settings that give the text its meaning, to be stored as table properties
 */
public record ViewAnalysis(
    TableName name,
    List<Column> columns,
    String originalText,
    String expandedText,
    Map<String, String> settings) {
  public ViewAnalysis {
    columns = List.copyOf(columns);
  }
}
