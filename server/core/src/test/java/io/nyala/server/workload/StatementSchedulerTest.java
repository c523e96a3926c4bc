package io.nyala.server.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.engine.config.Pools;
import io.nyala.server.workload.StatementScheduler.AcceptedStatement;
import io.nyala.server.workload.pool.ActivePools;
import io.nyala.server.workload.pool.PoolRequest;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class StatementSchedulerTest {
  private final StatementScheduler scheduler =
      new StatementScheduler(1, 20, new ActivePools(new Pools(Map.of(), Set.of("admin"))));
  private final CompletableFuture<Void> release = new CompletableFuture<>();

  @AfterEach
  void stop() {
    release.complete(null);
    scheduler.close();
  }

  private AcceptedStatement accept(String user, String session, String text) {
    return scheduler.accept(workload(user), session, text, new CancellationToken());
  }

  private StatementWorkload workload(String user) {
    return new StatementWorkload(
        scheduler.pools(), new PoolRequest(user, Set.of(), "", ""), "", warning -> {});
  }

  private void requireRefused(String user, String text) {
    assertThatThrownBy(() -> accept(user, "", text))
        .isInstanceOfSatisfying(
            NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.QUEUE_FULL))
        .hasMessageContaining("was not started");
  }

  @Test
  void theUserWhoFillsTheQueueIsRefusedAndOthersAreNot() {
    AcceptedStatement first = accept("alice", "", "select 1");
    for (int i = 1; i < 21; i++) {
      accept("alice", "", "select 1");
    }
    requireRefused("alice", "select 1");
    accept("bob", "", "select 1");
    accept("carol", "", "select 1");
    requireRefused("dave", "select 1");
    first.end();
    requireRefused("alice", "select 1");
    accept("dave", "", "select 1");
    for (int i = 0; i < 16; i++) {
      accept("admin", "", "select 1");
      accept("alice", "", "kill query 'q'");
    }
    requireRefused("admin", "select 1");
    requireRefused("alice", "kill query 'q'");
    assertThat(scheduler.refusedCount()).isEqualTo(5);
  }

  @Test
  void usersAndTheirSessionsTakeTurns() throws InterruptedException {
    accept("blocker", "", "select 1").submitExecution(release::join);
    List<String> order = new CopyOnWriteArrayList<>();
    List<String> sessions = List.of("a1", "a1", "a1", "a2", "a2", "b1", "b1");
    CountDownLatch ended = new CountDownLatch(sessions.size());
    for (String session : sessions) {
      accept(session.substring(0, 1), session, "select 1")
          .submitExecution(
              () -> {
                order.add(session);
                ended.countDown();
              });
    }
    release.complete(null);
    assertThat(ended.await(2, TimeUnit.MINUTES)).isTrue();
    assertThat(order).containsExactly("a1", "b1", "a2", "b1", "a1", "a2", "a1");
  }

  @Test
  void aCancelledStatementLeavesTheQueueWithoutWaitingForAThread() throws Exception {
    accept("alice", "", "select 1").submitExecution(release::join);
    CancellationToken cancellation = new CancellationToken();
    CompletableFuture<Void> ran = new CompletableFuture<>();
    scheduler
        .accept(workload("alice"), "", "select 2", cancellation)
        .submitExecution(() -> ran.complete(null));
    assertThat(scheduler.waitingCount()).isEqualTo(1);
    assertThat(cancellation.cancel(new NyalaException(ErrorCode.CANCELED, "cancelled"))).isTrue();
    ran.get(2, TimeUnit.MINUTES);
    assertThat(scheduler.waitingCount()).isZero();
  }

  @Test
  void longTextsAreLimitedAndShortOnesAreNot() {
    StatementTextLimiter texts = new StatementTextLimiter(100_000);
    Runnable alone = texts.reserve(200_000);
    texts.reserve(1_000).run();
    assertThatThrownBy(() -> texts.reserve(50_000)).hasMessageContaining("shorten the statement");
    alone.run();
    alone.run();
    assertThat(texts.reserve(60_000)).isNotNull();
    assertThatThrownBy(() -> texts.reserve(50_000)).hasMessageContaining("60000 characters");
  }

  @Test
  void aStatementThatWaitsForAThreadKnowsItsPlace() throws Exception {
    accept("alice", "", "select 1").submitExecution(release::join);
    List<StatementWorkload> waiting =
        List.of(workload("alice"), workload("alice"), workload("bob"));
    CountDownLatch ended = new CountDownLatch(waiting.size());
    waiting.forEach(
        each ->
            scheduler
                .accept(each, "", "select 1", new CancellationToken())
                .submitExecution(ended::countDown));
    // Bob holds no thread, so his statement overtakes those of Alice.
    assertThat(waiting)
        .extracting(each -> each.waitStatus().orElseThrow().position())
        .containsExactly(2, 3, 1);
    release.complete(null);
    assertThat(ended.await(2, TimeUnit.MINUTES)).isTrue();
    assertThat(waiting.get(0).waitStatus()).isEmpty();
    assertThat(waiting.get(0).lastWaitReason()).contains(WaitReason.STATEMENT_THREAD);
  }

  @Test
  void aStatementThatWaitsForAThreadStaysInTheQueueWhenItsSlotIsReleased() {
    accept("alice", "", "select 1").submitExecution(release::join);
    StatementWorkload waiting = workload("alice");
    CompletableFuture<Void> ran = new CompletableFuture<>();
    scheduler
        .accept(waiting, "", "select 2", new CancellationToken())
        .submitExecution(() -> ran.complete(null));
    // This call happens when a task of the compilation ends its wait for the NameNode budget.
    waiting.releaseThreadSlot();
    assertThat(scheduler.waitingCount()).isEqualTo(1);
    release.complete(null);
    assertThat(ran).succeedsWithin(2, TimeUnit.MINUTES);
  }

  @Test
  void aStatementThatReleasesItsSlotLetsTheOthersRun() throws Exception {
    // There are more blocked statements than the scheduler has threads, including its reserve.
    for (int i = 0; i < 8; i++) {
      StatementWorkload blocked = workload("alice");
      scheduler
          .accept(blocked, "", "select 1", new CancellationToken())
          .submitExecution(
              () -> {
                blocked.releaseThreadSlot();
                release.join();
              });
    }
    CompletableFuture<Void> ran = new CompletableFuture<>();
    accept("alice", "", "select 2").submitExecution(() -> ran.complete(null));
    assertThat(ran).succeedsWithin(2, TimeUnit.MINUTES);
  }
}
