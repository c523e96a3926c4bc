package io.nyala.inprocess.tpcds;

import io.nyala.engine.testing.DuckDb;
import io.nyala.engine.testing.RowLists;
import io.nyala.inprocess.differential.QueryLab;
import io.nyala.planner.testing.TpcdsTables;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.ColumnStatistics;
import io.nyala.spi.catalog.TableStatistics;
import io.nyala.spi.source.GatheredStatistics;
import io.nyala.spi.source.StatisticsSpec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.ColumnView;
import io.nyala.storage.metastore.statistics.PlannerStatistics;
import io.nyala.storage.statistics.ColumnSummary;
import io.nyala.storage.statistics.HiveColumnStatistics;
import io.nyala.storage.statistics.PerPartitionStatisticsGatherer;
import io.trino.tpcds.Results;
import io.trino.tpcds.Session;
import io.trino.tpcds.Table;
import io.trino.tpcds.row.TableRow;
import io.trino.tpcds.row.generator.CustomerDemographicsRowGenerator;
import io.trino.tpcds.row.generator.RowGenerator;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.datasketches.kll.KllSketch;
import org.jspecify.annotations.Nullable;

/**
 * Fills the tables of TPC-DS in both engines with the same generated rows. Of the 1.9 million
 * customer demographics, whose number does not depend on the scale, those are left out to which no
 * other row refers.
 */
final class TpcdsRows {
  private static final int BATCH_ROWS = 4096;

  private final QueryLab lab;
  private final DuckDb duck;
  private final Path directory;
  private final Session session;
  private final BitSet demographics = new BitSet();

  /**
   * @param directory for a text of each table; those that are there are taken
   */
  TpcdsRows(QueryLab lab, DuckDb duck, double scale, Path directory) {
    this.lab = lab;
    this.duck = duck;
    this.directory = directory;
    this.session = Session.getDefaultSession().withScale(scale);
  }

  void load() throws SQLException, IOException {
    for (Table table : TpcdsTables.all()) {
      if (table != Table.CUSTOMER_DEMOGRAPHICS) {
        load(table);
      }
    }
    load(Table.CUSTOMER_DEMOGRAPHICS);
  }

  private void load(Table table) throws SQLException, IOException {
    String name = table.getName();
    String columns = TpcdsTables.columns(table);
    lab.catalog()
        .table(
            "create table " + name + " (" + columns + ") tblproperties ('table'='" + name + "')");
    Path text = directory.resolve(name + ".tbl");
    if (Files.notExists(text)) {
      write(table, text);
    }
    List<VectorBatch> batches = read(table, lab.types(name), text);
    duck.execute("create table " + name + " (" + columns + ")");
    duck.execute(
        "copy "
            + name
            + " from '"
            + text
            + "' (delimiter '|', header false, nullstr '', quote '')");
    lab.fill(name, batches, statistics(name, batches));
  }

  private void write(Table table, Path text) throws IOException {
    Path unfinished = directory.resolve(table.getName() + ".part");
    try (BufferedWriter out = Files.newBufferedWriter(unfinished)) {
      for (List<List<String>> generated : generated(table)) {
        out.write(
            generated.get(0).stream()
                .map(value -> value == null ? "" : value)
                .collect(Collectors.joining("|")));
        out.write('\n');
      }
    }
    Files.move(unfinished, text);
  }

  private List<VectorBatch> read(Table table, List<DataType> types, Path text) throws IOException {
    List<VectorBatch> batches = new ArrayList<>();
    List<List<@Nullable Object>> rows = new ArrayList<>();
    try (BufferedReader in = Files.newBufferedReader(text)) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        rows.add(row(table, types, line.split("\\|", -1)));
        if (rows.size() == BATCH_ROWS) {
          batches.addAll(RowLists.batches(types, rows, BATCH_ROWS));
          rows.clear();
        }
      }
    }
    batches.addAll(RowLists.batches(types, rows, BATCH_ROWS));
    return batches;
  }

  /** A demographic follows from its number, so those that are left out cost nothing. */
  private Iterable<List<List<String>>> generated(Table table) {
    if (table != Table.CUSTOMER_DEMOGRAPHICS) {
      return Results.constructResults(table, session.withTable(table));
    }
    RowGenerator generator = new CustomerDemographicsRowGenerator();
    return () ->
        demographics.stream()
            .mapToObj(number ->
                generator
                    .generateRowAndChildRows(number, session, generator, generator)
                    .getRowAndChildRows()
                    .stream()
                    .map(TableRow::getValues)
                    .toList())
            .iterator();
  }

  private List<@Nullable Object> row(Table table, List<DataType> types, String[] values) {
    List<@Nullable Object> row = new ArrayList<>(types.size());
    for (int i = 0; i < types.size(); i++) {
      if (values[i].isEmpty()) {
        row.add(null);
        continue;
      }
      row.add(TpcdsTables.literal(types.get(i), values[i]));
      if (table.getColumns()[i].getName().endsWith("cdemo_sk")) {
        demographics.set(Integer.parseInt(values[i]));
      }
    }
    return row;
  }

  /** What ANALYZE finds, histograms included. */
  private TableStatistics statistics(String table, List<VectorBatch> batches) {
    List<Column> columns = lab.catalog().get(table).columns();
    PerPartitionStatisticsGatherer gatherers =
        new PerPartitionStatisticsGatherer(
            columns, new StatisticsSpec(true, KllSketch.DEFAULT_K, true), Long.MAX_VALUE);
    for (VectorBatch batch : batches) {
      ColumnView[] values = new ColumnView[columns.size()];
      for (int i = 0; i < values.length; i++) {
        values[i] = ColumnView.of(batch.column(i));
      }
      int[] rows = IntStream.range(0, batch.size()).toArray();
      gatherers.add(0, values, rows, rows.length);
    }
    GatheredStatistics gathered = gatherers.results(i -> "", i -> List.of()).get(0);
    Map<String, ColumnSummary> summaries =
        HiveColumnStatistics.decode(gathered.columnStatistics(), gathered.rows());
    Map<String, ColumnStatistics> statistics = new HashMap<>();
    for (Column column : columns) {
      statistics.put(
          column.name(),
          PlannerStatistics.of(column.type(), summaries.get(column.name()), gathered.rows()));
    }
    return new TableStatistics(OptionalLong.of(gathered.rows()), OptionalLong.empty(), statistics);
  }
}
