package io.nyala.server.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.nyala.engine.config.Pools;
import io.nyala.engine.memory.MemoryPool;
import io.nyala.server.query.SqlCompiler;
import io.nyala.server.session.Session;
import io.nyala.server.session.SessionLimits;
import io.nyala.server.session.SessionRegistry;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.statement.StatementSession;
import io.nyala.server.testing.TestServices;
import io.nyala.server.workload.pool.ActivePools;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.DataType;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

final class OperationServiceTest {
  private static final UserIdentity ALICE =
      new UserIdentity("alice", "alice@NYALA.TEST", Set.of(), "127.0.0.1");

  private static final CompiledStatement NUMBERS =
      new CompiledStatement() {
        @Override
        public Optional<ResultSchema> schema() {
          return Optional.of(
              new ResultSchema(List.of(new ResultSchema.ResultColumn("n", DataType.BIGINT, ""))));
        }

        @Override
        public long run(ResultConsumer consumer, CancellationToken cancellation) {
          return -1;
        }
      };

  private static OperationService service(SqlCompiler executor) {
    return service(executor, 1_000);
  }

  /**
   * @param ended how many ended statements are kept for clients that do not close them
   */
  private static OperationService service(SqlCompiler executor, int ended) {
    return new OperationService(
        executor,
        new OperationLimits(1 << 20, 1 << 20, 2, 10, ended, Duration.ofDays(1), Pools.ONE_PER_USER),
        ResultMemory.of(MemoryPool.root("results", 1 << 20)),
        new ActivePools(Pools.ONE_PER_USER),
        TestServices.costs(Clock.systemUTC()),
        Clock.systemUTC());
  }

  private static SessionRegistry sessions(OperationService operations) {
    return new SessionRegistry(
        new SessionLimits(2, 2, Duration.ZERO, Set.of()),
        Clock.systemUTC(),
        operations::closeSessionOperations);
  }

  @Test
  void noRowIsServedBeforeTheAuditIsWritten() {
    try (OperationService operations = service((session, queryId, text, listener) -> NUMBERS)) {
      operations.awaitAuditWith(() -> {
        throw new NyalaException(ErrorCode.POLICY_UNAVAILABLE, "no audit");
      });
      Session session = sessions(operations).open(ALICE, 1);
      assertThatThrownBy(() -> operations.execute(session, "select n from t", false, Duration.ZERO))
          .hasMessageContaining("no audit");
    }
  }

  /** The account of its rows would stay for good. */
  @Test
  void aStatementThatIsClosedWhileItIsCompiledKeepsNoResult() {
    List<OperationService> service = new ArrayList<>();
    List<Operation> seen = new ArrayList<>();
    OperationService operations =
        service((session, queryId, text, listener) -> {
          seen.addAll(service.get(0).unclosedOperations());
          seen.forEach(service.get(0)::close);
          return NUMBERS;
        });
    service.add(operations);
    Session session = sessions(operations).open(ALICE, 1);
    assertThatThrownBy(() -> operations.execute(session, "select n from t", true, Duration.ZERO))
        .hasMessage("The operation was closed");
    ResultSpool spool = seen.get(0).resultSpool().orElseThrow();
    assertThatThrownBy(() -> spool.fetch(0, 1, 1))
        .asInstanceOf(type(NyalaException.class))
        .extracting(NyalaException::code)
        .isEqualTo(ErrorCode.INVALID_HANDLE);
    operations.close();
  }

  /** Planning looks at the interrupt of its thread only. */
  @Test
  void aTimeLimitEndsCompilation() {
    try (OperationService operations =
        service((session, queryId, text, listener) -> {
          while (true) {
            CancellationToken.checkThreadInterrupt();
            Thread.onSpinWait();
          }
        })) {
      Session session = sessions(operations).open(ALICE, 1);
      assertThatThrownBy(() -> operations.execute(session, "select 1", true, Duration.ofSeconds(1)))
          .asInstanceOf(type(NyalaException.class))
          .returns(ErrorCode.TIMED_OUT, NyalaException::code);
      assertThat(Thread.interrupted()).isFalse();
      assertThat(operations.unclosedOperations()).isEmpty();
    }
  }

  /** Five hundred texts of 4 MB would fill a heap of 1 GB. */
  @Test
  void ofTheTextsOfEndedStatementsTheBeginIsKept() throws InterruptedException {
    try (OperationService operations =
        service((session, queryId, statement, listener) -> {
          if (statement.startsWith("wrong")) {
            throw new NyalaException(ErrorCode.PARSE_ERROR, "wrong");
          }
          return NUMBERS;
        })) {
      Session session = sessions(operations).open(ALICE, 1);
      String text = "x".repeat(1 << 20);
      ended(operations, session, "select " + text);
      assertThatThrownBy(() -> operations.execute(session, "wrong " + text, true, Duration.ZERO))
          .hasMessageContaining("wrong");
      assertThat(operations.queries())
          .hasSize(2)
          .allSatisfy(query -> assertThat(query.statement()).hasSize(4_096).endsWith("..."));
      assertThat(operations.unclosedOperations())
          .allSatisfy(kept -> assertThat(kept.retainedCharacters()).isLessThan(1 << 18));
    }
  }

  /** Logs and last rows would fill the memory. */
  @Test
  void ofStatementsThatNobodyClosesTheEldestGo() throws InterruptedException {
    OperationService operations =
        service(
            (session, queryId, text, listener) -> {
              for (int i = 0; text.startsWith("large") && i < 20; i++) {
                listener.log("x".repeat(1 << 16));
              }
              return NUMBERS;
            },
            20);
    SessionRegistry sessions = sessions(operations);
    Operation others = ended(operations, sessions.open(ALICE, 2), "select 0");
    Session session = sessions.open(ALICE, 1);
    List<Operation> made = new ArrayList<>();
    for (int i = 0; i < 22; i++) {
      made.add(ended(operations, session, "select " + i));
    }
    assertThat(operations.unclosedOperations())
        .hasSize(21)
        .contains(others, made.get(2))
        .doesNotContain(made.get(0), made.get(1));
    for (int i = 0; i < 20; i++) {
      ended(operations, session, "large " + i);
    }
    assertThat(operations.unclosedOperations()).hasSizeLessThan(18).contains(others);
    operations.close();
  }

  /** A driver does so over HTTP if a connection ends without an answer. */
  @Test
  void whatIsSentAgainWithoutUseOfTheHandleRunsOnce() {
    List<String> compiled = new ArrayList<>();
    try (OperationService operations =
        service((session, queryId, text, listener) -> {
          compiled.add(text);
          if (text.equals("wrong")) {
            throw new NyalaException(ErrorCode.SEMANTIC_ERROR, "wrong");
          }
          return NUMBERS;
        })) {
      SessionRegistry sessions = sessions(operations);
      Session session = sessions.open(ALICE, -1);
      StatementRequest insert = repeatable("insert", Map.of());
      Operation first = operations.execute(session, insert);
      assertThat(operations.execute(session, repeatable("insert", Map.of()))).isSameAs(first);
      assertThat(operations.execute(sessions.open(ALICE, -1), insert)).isNotSameAs(first);
      assertThat(operations.execute(session, repeatable("insert", Map.of("x", "1"))))
          .as("with another setting")
          .isNotSameAs(first);

      Operation second = operations.execute(session, insert);
      operations.requireOperation(second.id().guid(), second.id().secretBytes(), ALICE);
      Operation third = operations.execute(session, insert);
      assertThat(third).as("the client has the handle of the second").isNotSameAs(second);
      operations.close(third);
      assertThat(operations.execute(session, insert)).isNotSameAs(third);

      assertThat(compiled).hasSize(6);
      for (int i = 0; i < 2; i++) {
        assertThatThrownBy(() -> operations.execute(session, repeatable("wrong", Map.of())))
            .hasMessageContaining("wrong");
      }
      StatementRequest other = StatementRequest.of("insert", true, Duration.ZERO);
      assertThat(operations.execute(session, other))
          .as("of a client that sends nothing twice")
          .isNotSameAs(operations.execute(session, other));
    }
  }

  /** Two hundred sessions of a user with texts of 4 MB would fill a heap of 1 GB. */
  @Test
  void ofAStatementWhoseHandleNobodyUsesTheTextGoes() throws InterruptedException {
    try (OperationService operations = service((session, queryId, text, listener) -> NUMBERS)) {
      Session session = sessions(operations).open(ALICE, -1);
      ReferenceQueue<String> gone = new ReferenceQueue<>();
      WeakReference<String> text = begin(operations, session, gone);
      for (int i = 0; i < 100 && gone.remove(100) == null; i++) {
        System.gc();
      }
      assertThat(text.get()).isNull();
      assertThat(operations.unclosedOperations()).hasSize(1);
    }
  }

  private static WeakReference<String> begin(
      OperationService operations, Session session, ReferenceQueue<String> gone) {
    String text = "select " + "x".repeat(1 << 20);
    operations.execute(session, repeatable(text, Map.of()));
    return new WeakReference<>(text, gone);
  }

  private static StatementRequest repeatable(String text, Map<String, String> settings) {
    return new StatementRequest(text, settings, true, Duration.ZERO, 7);
  }

  @Test
  void settingsOfAStatementCountForItAlone() {
    List<String> seen = new ArrayList<>();
    try (OperationService operations =
        service((session, queryId, text, listener) -> {
          seen.add(text + " " + session.settings().get("hive.x").orElse("-"));
          session.settings().set("hive.set.by.statement", "yes");
          return NUMBERS;
        })) {
      Session session = sessions(operations).open(ALICE, 1);
      session.settings().set("hive.x", "session");
      operations.execute(session, repeatable("${hiveconf:hive.x}", Map.of("hive.x", "own")));
      operations.execute(session, repeatable("next", Map.of()));
      assertThat(seen).containsExactly("own own", "next session");
      assertThat(session.settings().explicitSettings())
          .containsOnly(Map.entry("hive.x", "session"), Map.entry("hive.set.by.statement", "yes"));
      for (String refused : List.of("hive.server2.proxy.user", "nyala.no.such.key")) {
        assertThatThrownBy(
                () -> operations.execute(session, repeatable("x", Map.of(refused, "root"))))
            .hasMessageContaining(refused);
      }
      assertThat(seen).hasSize(2);
    }
  }

  /** A metadata call has no handle before it is answered. */
  @Test
  void theEndOfItsConnectionEndsAMetadataCall() throws InterruptedException {
    CountDownLatch asked = new CountDownLatch(1);
    try (OperationService operations = service((session, queryId, text, listener) -> NUMBERS)) {
      Session session = sessions(operations).open(ALICE, 1);
      Thread client =
          new Thread(() -> {
            awaitQuietly(asked);
            operations.cancelSessionOperations(session);
          });
      client.start();
      assertThatThrownBy(() ->
              operations.runMetadataCall(
                  session,
                  OperationKind.TABLES,
                  () -> {
                    asked.countDown();
                    awaitQuietly(new CountDownLatch(1));
                    throw new IllegalStateException("interrupted");
                  }))
          .hasMessage("The client closed its connection");
      assertThat(operations.unclosedOperations()).isEmpty();
      client.join();
    }
  }

  /** The answer with the handle comes when the statement is compiled. */
  @Test
  void aClientWithoutAHandleCancelsWhatItsSessionCompiles() {
    List<Runnable> cancelling = new ArrayList<>();
    try (OperationService operations =
        service((ignored, queryId, text, listener) -> {
          cancelling.get(0).run();
          CancellationToken.checkThreadInterrupt();
          return NUMBERS;
        })) {
      Session session = sessions(operations).open(ALICE, 1);
      cancelling.add(() -> operations.cancelCompilation(session));
      assertThatThrownBy(() -> operations.execute(session, "select 1", true, Duration.ZERO))
          .hasMessage("Query was cancelled by the client");
    }
  }

  @Test
  void aStatementIsCancelledBeforeItChangesAnything() throws InterruptedException {
    CountDownLatch running = new CountDownLatch(1);
    AtomicReference<String> changed = new AtomicReference<>("nothing");
    Runnable change =
        () -> {
          running.countDown();
          awaitQuietly(new CountDownLatch(1));
          CancellationToken.beforeExternalChange();
          changed.set("something");
        };
    try (OperationService operations =
        service((session, queryId, text, listener) -> changing(change))) {
      Operation operation =
          operations.execute(sessions(operations).open(ALICE, 1), "drop", true, Duration.ZERO);
      running.await();
      operations.cancel(operation);
      assertThat(operation.state()).isEqualTo(OperationState.CANCELED);
      CountDownLatch ended = new CountDownLatch(1);
      operation.onEnd(ended::countDown);
      ended.await();
      assertThat(changed).hasValue("nothing");
    }
  }

  /** Half of a change is worse than one that nobody wanted. */
  @Test
  void aChangeThatHasBegunGoesOnAndItsClientIsTold() throws InterruptedException {
    CountDownLatch running = new CountDownLatch(1);
    CountDownLatch answered = new CountDownLatch(1);
    AtomicReference<String> changed = new AtomicReference<>("nothing");
    Runnable change =
        () -> {
          CancellationToken.beforeExternalChange();
          running.countDown();
          awaitQuietly(answered);
          CancellationToken.beforeExternalChange();
          changed.set("everything");
        };
    try (OperationService operations =
        service((session, queryId, text, listener) -> changing(change))) {
      Operation operation =
          operations.execute(sessions(operations).open(ALICE, 1), "drop", true, Duration.ZERO);
      running.await();
      operations.cancel(operation);
      assertThat(operation.awaitRowsOrEnd(Duration.ofMinutes(1))).isEqualTo(OperationState.FAILED);
      assertThat(operation.failure().orElseThrow().code().sqlState()).isEqualTo("40003");
      assertThat(operation.failure().orElseThrow())
          .hasMessageStartingWith("Query was cancelled by the client, but")
          .hasMessageContaining("this change may still take effect");
      CountDownLatch ended = new CountDownLatch(1);
      operation.onEnd(ended::countDown);
      answered.countDown();
      ended.await();
      assertThat(changed).hasValue("everything");
    }
  }

  @Test
  void aChangeThatFailsAfterItsOperationWasClosedIsRecordedAsFailed() throws Exception {
    CountDownLatch running = new CountDownLatch(1);
    CountDownLatch closed = new CountDownLatch(1);
    Runnable change =
        () -> {
          CancellationToken.beforeExternalChange();
          running.countDown();
          awaitQuietly(closed);
          throw new NyalaException(ErrorCode.METASTORE_ERROR, "refused");
        };
    CompletableFuture<Optional<NyalaException>> observed = new CompletableFuture<>();
    try (OperationService operations =
        service((session, queryId, text, listener) -> changing(change))) {
      operations.observers().add(statement -> (failure, rows, end) -> observed.complete(failure));
      Operation operation =
          operations.execute(sessions(operations).open(ALICE, 1), "drop", true, Duration.ZERO);
      running.await();
      operations.close(operation);
      closed.countDown();
      assertThat(observed.get().map(NyalaException::code)).contains(ErrorCode.METASTORE_ERROR);
      assertThat(operations.queries().get(0).errorCode()).isEqualTo("METASTORE_ERROR");
    }
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static CompiledStatement changing(Runnable change) {
    return new CompiledStatement() {
      @Override
      public Optional<ResultSchema> schema() {
        return Optional.empty();
      }

      @Override
      public long run(ResultConsumer consumer, CancellationToken cancellation) {
        cancellation.runExternalChange(change);
        return 0;
      }
    };
  }

  /** Who is told that an INSERT was cancelled sends it again. */
  @Test
  void aStatementThatCommitsIsNotCancelled() throws InterruptedException {
    CountDownLatch committing = new CountDownLatch(1);
    CountDownLatch cancelled = new CountDownLatch(1);
    try (OperationService operations =
        service((session, queryId, text, listener) -> committing(committing, cancelled))) {
      Session session = sessions(operations).open(ALICE, 1);
      Operation operation = operations.execute(session, "insert", true, Duration.ZERO);
      committing.await();
      operations.cancel(operation);
      assertThat(operation.state()).isEqualTo(OperationState.RUNNING);
      cancelled.countDown();
      assertThat(operation.awaitRowsOrEnd(Duration.ofMinutes(1)))
          .isEqualTo(OperationState.FINISHED);
      assertThat(operation.modifiedRows()).isEqualTo(7);
    }
  }

  private static CompiledStatement committing(CountDownLatch committing, CountDownLatch goOn) {
    return new CompiledStatement() {
      @Override
      public Optional<ResultSchema> schema() {
        return Optional.empty();
      }

      @Override
      public long run(ResultConsumer consumer, CancellationToken cancellation) {
        cancellation.preventCancellation();
        committing.countDown();
        try {
          goOn.await();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
        return 7;
      }
    };
  }

  /** A client that waits for an INSERT makes no call that could end it. */
  @Test
  void aStatementEndsWhenItsUserLosesTheRight() throws InterruptedException {
    AtomicReference<ErrorCode> refusal = new AtomicReference<>();
    CountDownLatch running = new CountDownLatch(1);
    try (OperationService operations =
        service((session, queryId, text, listener) -> untilCancelled(session, running, refusal))) {
      UserIdentity alice =
          new UserIdentity("alice", "alice@NYALA.TEST", Set.of("staff"), "127.0.0.1");
      Session session = sessions(operations).open(alice, 1);
      Operation operation = operations.execute(session, "insert", true, Duration.ZERO);
      running.await();

      operations.recheckPrivileges(identity -> identity);
      refusal.set(ErrorCode.METASTORE_ERROR);
      operations.recheckPrivileges(identity -> {
        throw new NyalaException(ErrorCode.AUTHENTICATION_FAILED, "no directory");
      });
      assertThat(operation.state()).isEqualTo(OperationState.RUNNING);

      refusal.set(null);
      operations.recheckPrivileges(identity -> identity.withGroups(Set.of("guests")));
      assertThat(operation.awaitRowsOrEnd(Duration.ofMinutes(1))).isEqualTo(OperationState.FAILED);
      assertThat(operation.failure())
          .hasValueSatisfying(failure ->
              assertThat(failure)
                  .hasMessage("staff only")
                  .returns(ErrorCode.ACCESS_DENIED, NyalaException::code));
    }
  }

  /** May run while its user is one of the staff and there is no refusal. */
  private static CompiledStatement untilCancelled(
      StatementSession session, CountDownLatch running, AtomicReference<ErrorCode> refusal) {
    return new CompiledStatement() {
      @Override
      public Optional<ResultSchema> schema() {
        return Optional.empty();
      }

      @Override
      public long run(ResultConsumer consumer, CancellationToken cancellation) {
        CountDownLatch cancelled = new CountDownLatch(1);
        CancellationToken.Registration registration = cancellation.onCancel(cancelled::countDown);
        running.countDown();
        try {
          cancelled.await();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        } finally {
          registration.close();
        }
        cancellation.check();
        return 1;
      }

      @Override
      public Runnable privilegeCheck() {
        return () -> {
          if (refusal.get() != null) {
            throw new NyalaException(refusal.get(), "cannot be asked");
          }
          if (!session.identity().groups().contains("staff")) {
            throw new NyalaException(ErrorCode.ACCESS_DENIED, "staff only");
          }
        };
      }
    };
  }

  private static Operation ended(OperationService operations, Session session, String text)
      throws InterruptedException {
    Operation operation = operations.execute(session, text, true, Duration.ZERO);
    CountDownLatch end = new CountDownLatch(1);
    operation.onEnd(end::countDown);
    end.await();
    return operation;
  }
}
