package io.nyala.server.schedule.fill;

import static io.nyala.server.statement.StatementSection.SCHEDULES;
import static io.nyala.spi.security.AccessAction.SELECT;
import static io.nyala.spi.security.AccessAction.UPDATE;

import io.nyala.planner.Planner;
import io.nyala.planner.grammar.hive.ParseSettings;
import io.nyala.planner.parser.FillPartitions;
import io.nyala.planner.parser.Statement;
import io.nyala.planner.parser.Statement.Insert;
import io.nyala.server.query.QueryDriver;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.SessionSettings;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.StatementScope;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.marks.WriteMarks;
import io.nyala.storage.snapshot.Catalog;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Compiles FILL PARTITIONS, which runs an INSERT for each period (hour, day or month) that has not
 * been written yet. {@link FillRun} runs the compiled statement.
 */
public final class FillStatement {
  private final Planner planner = new Planner();
  private final QueryDriver driver;
  private final Catalog catalog;
  private final HdfsAccess hdfs;
  private final InstantSource clock;

  private FillStatement(QueryDriver driver, Catalog catalog, HdfsAccess hdfs, InstantSource clock) {
    this.driver = driver;
    this.catalog = catalog;
    this.hdfs = hdfs;
    this.clock = clock;
  }

  /** Registers FILL PARTITIONS with the query driver, which also runs the statement's INSERTs. */
  public static void addTo(
      QueryDriver driver, Catalog catalog, HdfsAccess hdfs, InstantSource clock) {
    driver
        .statements()
        .section(SCHEDULES)
        .on(
            FillPartitions.class,
            "FILL PARTITIONS",
            "fill partitions every day from '2026-01-01' after t2 partition (p = '${period}') as"
                + " insert overwrite table t partition (p = '${period}') select a, b from t2")
        .allowUnderImpersonation()
        .handlerRequires(UPDATE, TableObject.class)
        .handlerRequires(UPDATE, ColumnObject.class)
        .handlerRequires(SELECT, TableObject.class)
        .handlerRequires(SELECT, ColumnObject.class)
        .handleInScope(new FillStatement(driver, catalog, hdfs, clock)::compile);
  }

  private CompiledStatement compile(StatementScope scope, FillPartitions fill) {
    StatementContext context = scope.context();
    SessionSettings settings = context.session().settings();
    if (settings.get("hivevar:period").isPresent()) {
      throw HiveErrors.semanticError(
          "The session has a variable named period, which has replaced ${period} in FILL"
              + " PARTITIONS. Remove the variable with RESET hivevar:period");
    }
    Periods periods = new Periods(fill.unit(), settings.zone());
    long first = periods.parse(fill.first());
    long last = fill.last().map(periods::parse).orElse(Long.MAX_VALUE);
    if (last < first) {
      throw HiveErrors.semanticError(
          "The period in the TO clause is earlier than the period in the FROM clause. Swap them");
    }
    ParseSettings parsing = settings.parseSettings();
    FillTemplate template = new FillTemplate(fill, periods, text -> planner.parse(text, parsing));
    template.requireDistinctTargets(List.of());
    String mark = template.markName();
    // Compile one INSERT, so that errors and missing privileges are reported even if all periods
    // are already filled.
    Insert insert = template.insert(first);
    CompiledStatement unused =
        driver
            .statements()
            .compile(scope.withMarks(WriteMarks.set(mark, Optional.empty(), "")), insert);
    // Check for distinct partitions again, now with the target's column types. This comes after the
    // privilege checks of the INSERT, because an error can reveal the column
    // types.
    TableSnapshot target = context.snapshot().table(context.resolve(insert.target())).orElseThrow();
    template.requireDistinctTargets(
        target.has(TableCapability.PARTITION_TRANSFORMS)
            ? target.columns()
            : target.partitionColumns());
    FillInputs inputs = new FillInputs(catalog, hdfs, context);
    template.inputTexts(first).forEach(text -> inputs.authorize(template.parseInput(text)));
    return new FillRun(
        scope,
        driver,
        template,
        inputs,
        new FillRun.Target(
            context.qualify(insert.target()),
            mark,
            first,
            Math.min(last, periods.lastEndedPeriod(clock.instant()))));
  }

  /** Returns the INSERT, and a SHOW PARTITIONS for each entry of AFTER, for an arbitrary period. */
  public static List<Statement> sampleStatements(
      FillPartitions fill, Function<String, Statement> parser) {
    FillTemplate template =
        new FillTemplate(fill, new Periods(fill.unit(), ZoneOffset.UTC), parser);
    List<Statement> statements = new ArrayList<>(List.of(template.insert(0)));
    template.inputTexts(0).forEach(text -> statements.add(template.parseInput(text)));
    return statements;
  }
}
