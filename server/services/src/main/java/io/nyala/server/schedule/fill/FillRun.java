package io.nyala.server.schedule.fill;

import io.nyala.server.ddl.task.CatalogStatementFactory;
import io.nyala.server.ddl.task.TextRows;
import io.nyala.server.query.MarkedWrites;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.statement.SessionSetting;
import io.nyala.server.statement.StatementScope;
import io.nyala.server.statement.StatementSession;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.marks.WriteMarks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs the INSERTs of one FILL PARTITIONS statement, one for each period (hour, day or month),
 * oldest first. Each INSERT is compiled, authorized and committed separately. Together with its
 * rows, the INSERT commits a mark: a named value of the table that lists the filled periods. The
 * run stops at the first period that fails or that lacks an input (a partition named in the AFTER
 * clause). No period is therefore filled before an earlier period.
 */
final class FillRun implements CompiledStatement {
  private static final ResultSchema SCHEMA =
      TextRows.stringSchema("period", "state", "waiting_for");

  private final StatementScope scope;
  private final StatementSession session;
  private final MarkedWrites writes;
  private final FillTemplate template;
  private final FillInputs inputs;
  private final Target target;
  private final String database;
  private final Map<String, String> settings;
  private final AtomicReference<Runnable> privilegeCheck = new AtomicReference<>(() -> {});
  private int startedInsertCount;

  /**
   * The table and the range of periods to fill.
   *
   * @param markName the name of the write mark that lists the periods that are done
   * @param last the number of the last period, inclusive; less than {@code first} if no period of
   *     the range has ended yet
   */
  record Target(TableName table, String markName, long first, long last) {}

  FillRun(
      StatementScope scope,
      MarkedWrites writes,
      FillTemplate template,
      FillInputs inputs,
      Target target) {
    this.scope = scope;
    this.session = scope.context().session();
    this.writes = writes;
    this.template = template;
    this.inputs = inputs;
    this.target = target;
    this.database = session.currentDatabase();
    this.settings = session.settings().explicitSettings();
  }

  @Override
  public Optional<ResultSchema> schema() {
    return Optional.of(SCHEMA);
  }

  @Override
  public Runnable privilegeCheck() {
    AtomicReference<Runnable> current = privilegeCheck;
    return () -> current.get().run();
  }

  @Override
  public long run(ResultConsumer consumer, CancellationToken cancellation) {
    List<String[]> results = new ArrayList<>();
    FilledPeriods done = readDonePeriods(cancellation);
    requireWithinPeriodLimit(done);
    long period = nextPeriodToFill(done, target.first());
    while (period <= target.last()) {
      String name = template.periods().format(period);
      Optional<String> missingInput = findMissingInput(period, cancellation);
      if (missingInput.isPresent()) {
        results.add(new String[] {name, "WAITING", missingInput.get()});
        break;
      }
      if (tryFillPeriod(period, done, cancellation)) {
        results.add(new String[] {name, "FILLED", ""});
        period++;
      }
      done = readDonePeriods(cancellation);
      period = nextPeriodToFill(done, period);
    }
    return CatalogStatementFactory.rows(SCHEMA, rows -> results.forEach(rows::add))
        .run(consumer, cancellation);
  }

  private FilledPeriods readDonePeriods(CancellationToken cancellation) {
    cancellation.check();
    return new FilledPeriods(
        Optional.ofNullable(
            writes
                .readMarks(session, queryId(), target.table(), cancellation)
                .get(target.markName())));
  }

  private long nextPeriodToFill(FilledPeriods done, long from) {
    long period = from - 1;
    do {
      period = template.fill().again() ? period + 1 : done.nextUnfilledPeriod(period + 1);
    } while (!template.periods().exists(period));
    return period;
  }

  /**
   * Refuses to fill too many periods, because a start date (FROM) that lies very far back is
   * probably a typing error.
   */
  private void requireWithinPeriodLimit(FilledPeriods done) {
    SessionSetting setting = SessionSetting.MAX_DYNAMIC_PARTITIONS;
    int limit = session.settings().intValue(setting);
    long count = 0;
    for (long period = nextPeriodToFill(done, target.first());
        period <= target.last();
        period = nextPeriodToFill(done, period + 1)) {
      if (++count > limit) {
        throw new NyalaException(
            ErrorCode.TOO_MANY_PARTITIONS,
            "FILL PARTITIONS would fill more than %d periods of %s. Check FROM, limit the range with TO, or raise %s"
                .formatted(limit, target.table(), setting.key()));
      }
    }
  }

  private Optional<String> findMissingInput(long period, CancellationToken cancellation) {
    return cancellation.runInterruptibly(() ->
        template.inputTexts(period).stream()
            .filter(text -> !inputs.isPresent(template.parseInput(text)))
            .findFirst());
  }

  /** Fills one period. Returns false if another statement has changed the mark first. */
  private boolean tryFillPeriod(long period, FilledPeriods done, CancellationToken cancellation) {
    String name = template.periods().format(period);
    scope.listener().log("Filling period " + name);
    try {
      WriteMarks marks =
          WriteMarks.set(target.markName(), done.storedText(), done.textWithPeriodAdded(period));
      CompiledStatement insert = cancellation.runInterruptibly(() -> compile(period, marks));
      privilegeCheck.set(insert.privilegeCheck());
      long unusedRows = insert.run(ResultConsumer.DISCARDING, cancellation);
      cancellation.finishCommittedStep();
      return true;
    } catch (NyalaException e) {
      cancellation.allowCancellation();
      if (e.code() == ErrorCode.MARK_CONFLICT) {
        return false;
      }
      throw new NyalaException(
          e.code(), e.getMessage() + " (while filling period " + name + ")", e);
    }
  }

  private CompiledStatement compile(long period, WriteMarks marks) {
    if (!session.currentDatabase().equals(database)
        || !session.settings().explicitSettings().equals(settings)) {
      throw new NyalaException(
          ErrorCode.CANCELED,
          "FILL PARTITIONS has stopped, because USE or SET has changed its session. Run the"
              + " statement again");
    }
    // Each INSERT gets its own query id, because the executors and the commit need a distinct id
    // for each INSERT.
    String insertId = queryId() + "-fill" + ++startedInsertCount;
    return writes.compile(session, insertId, template.insertText(period), scope.listener(), marks);
  }

  private String queryId() {
    return scope.context().access().queryId();
  }
}
