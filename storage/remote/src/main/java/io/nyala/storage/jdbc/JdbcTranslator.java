package io.nyala.storage.jdbc;

import io.nyala.spi.catalog.RemoteTable;
import io.nyala.spi.catalog.RemoteTableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.plan.PushedQuery;
import io.nyala.spi.plan.PushedQueryTranslator;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.RemoteScanState;
import io.nyala.spi.source.RemoteWork;
import io.nyala.spi.source.Split;
import io.nyala.storage.jdbc.sql.BoundSql;
import io.nyala.storage.jdbc.sql.BoundValues;
import io.nyala.storage.jdbc.sql.SelectTranslator;
import io.nyala.storage.jdbc.sql.TranslatedSelect;
import io.nyala.storage.remote.RemoteHandler;
import io.nyala.storage.remote.RemotePart;
import io.nyala.storage.remote.RemoteTables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Translates parts of one statement's plan to SELECTs that the databases of its JDBC tables can
 * run. Reads the column metadata of each table only once.
 */
public final class JdbcTranslator implements PushedQueryTranslator {
  private final RemoteTables tables;
  private final Function<RemoteTable, RemoteHandler> tableAuthorizer;
  private final Map<TableName, Optional<DescribedTable>> describedTables = new HashMap<>();

  /**
   * Creates a translator for one statement.
   *
   * @param tableAuthorizer checks that a table may be used and its servers are allowed, and returns
   *     its handler. The translator calls it before contacting the table's database
   */
  public JdbcTranslator(RemoteTables tables, Function<RemoteTable, RemoteHandler> tableAuthorizer) {
    this.tables = tables;
    this.tableAuthorizer = tableAuthorizer;
  }

  @Override
  public boolean supportsTable(TableSnapshot table) {
    return table.remoteKind().equals(Optional.of(RemoteTableKind.JDBC));
  }

  @Override
  public Optional<RemoteSelect> translate(PushedQuery query) {
    List<DescribedTable> read = new ArrayList<>();
    if (!collectTables(query, read)) {
      return Optional.empty();
    }
    DescribedTable first = read.get(0);
    // A table that is defined by hive.sql.query is never joined in the database. Nyala does not
    // parse that query. In a joined SELECT, its text could change how the other table is read.
    boolean canJoin =
        read.stream()
            .allMatch(table ->
                table.name().isPresent()
                    && table.login().equals(first.login())
                    && table.isReadableAsPartOf(first));
    if (read.size() > 1 && !canJoin) {
      return Optional.empty();
    }
    Function<PushedQuery, Optional<TranslatedSelect>> translator =
        any ->
            SelectTranslator.translate(
                any,
                first.dialect(),
                first.textRules(),
                table -> describe(table).orElseThrow().source());
    return translator
        .apply(query)
        .map(select -> new Translation(tables, first, query, select, translator));
  }

  /**
   * Adds the tables that a query reads to a list. Returns false if one of them cannot be described.
   */
  private boolean collectTables(PushedQuery query, List<DescribedTable> read) {
    if (query instanceof PushedQuery.Read leaf) {
      return describe(leaf.table()).map(read::add).isPresent();
    }
    return query.inputs().stream().allMatch(input -> collectTables(input, read));
  }

  private Optional<DescribedTable> describe(TableSnapshot snapshot) {
    return describedTables.computeIfAbsent(
        snapshot.name(),
        name -> {
          RemoteTable table = RemoteTable.of(snapshot);
          try {
            return Optional.of(((JdbcHandler) tableAuthorizer.apply(table)).describe(table));
          } catch (NyalaException raisedAgainByThePlainScan) {
            CancellationToken.checkThreadInterrupt();
            return Optional.empty();
          }
        });
  }

  private record Translation(
      RemoteTables tables,
      DescribedTable firstTable,
      PushedQuery query,
      TranslatedSelect select,
      Function<PushedQuery, Optional<TranslatedSelect>> translator)
      implements RemoteSelect {
    /**
     * Returns the SELECT for EXPLAIN. The text of hive.sql.query is omitted, because it could name
     * columns that the user is not allowed to see.
     */
    @Override
    public String explainText() {
      BoundSql sql = select.sql();
      String text =
          firstTable.name().isPresent()
              ? sql.text()
              : sql.text().replace(firstTable.source().from(), "(<" + JdbcProperties.QUERY + ">)");
      return BoundValues.describe(new BoundSql(text, sql.parameters()));
    }

    @Override
    public List<Split> planSplits(List<Expression> bounds, RemoteScanState state) {
      PushedQuery bounded = query;
      for (Expression bound : bounds) {
        bounded = new PushedQuery.Where(bounded, bound, true);
      }
      TranslatedSelect sent = bounds.isEmpty() ? select : translator.apply(bounded).orElse(select);
      List<Split> splits = new ArrayList<>();
      for (RemotePart part : JdbcHandler.splitIntoParts(firstTable, sent, state)) {
        RemoteWork work = tables.createWork(firstTable.table(), part.details());
        splits.add(Split.ofRemote(splits.size(), part.name(), part.estimatedBytes(), work));
      }
      return splits;
    }
  }
}
