package io.nyala.server.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.config.Pools;
import io.nyala.engine.memory.MemoryPool;
import io.nyala.server.session.Session;
import io.nyala.server.session.SessionLimits;
import io.nyala.server.session.SessionRegistry;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.testing.TestServices;
import io.nyala.server.workload.pool.ActivePools;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.VectorBatch;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class EndedOperationsTest {
  private static final int LOG = 50_000;

  private final OperationService operations =
      new OperationService(
          (session, queryId, text, listener) -> {
            listener.log("x".repeat(LOG));
            return ONE_ROW;
          },
          new OperationLimits(
              1 << 20, 1 << 20, 1, 10, 1_000, Duration.ofDays(1), Pools.ONE_PER_USER),
          ResultMemory.of(MemoryPool.root("results", 1 << 20)),
          new ActivePools(Pools.ONE_PER_USER),
          TestServices.costs(Clock.systemUTC()),
          Clock.systemUTC());
  private final SessionRegistry sessions =
      new SessionRegistry(
          new SessionLimits(10, 10, Duration.ZERO, Set.of()),
          Clock.systemUTC(),
          operations::closeSessionOperations);

  private static final CompiledStatement ONE_ROW =
      new CompiledStatement() {
        @Override
        public Optional<ResultSchema> schema() {
          return Optional.of(
              new ResultSchema(List.of(new ResultSchema.ResultColumn("n", DataType.BIGINT, ""))));
        }

        @Override
        public long run(ResultConsumer consumer, CancellationToken cancellation) {
          consumer.accept(new VectorBatch(1, new LongVector(1, null, new long[] {7})));
          return -1;
        }
      };

  @AfterEach
  void close() {
    operations.close();
  }

  private Session session() {
    return sessions.open(new UserIdentity("alice", "alice@NYALA.TEST", Set.of(), "127.0.0.1"), 1);
  }

  private Operation ended(Session session) throws InterruptedException {
    Operation operation = operations.execute(session, "select 7", true, Duration.ZERO);
    CountDownLatch end = new CountDownLatch(1);
    operation.onEnd(end::countDown);
    end.await();
    return operation;
  }

  /** Else a client reads "Invalid OperationHandle" in the middle of its rows. */
  @Test
  void whatOthersHoldEndsNoResultThatIsStillRead() throws InterruptedException {
    EndedOperations ended = new EndedOperations(100, 3 * LOG);
    List<Operation> read = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      Operation operation = ended(session());
      assertThat(ended.add(operation)).isEmpty();
      read.add(operation);
    }
    assertThat(read.stream().mapToLong(Operation::retainedCharacters).sum()).isLessThan(3 * LOG);
    assertThat(read)
        .allSatisfy(each -> assertThat(each.fetch(false, 1, 1).rowCount()).isEqualTo(1));
  }

  @Test
  void withoutTextsToDropTheEldestGoThatWereRead() throws InterruptedException {
    Session session = session();
    EndedOperations ended = new EndedOperations(100, LOG + 2_000);
    List<Operation> held = new ArrayList<>();
    List<Operation> closed = new ArrayList<>();
    while (closed.isEmpty()) {
      Operation operation = ended(session);
      if (held.size() == 1) {
        assertThat(operation.fetch(false, 1, 1).rowCount()).isEqualTo(1);
      }
      held.add(operation);
      closed.addAll(ended.add(operation));
    }
    assertThat(closed.get(0)).isSameAs(held.get(1));
  }
}
