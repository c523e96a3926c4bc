package io.nyala.server.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.engine.config.Pools;
import io.nyala.engine.memory.MemoryPool;
import io.nyala.planner.parser.PreparedText;
import io.nyala.server.session.Session;
import io.nyala.server.session.SessionLimits;
import io.nyala.server.session.SessionRegistry;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.testing.TestServices;
import io.nyala.server.workload.pool.ActivePools;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.DataType;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client gets the handle of a statement that takes long to compile. */
@Timeout(120)
final class BackgroundCompilationsTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  private static final CompiledStatement NO_ROWS =
      new CompiledStatement() {
        @Override
        public Optional<ResultSchema> schema() {
          return Optional.of(
              new ResultSchema(List.of(new ResultSchema.ResultColumn("n", DataType.INT, ""))));
        }

        @Override
        public long run(ResultConsumer consumer, CancellationToken cancellation) {
          return -1;
        }
      };

  private final CountDownLatch entered = new CountDownLatch(1);
  private final CountDownLatch release = new CountDownLatch(1);
  private final CountDownLatch interrupted = new CountDownLatch(1);
  private final CompletableFuture<Boolean> lateKill = new CompletableFuture<>();
  private final List<String> compiled = new CopyOnWriteArrayList<>();
  private final OperationService operations =
      new OperationService(
          (session, queryId, text, listener) -> compile(text),
          new OperationLimits(1 << 20, 1 << 20, 4, 10, 100, Duration.ZERO, Pools.ONE_PER_USER),
          ResultMemory.of(MemoryPool.root("results", 1 << 20)),
          new ActivePools(Pools.ONE_PER_USER),
          TestServices.costs(Clock.systemUTC()),
          Clock.systemUTC());
  private final SessionRegistry sessions =
      new SessionRegistry(
          new SessionLimits(5, 5, Duration.ZERO, Set.of()),
          Clock.systemUTC(),
          operations::closeSessionOperations);
  private final Session session = openSession();

  private Session openSession() {
    return sessions.open(new UserIdentity("ann", "ann@NYALA.TEST", Set.of(), "127.0.0.1"), 1);
  }

  private CompiledStatement compile(String text) {
    if (text.contains("slow")) {
      entered.countDown();
      try {
        release.await();
      } catch (InterruptedException e) {
        interrupted.countDown();
        throw new NyalaException(ErrorCode.CANCELED, "interrupted", e);
      }
    }
    if (text.contains("'late'")) {
      lateKill.join();
    }
    if (text.contains("missing")) {
      throw new NyalaException(ErrorCode.TABLE_NOT_FOUND, "Table not found");
    }
    compiled.add(text);
    return NO_ROWS;
  }

  private Operation start(Session owner, String text) {
    return operations.execute(owner, text, true, Duration.ZERO);
  }

  @AfterEach
  void close() {
    operations.close();
  }

  @Test
  void theHandleCancelsTheCompilation() throws InterruptedException {
    Operation operation = start(session, "select slow");
    entered.await();
    assertThat(operation.state()).isEqualTo(OperationState.COMPILING);
    operations.cancel(operation);
    interrupted.await();
    assertThat(operation.state()).isEqualTo(OperationState.CANCELED);
  }

  @Test
  void aLateErrorBecomesTheFailureOfTheOperation() throws InterruptedException {
    Operation operation = start(session, "select slow from missing");
    release.countDown();
    assertThatThrownBy(operation::awaitSchema).hasMessageContaining("Table not found");
    assertThat(operation.awaitRowsOrEnd(LONG)).isEqualTo(OperationState.FAILED);
    assertThat(operation.failure().orElseThrow().code()).isEqualTo(ErrorCode.TABLE_NOT_FOUND);
    assertThat(operation.failure().orElseThrow())
        .hasMessage("Error while compiling statement: FAILED: Table not found");
    assertThat(operations.unclosedOperations()).containsExactly(operation);
  }

  @Test
  void theHandleSaysWhetherThereWillBeRows() {
    assertThat(start(session, "select slow").hasResultSet()).isTrue();
    Session variables = openSession();
    variables.settings().set("hivevar:write", "insert into t");
    assertThat(start(variables, "from slow ${write} select a").hasResultSet()).isFalse();
    Session prepared = openSession();
    prepared.definitions().addPrepared("slow", new PreparedText(List.of("select ", "")));
    Operation query = start(prepared, "execute slow using 1");
    assertThat(query.hasResultSet()).isTrue();
    release.countDown();
    assertThat(query.awaitSchema()).isEqualTo(NO_ROWS.schema());
  }

  @Test
  void laterStatementsOfTheSessionWaitButKillDoesNot() throws InterruptedException {
    Operation unused = start(session, "select slow");
    CompletableFuture<Operation> next =
        CompletableFuture.supplyAsync(() -> start(session, "use d"));
    start(session, "kill query 'q'").awaitRowsOrEnd(LONG);
    start(openSession(), "select 1").awaitRowsOrEnd(LONG);
    release.countDown();
    next.join().awaitRowsOrEnd(LONG);
    assertThat(compiled).containsExactly("kill query 'q'", "select 1", "select slow", "use d");
  }

  @Test
  void aKillWithAnEarlyHandleLetsNoLaterStatementPass() throws InterruptedException {
    Operation unused = start(session, "select slow");
    Operation kill = start(session, "kill query 'late'");
    lateKill.complete(true);
    kill.awaitRowsOrEnd(LONG);
    CompletableFuture<Operation> next =
        CompletableFuture.supplyAsync(() -> start(session, "use d"));
    start(openSession(), "select 1").awaitRowsOrEnd(LONG);
    release.countDown();
    next.join().awaitRowsOrEnd(LONG);
    assertThat(compiled).containsExactly("kill query 'late'", "select 1", "select slow", "use d");
  }

  @Test
  void aRetriedRequestGetsTheHandleToo() {
    StatementRequest request = new StatementRequest("select slow", Map.of(), true, LONG, 7);
    assertThat(operations.execute(session, request)).isSameAs(operations.execute(session, request));
  }

  @Test
  void aSynchronousRequestGetsTheErrorItself() {
    assertThatThrownBy(() -> operations.execute(session, "select missing", false, Duration.ZERO))
        .hasMessageContaining("Table not found");
    assertThat(operations.unclosedOperations()).isEmpty();
  }
}
