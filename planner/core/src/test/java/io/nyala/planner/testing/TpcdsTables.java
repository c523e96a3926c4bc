package io.nyala.planner.testing;

import io.nyala.spi.catalog.ColumnStatistics;
import io.nyala.spi.catalog.TableStatistics;
import io.nyala.spi.type.DataType;
import io.trino.tpcds.Table;
import io.trino.tpcds.column.Column;
import io.trino.tpcds.column.ColumnType;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** The 24 tables of TPC-DS with the specification's types. */
public final class TpcdsTables {
  private TpcdsTables() {}

  public static List<Table> all() {
    return Table.getBaseTables().stream().filter(table -> table != Table.DBGEN_VERSION).toList();
  }

  /** Names and types as in CREATE TABLE, of HiveQL and of others. */
  public static String columns(Table table) {
    return Arrays.stream(table.getColumns())
        .map(column -> column.getName() + " " + type(column))
        .collect(Collectors.joining(", "));
  }

  private static String type(Column column) {
    ColumnType type = column.getType();
    return switch (type.getBase()) {
      case IDENTIFIER, INTEGER -> "int";
      case DATE -> "date";
      case DECIMAL ->
          "decimal("
              + type.getPrecision().orElseThrow()
              + ","
              + type.getScale().orElseThrow()
              + ")";
      case CHAR, VARCHAR ->
          type.getBase().name().toLowerCase(Locale.ROOT)
              + "("
              + type.getPrecision().orElseThrow()
              + ")";
      case TIME -> "string";
    };
  }

  /** A catalog of the tables with the statistics of scale factor 1. */
  public static TestCatalog catalog() {
    TestCatalog catalog = new TestCatalog();
    all()
        .forEach(
            table ->
                catalog.table("create table " + table.getName() + " (" + columns(table) + ")"));
    String table = "";
    long rows = 0;
    Map<String, ColumnStatistics> columns = new HashMap<>();
    for (String line : TpcdsQueries.read("/tpcds/statistics.tsv").lines().toList()) {
      String[] cells = line.split("\t", -1);
      if (line.startsWith("#")) {
        continue;
      }
      if (line.startsWith("\t")) {
        columns.put(cells[1], statistics(catalog, table, cells));
        continue;
      }
      put(catalog, table, rows, columns);
      table = cells[0];
      rows = Long.parseLong(cells[1]);
      columns.clear();
    }
    put(catalog, table, rows, columns);
    return catalog;
  }

  private static void put(
      TestCatalog catalog, String table, long rows, Map<String, ColumnStatistics> columns) {
    if (!table.isEmpty()) {
      catalog.statistics(
          table, new TableStatistics(OptionalLong.of(rows), OptionalLong.empty(), columns));
    }
  }

  private static ColumnStatistics statistics(TestCatalog catalog, String table, String[] cells) {
    DataType type =
        catalog.get(table).columns().stream()
            .filter(column -> column.name().equals(cells[1]))
            .findFirst()
            .orElseThrow()
            .type();
    return new ColumnStatistics(
        OptionalLong.of(Long.parseLong(cells[2])),
        OptionalLong.of(Long.parseLong(cells[3])),
        OptionalDouble.empty(),
        cells.length > 5 ? Optional.of(literal(type, cells[4])) : Optional.empty(),
        cells.length > 5 ? Optional.of(literal(type, cells[5])) : Optional.empty(),
        Optional.empty());
  }

  /** A value of the generator's text in the class of literals. */
  public static Object literal(DataType type, String value) {
    return switch (type.kind()) {
      case INT, BIGINT -> Long.valueOf(value);
      case DATE -> LocalDate.parse(value).toEpochDay();
      case DECIMAL -> new BigDecimal(value).setScale(((DataType.DecimalType) type).scale());
      default -> value;
    };
  }
}
