package io.nyala.server.ddl.alter;

import static io.nyala.server.ddl.table.TableClauses.findColumn;
import static io.nyala.spi.catalog.TableCapability.METASTORE_TRANSACTIONS;

import io.nyala.planner.parser.AlterStatement.SetColumnStats;
import io.nyala.planner.parser.AlterStatement.SetStatistics;
import io.nyala.planner.parser.Identifier;
import io.nyala.planner.parser.Statement.PartitionKey;
import io.nyala.server.ddl.partition.PartitionSpecs;
import io.nyala.server.ddl.task.TableChangeCompiler;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.StatementScope;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TimestampValue;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.metastore.edit.StatisticsWriter;
import io.nyala.storage.metastore.edit.TableEditor;
import io.nyala.storage.metastore.statistics.StatisticsDelta;
import io.nyala.storage.metastore.statistics.StatisticsStore;
import io.nyala.storage.partition.PartitionValues;
import io.nyala.storage.statistics.ColumnSummary;
import io.nyala.storage.statistics.HiveColumnStatistics;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Compiles ALTER TABLE … UPDATE STATISTICS, which stores statistics values given by the user. The
 * statement removes the parameter COLUMN_STATS_ACCURATE, which marks statistics as exact. The
 * optimizer therefore uses the values only for estimates, and never to answer a query.
 */
record StatisticsChanges(
    TableEditor editor,
    StatisticsStore store,
    StatisticsWriter statisticsWriter,
    TableChangeCompiler changeCompiler) {
  private static final Set<String> TABLE_STATISTICS_KEYS =
      Set.of(StatisticsStore.ROW_COUNT_PARAMETER, StatisticsStore.RAW_DATA_SIZE_PARAMETER);

  /**
   * A change to the parameters of a table or partition that removes COLUMN_STATS_ACCURATE. In such
   * a change, a null value means that the key is removed.
   */
  private static final Map<String, @Nullable String> ACCURACY_PARAMETER_REMOVAL =
      Collections.singletonMap(StatisticsStore.ACCURACY_PARAMETER, null);

  CompiledStatement compile(
      StatementContext context,
      TableSnapshot table,
      List<PartitionKey> keys,
      SetStatistics change) {
    if (change.column().isEmpty()) {
      Map<String, @Nullable String> parameters = toParameters(change.values());
      String partition = PartitionSpecs.changedPartition(context, table, keys, "update stats");
      return changeCompiler.compileMetadataChange(
          context, table, () -> alterParameters(context, table, partition, parameters));
    }
    context.requireOnAllColumns(AccessAction.SELECT, table);
    return compileForColumn(
        context,
        table,
        keys,
        change.column().get(),
        column -> new GivenColumnStatistics(column, change.values()).toColumnSummary());
  }

  /** Compiles SET COLUMN STATS. A statistic that the statement omits keeps its value. */
  CompiledStatement compileImpalaForm(
      StatementScope scope, TableSnapshot table, List<PartitionKey> keys, SetColumnStats change) {
    if (!keys.isEmpty()) {
      throw HiveErrors.semanticError(
          "SET COLUMN STATS applies to the whole table. Remove the PARTITION clause");
    }
    CompiledStatement compiled =
        compileForColumn(
            scope.context(),
            table,
            keys,
            change.column(),
            column ->
                withImpalaValues(
                    column,
                    store.tableLevelColumnStatistics(table).get(column.name()),
                    change.values()));
    if (table.isPartitioned()) {
      scope
          .listener()
          .warn(
              "SET COLUMN STATS is stored, but Nyala plans queries on a partitioned table with the statistics of its partitions. Run COMPUTE INCREMENTAL STATS");
    }
    return compiled;
  }

  private static ColumnSummary withImpalaValues(
      Column column, @Nullable ColumnSummary stored, Map<String, String> values) {
    boolean hasSize = column.type().isCharacter() || column.type().kind() == TypeKind.BINARY;
    Map<String, Double> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    ColumnSummary old = stored == null ? ColumnSummary.ofValues(List.of()) : stored;
    all.put("numDVs", (double) old.distinctCount());
    all.put("numNulls", (double) old.nullCount());
    if (hasSize) {
      all.put("avgSize", old.averageLength());
      all.put("maxSize", (double) old.maxLength());
    }
    if (column.type().kind() == TypeKind.BOOLEAN) {
      all.put("numTrues", (double) old.trueCount());
      all.put("numFalses", (double) (old.rowCount() - old.nullCount() - old.trueCount()));
    }
    values.forEach(
        (key, value) -> {
          if (!all.containsKey(key)
              || !HiveColumnStatistics.hasStatisticsForType(column.type())
              || !value.matches(
                  key.equalsIgnoreCase("avgSize") ? "-1|\\d{1,15}(\\.\\d*)?" : "-1|\\d{1,15}")) {
            throw HiveErrors.semanticError(
                "Invalid column statistic '"
                    + key
                    + "'='"
                    + value
                    + "' for the type "
                    + column.type().hiveName()
                    + ". Set one of "
                    + String.join(", ", all.keySet())
                    + " to a number that is not negative, or to -1");
          }
          all.put(key, Math.max(0, Double.parseDouble(value)));
        });
    Function<String, Long> count = key -> all.getOrDefault(key, 0.0).longValue();
    return new ColumnSummary(
        count.apply("numNulls") + count.apply("numTrues") + count.apply("numFalses"),
        count.apply("numNulls"),
        count.apply("numDVs"),
        null,
        null,
        old.low(),
        old.high(),
        all.getOrDefault("avgSize", 0.0),
        count.apply("maxSize"),
        count.apply("numTrues"));
  }

  private CompiledStatement compileForColumn(
      StatementContext context,
      TableSnapshot table,
      List<PartitionKey> keys,
      Identifier name,
      Function<Column, ColumnSummary> values) {
    if (table.has(METASTORE_TRANSACTIONS)) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Column statistics of the transactional table "
              + table.name()
              + " cannot be set, because the metastore links statistics to the transaction that"
              + " wrote the rows. To compute the statistics, use ANALYZE TABLE");
    }
    Column column = requireColumn(table, name.name());
    ColumnSummary summary = values.apply(column);
    String partition = PartitionSpecs.changedPartition(context, table, keys, "update stats");
    StatisticsDelta delta =
        new StatisticsDelta(partition, 0, Set.of(), Map.of(column.name(), summary));
    return changeCompiler.compileMetadataChange(
        context,
        table,
        () -> {
          // Remove COLUMN_STATS_ACCURATE first, so that no reader treats the new statistics as
          // accurate.
          alterParameters(context, table, partition, ACCURACY_PARAMETER_REMOVAL);
          statisticsWriter.updateColumnStatistics(table, List.of(delta));
          // Remove it again: the metastore sets this parameter whenever it stores statistics.
          alterParameters(context, table, partition, ACCURACY_PARAMETER_REMOVAL);
        });
  }

  private void alterParameters(
      StatementContext context,
      TableSnapshot table,
      String partition,
      Map<String, @Nullable String> parameters) {
    if (partition.isEmpty()) {
      editor.alterParameters(table.name(), context.user(), parameters);
    } else {
      editor.alterPartitionParameters(table.name(), context.user(), List.of(partition), parameters);
    }
  }

  private static Map<String, @Nullable String> toParameters(Map<String, String> statistics) {
    Map<String, @Nullable String> parameters = new HashMap<>(ACCURACY_PARAMETER_REMOVAL);
    statistics.forEach(
        (name, value) -> {
          if (!TABLE_STATISTICS_KEYS.contains(name)) {
            throw HiveErrors.semanticError(
                "AlterTable UpdateStats "
                    + name
                    + " failed because the only valid keys are numRows and rawDataSize");
          }
          if (!value.matches("\\d{1,18}")) {
            throw HiveErrors.semanticError(
                "AlterTable "
                    + name
                    + " failed with value "
                    + value
                    + ". The value must be a non-negative integer of at most 18 digits");
          }
          parameters.put(name, value);
        });
    return parameters;
  }

  private static Column requireColumn(TableSnapshot table, String name) {
    return findColumn(table.columns(), name)
        .orElseThrow(
            () ->
                HiveErrors.semanticError(
                    "column type not found: " + table.name() + " has no data column " + name));
  }

  /**
   * The statistics that a statement specifies for one column, keyed by Hive's names for the
   * statistics, such as {@code numNulls}.
   */
  private record GivenColumnStatistics(Column column, Map<String, String> values) {
    ColumnSummary toColumnSummary() {
      TypeKind kind = column.type().kind();
      if (!HiveColumnStatistics.hasStatisticsForType(column.type())) {
        throw ddlError(
            "Unsupported type " + column.type().hiveName() + " of column " + column.name());
      }
      long nulls = parseCount("numNulls");
      if (kind == TypeKind.BOOLEAN) {
        rejectOtherStatistics("numNulls", "numTrues", "numFalses");
        long trues = parseCount("numTrues");
        long rows = nulls + trues + parseCount("numFalses");
        return new ColumnSummary(rows, nulls, -1, null, null, null, null, 0, 0, trues);
      }
      if (kind == TypeKind.BINARY || column.type().isCharacter()) {
        boolean hasDistinctCount = kind != TypeKind.BINARY;
        rejectOtherStatistics(
            "numNulls", "avgColLen", "maxColLen", hasDistinctCount ? "numDVs" : "numNulls");
        return new ColumnSummary(
            0,
            nulls,
            hasDistinctCount ? parseCount("numDVs") : -1,
            null,
            null,
            null,
            null,
            (Double) parseValue("avgColLen", DataType.DOUBLE),
            parseCount("maxColLen"),
            0);
      }
      rejectOtherStatistics("numNulls", "numDVs", "lowValue", "highValue");
      boolean hasRange = values.containsKey("lowValue") || values.containsKey("highValue");
      return new ColumnSummary(
          0,
          nulls,
          parseCount("numDVs"),
          null,
          null,
          hasRange ? parseValue("lowValue", column.type()) : null,
          hasRange ? parseValue("highValue", column.type()) : null,
          0,
          0,
          0);
    }

    private void rejectOtherStatistics(String... allowedNames) {
      for (String name : values.keySet()) {
        if (!List.of(allowedNames).contains(name)) {
          throw ddlError(
              "Unknown stat "
                  + name
                  + "; columns of type "
                  + column.type().hiveName()
                  + " have "
                  + String.join(", ", new TreeSet<>(List.of(allowedNames))));
        }
      }
    }

    private long parseCount(String name) {
      long count = (Long) parseValue(name, DataType.BIGINT);
      if (count < 0) {
        throw ddlError("For input string: \"" + count + "\": " + name + " cannot be negative");
      }
      return count;
    }

    /**
     * Parses the value of the given statistic. The result has the same Java representation as a SQL
     * literal of the given type.
     */
    private Object parseValue(String name, DataType type) {
      String text = values.get(name);
      if (text == null) {
        throw ddlError("The statistic " + name + " is required; add it to the statement");
      }
      Object value = PartitionValues.parse(type, text).value();
      if (value == null && text.matches("-?\\d{1,18}")) {
        value = fromEpochNumber(type.kind(), Long.parseLong(text));
      }
      if (value == null) {
        throw ddlError(
            "For input string: \""
                + text
                + "\": "
                + name
                + " must have the type "
                + type.hiveName());
      }
      return value;
    }

    /**
     * Converts a number to a date (days since 1970) or a timestamp (seconds since 1970). Returns
     * null for other types.
     */
    private static @Nullable Object fromEpochNumber(TypeKind kind, long number) {
      return switch (kind) {
        case DATE -> number;
        case TIMESTAMP, TIMESTAMPLOCALTZ -> new TimestampValue(number, 0);
        default -> null;
      };
    }

    private static NyalaException ddlError(String message) {
      return HiveErrors.columnStatisticsTaskError(ErrorCode.DDL_FAILED, message);
    }
  }
}
