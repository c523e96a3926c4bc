package io.nyala.inprocess.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.engine.operator.filter.CompiledExpressions;
import io.nyala.engine.warmup.WarmUpPlan;
import io.nyala.executor.daemon.ExecutorWarmUp;
import io.nyala.server.replay.PlannerWarmUp;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.plan.PlanFragment;
import io.nyala.spi.plan.PlanNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the plans of a coordinator's warm-up in the warm-up of an executor. */
class WarmUpTest {
  private static List<WarmUpPlan> plans;

  @TempDir Path directory;

  @BeforeAll
  static void plan() throws Exception {
    CompletableFuture<List<WarmUpPlan>> offer = new CompletableFuture<>();
    try (PlannerWarmUp planner = PlannerWarmUp.start(Duration.ofHours(1))) {
      planner.continueUnlessBusy(offer::isDone, offer::complete);
      plans = WarmUpPlan.decode(WarmUpPlan.encode(offer.get(5, TimeUnit.MINUTES)));
    }
  }

  private ExecutorWarmUp warmUp(Path work, Duration limit, boolean isBusy) {
    return new ExecutorWarmUp(
        work, limit, new CompiledExpressions(), () -> isBusy, () -> Duration.ZERO, () -> {});
  }

  @Test
  void realQueriesThatUseMuchCpuTimeEndTheWarmUp() throws Exception {
    AtomicLong seconds = new AtomicLong();
    ExecutorWarmUp warmUp =
        new ExecutorWarmUp(
            directory,
            Duration.ofHours(1),
            new CompiledExpressions(),
            () -> seconds.get() < 100,
            () -> Duration.ofSeconds(seconds.addAndGet(10)),
            () -> {});
    assertThat(warmUp.run(plans, 1)).isZero();
  }

  @Test
  @Tag("ci")
  void everyPlanRunsAndNoFileStays() throws Exception {
    Path work = directory.resolve("work 100% full");
    Files.writeString(
        Files.createDirectories(work.resolve("warm-up/sales0")).resolve("left over"), "x");
    assertThat(plans).extracting(WarmUpPlan::executors).containsOnly(1, 2);
    assertThat(warmUp(work, Duration.ofHours(1), false).run(plans, 1)).isEqualTo(plans.size());
    assertThat(work).isEmptyDirectory();
  }

  @Test
  void aBusyExecutorRunsNothingAndEndsAtTheTimeLimit() throws Exception {
    assertThat(warmUp(directory, Duration.ofMillis(200), true).run(plans, 1)).isZero();
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  @Tag("ci")
  void aPlanCannotReadARealTable() {
    DistributedPlan plan = plans.get(0).plan();
    List<PlanFragment> fragments =
        plan.fragments().stream()
            .map(
                each ->
                    new PlanFragment(
                        each.id(),
                        withRealTable(each.root()),
                        each.distribution(),
                        each.outputRouting()))
            .toList();
    WarmUpPlan changed = new WarmUpPlan(new DistributedPlan(plan.constants(), fragments), 1);
    assertThatThrownBy(() -> warmUp(directory, Duration.ofHours(1), false).run(List.of(changed), 1))
        .hasMessage("The warm-up has no table default.sales");
    assertThat(directory).isEmptyDirectory();
  }

  private static PlanNode withRealTable(PlanNode node) {
    return node instanceof PlanNode.TableScan scan
        ? new PlanNode.TableScan(scan.id(), "default.sales", scan.scanSpec(), scan.decision())
        : node.withInputs(node.inputs().stream().map(WarmUpTest::withRealTable).toList());
  }
}
