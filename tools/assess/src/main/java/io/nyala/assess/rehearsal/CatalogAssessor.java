package io.nyala.assess.rehearsal;

import io.nyala.assess.report.Assessment;
import io.nyala.assess.report.Judgment;
import io.nyala.assess.report.Place;
import io.nyala.assess.report.Problem;
import io.nyala.cli.client.CommandException;
import io.nyala.cli.client.Printable;
import io.nyala.cli.client.QuotedSql;
import io.nyala.spi.session.SqlDialect;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Judges the tables, views, functions and policies that the user may see. An ordinary session lists
 * them, one database at a time, and rehearsals compile a statement for each.
 */
public final class CatalogAssessor {
  private static final int SESSIONS = 4;
  private static final Set<String> SYSTEM_DATABASES = Set.of("sys", "information_schema");

  /** An object with the statement that shows whether it works. */
  private record Probe(String kind, String name, String sql) {}

  private final Server server;
  private final boolean loadsFunctions;
  private final Assessment report;
  private final Consumer<String> progress;
  private final List<Rehearsal> rehearsals = new ArrayList<>();
  private final Set<String> policyWarnings = new HashSet<>();
  private final AtomicLong checked = new AtomicLong();

  /** Creates the assessor. {@code progress} receives a line after each object, on any thread. */
  public CatalogAssessor(
      Server server, boolean loadsFunctions, Assessment report, Consumer<String> progress) {
    this.server = server;
    this.loadsFunctions = loadsFunctions;
    this.report = report;
    this.progress = progress;
  }

  /**
   * Assesses some databases, or all visible ones if the list is empty.
   *
   * @param dialect the dialect in which tables are read; empty for the user's default
   */
  public void assess(List<String> chosen, Optional<SqlDialect> dialect)
      throws IOException, SQLException, InterruptedException {
    ExecutorService threads = Executors.newFixedThreadPool(SESSIONS);
    try (Connection listing = server.connect(Map.of())) {
      while (rehearsals.size() < SESSIONS) {
        Rehearsal rehearsal = Rehearsal.open(server, loadsFunctions);
        rehearsals.add(rehearsal);
        // A site's strict mode refuses a query of all partitions.
        rehearsal.rehearse("SET hive.mapred.mode=nonstrict");
        dialect.ifPresent(
            one ->
                rehearsal.rehearse(
                    "SET " + SqlDialect.SETTING + "=" + one.name().toLowerCase(Locale.ROOT)));
        rehearsal.rehearse("SET expand_complex_types=true");
      }
      List<String> databases = databases(listing, chosen);
      List<String> functions =
          firstColumn(listing, "SHOW FUNCTIONS").stream()
              .filter(name -> name.contains("."))
              .toList();
      for (String database : databases) {
        String step = "database " + (databases.indexOf(database) + 1) + " of " + databases.size();
        judge(tables(listing, database), threads, step);
        judge(policies(listing, database), threads, step);
        for (String function : functions) {
          if (function.startsWith(database + ".")) {
            report.add("functions", Place.of(function), judgeFunction(listing, function));
          }
        }
      }
    } finally {
      threads.shutdownNow();
      for (Rehearsal rehearsal : rehearsals) {
        rehearsal.close();
      }
    }
  }

  private static List<String> databases(Connection listing, List<String> chosen)
      throws SQLException {
    List<String> visible = firstColumn(listing, "SHOW DATABASES");
    if (chosen.isEmpty()) {
      return visible.stream().filter(name -> !SYSTEM_DATABASES.contains(name)).toList();
    }
    List<String> names =
        chosen.stream().map(name -> name.toLowerCase(Locale.ROOT)).distinct().toList();
    for (String name : names) {
      if (!visible.contains(name) && !name.equals("default")) {
        throw new CommandException(
            "The database "
                + Printable.quoted(name)
                + " does not exist, or you may not see it. Name databases after --catalog, and files before it");
      }
    }
    return names;
  }

  private List<Probe> tables(Connection listing, String database) {
    List<Probe> probes = new ArrayList<>();
    try (ResultSet tables =
        listing.getMetaData().getTables(null, database.replace("_", "\\_"), "%", null)) {
      while (tables.next()) {
        String table = tables.getString("TABLE_NAME");
        if (database.equals(tables.getString("TABLE_SCHEM"))) {
          probes.add(
              new Probe(
                  tables.getString("TABLE_TYPE").contains("VIEW") ? "views" : "tables",
                  database + "." + table,
                  "SELECT * FROM " + quote(database, table)));
        }
      }
    } catch (SQLException e) {
      report.add("databases", Place.of(database), List.of(Causes.ofError(e, "")));
    }
    return probes;
  }

  private static String quote(String database, String object) {
    return QuotedSql.quoteName(database) + "." + QuotedSql.quoteName(object);
  }

  /**
   * Returns a CREATE statement for each row filter and mask, because these validate the expression.
   */
  private List<Probe> policies(Connection listing, String database) {
    Set<Probe> probes = new LinkedHashSet<>();
    for (String kind : List.of("ROW FILTER", "MASK")) {
      try (Statement statement = listing.createStatement();
          ResultSet items =
              statement.executeQuery(
                  "SHOW " + kind + "S ON DATABASE " + QuotedSql.quoteName(database))) {
        while (items.next()) {
          probeOf(kind, database, items).ifPresent(probes::add);
        }
        Rehearsal.warningsOf(statement).stream()
            .filter(policyWarnings::add)
            .forEach(
                warning ->
                    report.add(
                        "policies",
                        Place.of(warning.replaceFirst("^Policy (\\d++).*", "policy $1")),
                        Causes.ofWarnings(List.of(warning), "")));
      } catch (SQLException e) {
        Problem finding = Causes.ofError(e, "");
        if (finding.cause().equals(Causes.DENIED)) {
          report.note(
              "Databases whose policies were not checked, because you do not administer them");
        } else {
          report.add("policies", Place.of("policies of " + database), List.of(finding));
        }
        break;
      }
    }
    return List.copyOf(probes);
  }

  private Optional<Probe> probeOf(String kind, String database, ResultSet item)
      throws SQLException {
    String table = item.getString("table");
    String column = Objects.toString(item.getString("column"), "");
    String expression = Objects.toString(item.getString("expression"), "");
    String type = item.getString("type");
    if (expression.equals("(hidden)")) {
      report.note("Items of policies that were not checked, because you may not read them");
      return Optional.empty();
    }
    if (type.endsWith("NONE")) {
      return Optional.empty();
    }
    return Optional.of(
        new Probe(
            "policies",
            "policy "
                + item.getString("policy_id")
                + " ("
                + kind.toLowerCase(Locale.ROOT)
                + " on "
                + database
                + "."
                + table
                + (column.isEmpty() ? "" : "." + column)
                + ")",
            "CREATE OR REPLACE "
                + kind
                + " ON TABLE "
                + quote(database, table)
                + (column.isEmpty() ? "" : " (" + QuotedSql.quoteName(column) + ")")
                + " TO GROUP `public` USING "
                + (expression.isEmpty() ? type : "(" + expression + "\n)")));
  }

  private void judge(List<Probe> probes, ExecutorService threads, String step)
      throws InterruptedException {
    AtomicInteger next = new AtomicInteger();
    List<Callable<Boolean>> workers = new ArrayList<>();
    for (Rehearsal rehearsal : rehearsals) {
      workers.add(
          () -> {
            for (int i = next.getAndIncrement(); i < probes.size(); i = next.getAndIncrement()) {
              Probe probe = probes.get(i);
              Rehearsal.Outcome outcome = rehearsal.rehearse(probe.sql());
              report.add(
                  probe.kind(),
                  Place.of(probe.name()),
                  outcome
                      .error()
                      .map(error -> List.of(findingOf(error, probe)))
                      .orElseGet(() -> Causes.ofWarnings(outcome.warnings(), probe.sql())));
              progress.accept(
                  Printable.countWithNoun(checked.incrementAndGet(), "object")
                      + " checked, "
                      + step);
            }
            return true;
          });
    }
    for (Future<Boolean> worker : threads.invokeAll(workers)) {
      try {
        worker.get();
      } catch (ExecutionException e) {
        throw new CommandException(String.valueOf(e.getCause().getMessage()), e);
      }
    }
  }

  private static Problem findingOf(SQLException error, Probe probe) {
    Problem finding = Causes.ofError(error, probe.sql());
    if (probe.kind().equals("policies") && finding.verdict() == Judgment.REFUSED) {
      return new Problem(
          Judgment.REFUSED,
          "A row filter or mask does not compile",
          "Correct the policy. Until then, its members cannot read the table",
          finding.message());
    }
    if (probe.kind().equals("policies") && finding.cause().equals(Causes.MISSING_TABLE)) {
      return new Problem(
          Judgment.NOT_JUDGED,
          "A policy names a table that does not exist",
          "Remove the policy if the table is gone for good",
          finding.message());
    }
    boolean isBrokenView =
        probe.kind().equals("views") && finding.cause().equals(Causes.MISSING_TABLE);
    return isBrokenView
        ? new Problem(
            Judgment.REFUSED,
            "A view reads a table that does not exist",
            "Create the table, or drop the view",
            finding.message())
        : finding;
  }

  /** Lets DESCRIBE load the class, unless the rehearsal has declined to load it. */
  private List<Problem> judgeFunction(Connection listing, String function) {
    int dot = function.indexOf('.');
    String name = quote(function.substring(0, dot), function.substring(dot + 1));
    Optional<Problem> obstacle =
        rehearsals
            .get(0)
            .rehearse("SELECT " + name + "()")
            .error()
            .map(error -> Causes.ofError(error, ""));
    try {
      if (obstacle
          .filter(
              finding ->
                  finding.verdict() == Judgment.NOT_JUDGED
                      && !finding.cause().equals(Causes.MISSING_JAR))
          .isPresent()) {
        return List.of(obstacle.get());
      }
      if (obstacle.filter(finding -> finding.cause().equals(Causes.MISSING_JAR)).isEmpty()) {
        firstColumn(listing, "DESCRIBE FUNCTION " + name);
        return List.of();
      }
    } catch (SQLException e) {
      obstacle = Optional.of(Causes.ofError(e, ""));
    }
    return List.of(
        new Problem(
            Judgment.REFUSED,
            "A function cannot be loaded",
            "Put its jar where the function names it, or create the function again with USING JAR",
            obstacle.orElseThrow().message()));
  }

  private static List<String> firstColumn(Connection connection, String sql) throws SQLException {
    List<String> rows = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet result = statement.executeQuery(sql)) {
      while (result.next()) {
        rows.add(Objects.toString(result.getString(1), ""));
      }
    }
    return rows;
  }
}
