package io.nyala.storage.hdfs;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.cost.CostMeter;
import io.nyala.spi.cost.IoCounters;
import io.nyala.spi.cost.NameNodeBudgets;
import io.nyala.spi.session.CancellationToken;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class IoPoolsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final NameNodeBudgets budgets = new NameNodeBudgets(NameNodeBudgets.Timer.SYSTEM);

  private CompletableFuture<Void> write(IoPools pools, String pool, Runnable work) {
    var gate = budgets.gateFor(() -> pool, new CancellationToken());
    return new CostMeter(IoCounters.NONE, gate, cost -> {}, cost -> {})
        .call(() -> CompletableFuture.runAsync(work, pools.executorForWriters()));
  }

  @Test
  void waitingWritersHoldUpOnlyTheirOwnPool() {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    try (IoPools pools = new IoPools(1, 1)) {
      var unused = write(pools, "etl", turn::join);
      CompletableFuture<Void> queued = write(pools, "etl", () -> {});
      assertThat(write(pools, "bi", () -> {})).succeedsWithin(PATIENCE);
      assertThat(CompletableFuture.runAsync(() -> {}, pools.executorForHost("a")))
          .succeedsWithin(PATIENCE);
      assertThat(queued).isNotDone();
      turn.complete(null);
      assertThat(queued).succeedsWithin(PATIENCE);
    } finally {
      turn.complete(null);
    }
  }
}
