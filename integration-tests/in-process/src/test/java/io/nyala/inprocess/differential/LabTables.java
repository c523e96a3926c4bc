package io.nyala.inprocess.differential;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.ColumnStatistics;
import io.nyala.spi.catalog.TableStatistics;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Three tables with NULLs and duplicates, {@code t}, {@code u} and {@code w}, which share column
 * names, and {@code empty}; either in plain files or by bucket and partition.
 */
final class LabTables {
  static final String COLUMNS =
      "id int, k int, g int, s string, d decimal(10,2), x double, dt date, b boolean";

  private LabTables() {}

  /** The first two by the same key into 8 and 4 buckets, the third by its last column. */
  static void loadPlaced(QueryLab lab, DuckDbTables duck) throws SQLException {
    String keys = COLUMNS.substring(0, COLUMNS.lastIndexOf(','));
    place(lab, duck, "t", "(" + COLUMNS + ") clustered by (k) into 8 buckets", rows(40, 7));
    place(lab, duck, "u", "(" + COLUMNS + ") clustered by (k) into 4 buckets", rows(25, 8));
    place(lab, duck, "w", "(" + keys + ") partitioned by (b boolean)", rows(12, 9));
    place(lab, duck, "empty", "(" + COLUMNS + ") clustered by (k) into 4 buckets", List.of());
    for (String name : List.of("t", "u")) {
      lab.catalog().statistics(name, exaggerated());
    }
  }

  /** Millions of rows in few groups, so that rewrites which only pay then are tried. */
  private static TableStatistics exaggerated() {
    Map<String, ColumnStatistics> columns = new HashMap<>();
    Map.of("id", 1_000_000L, "k", 12L, "g", 4L, "s", 7L, "b", 2L)
        .forEach(
            (column, distinct) ->
                columns.put(
                    column,
                    new ColumnStatistics(
                        OptionalLong.of(distinct),
                        OptionalLong.of(0),
                        OptionalDouble.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty())));
    return new TableStatistics(OptionalLong.of(1_000_000), OptionalLong.empty(), columns);
  }

  private static void place(
      QueryLab lab,
      DuckDbTables duck,
      String name,
      String definition,
      List<List<@Nullable Object>> rows)
      throws SQLException {
    lab.placed(name, "create table " + name + " " + definition, rows);
    duck.table(
        name,
        COLUMNS,
        lab.catalog().get(name).allColumns().stream().map(Column::type).toList(),
        rows);
  }

  static void load(QueryLab lab, DuckDbTables duck) throws SQLException {
    load(lab, duck, "t", rows(40, 7));
    load(lab, duck, "u", rows(25, 8));
    load(lab, duck, "w", rows(12, 9));
    load(lab, duck, "empty", List.of());
  }

  private static void load(
      QueryLab lab, DuckDbTables duck, String name, List<List<@Nullable Object>> rows)
      throws SQLException {
    lab.table(name, COLUMNS, rows);
    duck.table(
        name, COLUMNS, lab.catalog().get(name).columns().stream().map(Column::type).toList(), rows);
  }

  private static List<List<@Nullable Object>> rows(int count, long seed) {
    Random random = new Random(seed);
    String[] words = {"a", "b", "ab", "abc", "", "10", "9"};
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      rows.add(
          Arrays.asList(
              (long) i,
              maybe(random, (long) random.nextInt(12)),
              maybe(random, (long) random.nextInt(4)),
              maybe(random, words[random.nextInt(words.length)]),
              maybe(random, BigDecimal.valueOf(random.nextInt(2000) - 500, 2)),
              maybe(random, (random.nextInt(400) - 100) / 8.0),
              maybe(random, LocalDate.of(2020, 1, 1).toEpochDay() + random.nextInt(60)),
              maybe(random, random.nextBoolean())));
    }
    return rows;
  }

  private static @Nullable Object maybe(Random random, Object value) {
    return random.nextInt(6) == 0 ? null : value;
  }
}
