package io.nyala.spi.source;

import io.nyala.spi.catalog.BucketSpec;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.expression.Expression;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Describes which columns of a table a scan reads, and which conditions the file readers can use.
 * All splits of a scan use the same specification.
 *
 * @param fileColumns all stored columns of the table, in order, including those that are not read.
 *     Text readers need the positions of all these columns, and ORC readers need the names and
 *     types.
 * @param outputColumns the columns to produce, in order
 * @param pushedConditions pushed-down conditions over {@code outputColumns}, combined with AND. The
 *     reader may use the conditions to skip stripes, row groups or rows. The operators above the
 *     scan evaluate the conditions again. For security, the list contains only two kinds of
 *     conditions. The first kind comes from the row filter of the table's access policy. The second
 *     kind is a leakproof condition on columns whose values the user may see. A leakproof condition
 *     cannot reveal a value, for example through an error message.
 * @param tableParameters table parameters that readers need, such as {@code
 *     skip.header.line.count}, {@code serialization.null.format}
 * @param buckets the table's bucketing, which gives {@link Split#bucket} its meaning; present only
 *     for tables with Hive's bucketing version 2
 * @param remoteReads for a query that is pushed down to a remote database, the tables and columns
 *     that this query reads. Empty for an ordinary scan, whose output columns are columns of the
 *     scanned table
 */
public record ScanSpec(
    List<Column> fileColumns,
    List<ScanColumn> outputColumns,
    List<Expression> pushedConditions,
    Map<String, String> tableParameters,
    Optional<BucketSpec> buckets,
    List<AuthorizedRead> remoteReads) {
  /** The table parameter in which the planner gives readers a zone in place of the session's. */
  public static final String ZONE_PARAMETER = "nyala.scan.time.zone";

  /**
   * The table parameter by which the planner makes readers accept Impala's values in text. It has
   * {@code true}, and after commas the positions of the columns that keep Hive's values.
   */
  public static final String IMPALA_PARAMETER = "nyala.scan.impala";

  /**
   * A further entry of {@link #IMPALA_PARAMETER}. Readers then refuse a Parquet file in which the
   * name and the position of a column find different fields.
   */
  public static final String CHECKS_COLUMN_ORDER = "order";

  /** Explains such a refusal. */
  public static final String OTHER_COLUMN_ORDER =
      "Impala matches Parquet columns by position and Hive by name, and a file has other names there. Set the table property parquet.column.index.access to true for positions, or to false for names. The option PARQUET_FALLBACK_SCHEMA_RESOLUTION must be unset or agree with it";

  /**
   * The table parameter by which the planner takes over the check of the CHAR and VARCHAR values of
   * a table of Spark. If it is {@code true}, readers return longer texts in full.
   */
  public static final String LONG_TEXTS_PARAMETER = "nyala.scan.long.texts";

  /** The error for such a text, with placeholders for the column and its type. */
  public static final String LONG_TEXT =
      "%s of a table of Spark has a text that is longer than %s. Declare the column as STRING in Spark";

  public ScanSpec {
    fileColumns = List.copyOf(fileColumns);
    outputColumns = List.copyOf(outputColumns);
    pushedConditions = List.copyOf(pushedConditions);
    tableParameters = Map.copyOf(tableParameters);
    remoteReads = List.copyOf(remoteReads);
  }

  /** Creates the specification of a scan that returns columns of its table. */
  public ScanSpec(
      List<Column> fileColumns,
      List<ScanColumn> outputColumns,
      List<Expression> pushedConditions,
      Map<String, String> tableParameters,
      Optional<BucketSpec> buckets) {
    this(fileColumns, outputColumns, pushedConditions, tableParameters, buckets, List.of());
  }

  /** Returns whether readers skip the length check of texts: {@link #LONG_TEXTS_PARAMETER}. */
  public boolean allowsLongTexts() {
    return Boolean.parseBoolean(tableParameters.get(LONG_TEXTS_PARAMETER));
  }

  /** Returns a copy with the given pushed-down conditions. */
  public ScanSpec withPushedConditions(List<Expression> conjuncts) {
    return new ScanSpec(
        fileColumns, outputColumns, conjuncts, tableParameters, buckets, remoteReads);
  }
}
