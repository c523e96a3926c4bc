package io.nyala.server.workload.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.config.Pools;
import io.nyala.server.workload.WaitReason;
import io.nyala.server.workload.WaitStatus;
import io.nyala.server.workload.admission.PoolQueues.Ticket;
import io.nyala.server.workload.pool.ActivePools;
import io.nyala.server.workload.pool.PoolDefinitions;
import io.nyala.server.workload.pool.TestPools;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PoolQueuesTest {
  private static final long MB = 1 << 20;

  private final ActivePools pools = new ActivePools(Pools.ONE_PER_USER);
  private final InMemoryQueue shared = new InMemoryQueue();
  private final PoolQueues first = PoolQueues.open(shared, pools);
  private final PoolQueues second = PoolQueues.open(shared, pools);

  private static boolean runs(Ticket ticket) {
    return ticket.whenAdmitted().isDone();
  }

  @Test
  void theLimitAndThePlacesCountTheQueriesOfAllCoordinators() {
    pools.replaceDefinitions(TestPools.teamWithLimits("'runningQueries':{'wait':1}"));
    Ticket running = first.enqueue("team", 0);
    Ticket next = second.enqueue("team", 0);
    Ticket last = first.enqueue("team", 0);
    assertThat(last.status())
        .contains(new WaitStatus(WaitReason.POOL_RUNNING_QUERIES, 2, Optional.empty()));
    assertThat(runs(second.enqueue("other", 0))).isTrue();
    running.close();
    assertThat(runs(next)).isTrue();
    assertThat(last.status().orElseThrow().position()).isEqualTo(1);
    assertThat(last.status().orElseThrow().estimatedWait()).isPresent();
  }

  @Test
  void smallQueriesDoNotOvertakeALargeOne() {
    pools.replaceDefinitions(TestPools.teamWithLimits("'memory':{'wait':'100MB'}"));
    Ticket small = first.enqueue("team", 10 * MB);
    Ticket large = first.enqueue("team", 100 * MB);
    Ticket laterSmall = second.enqueue("team", 10 * MB);
    assertThat(laterSmall.status().orElseThrow().reason()).isEqualTo(WaitReason.POOL_MEMORY);
    small.close();
    assertThat(List.of(runs(large), runs(laterSmall))).containsExactly(true, false);
  }

  @Test
  void changedLimitsApplyToWaitingQueries() {
    pools.replaceDefinitions(TestPools.teamWithLimits("'memory':{'wait':'100MB'}"));
    Ticket running = first.enqueue("team", 100 * MB);
    Ticket largerThanThePool = first.enqueue("team", 100 * MB);
    Ticket last = first.enqueue("team", 100 * MB);
    pools.replaceDefinitions(TestPools.teamWithLimits("'memory':{'wait':'1MB'}"));
    running.close();
    assertThat(List.of(runs(largerThanThePool), runs(last))).containsExactly(true, false);
    pools.replaceDefinitions(PoolDefinitions.EMPTY);
    first.applyChangedDefinitions();
    assertThat(runs(last)).isTrue();
  }

  @Test
  void randomQueriesStayWithinTheLimitsAndTheOldestAlwaysRuns() {
    pools.replaceDefinitions(
        TestPools.teamWithLimits("'runningQueries':{'wait':4},'memory':{'wait':'100MB'}"));
    Random random = new Random(1);
    Map<Ticket, Long> open = new LinkedHashMap<>();
    for (int step = 0; step < 1_000; step++) {
      if (open.size() <= random.nextInt(20)) {
        long bytes = (1 + random.nextInt(random.nextBoolean() ? 100 : 10)) * MB;
        open.put((random.nextBoolean() ? first : second).enqueue("team", bytes), bytes);
      } else {
        Ticket ended = new ArrayList<>(open.keySet()).get(random.nextInt(open.size()));
        ended.close();
        open.remove(ended);
      }
      List<Ticket> running = open.keySet().stream().filter(PoolQueuesTest::runs).toList();
      assertThat(running).hasSizeBetween(Math.min(1, open.size()), 4);
      assertThat(running).isEqualTo(open.keySet().stream().limit(running.size()).toList());
      assertThat(running.stream().mapToLong(open::get).sum()).isLessThanOrEqualTo(100 * MB);
    }
  }

  @Test
  void aLongQueueDrainsInOrderAfterOneListing() {
    pools.replaceDefinitions(TestPools.teamWithLimits("'runningQueries':{'wait':1}"));
    shared.delayListings();
    List<Ticket> tickets = Stream.generate(() -> first.enqueue("team", 0)).limit(2_000).toList();
    shared.list();
    Ticket last = tickets.get(tickets.size() - 1);
    for (int i = 0; i < tickets.size() - 1; i++) {
      assertThat(List.of(runs(tickets.get(i)), runs(tickets.get(i + 1))))
          .containsExactly(true, false);
      assertThat(last.status().orElseThrow().position()).isEqualTo(tickets.size() - 1 - i);
      tickets.get(i).close();
    }
    assertThat(last.status()).isEmpty();
    assertThat(first.occupancyOf("team").waiting()).isZero();
  }

  @Test
  void aQueryThatGivesUpLetsTheNextOneStartBeforeTheNextListing() {
    pools.replaceDefinitions(TestPools.teamWithLimits("'memory':{'wait':'100MB'}"));
    assertThat(runs(second.enqueue("team", 60 * MB))).isTrue();
    Ticket large = first.enqueue("team", 100 * MB);
    Ticket small = first.enqueue("team", 40 * MB);
    Ticket last = first.enqueue("team", MB);
    shared.delayListings();
    large.close();
    assertThat(runs(small)).isTrue();
    assertThat(last.status().orElseThrow().position()).isEqualTo(1);
  }

  @Test
  void entriesOfFormat1AreCountedAndOtherFormatsAreIgnored() {
    pools.replaceDefinitions(TestPools.teamWithLimits("'runningQueries':{'wait':1}"));
    shared.append("2~a.1~team~5~more");
    shared.append("1~a.2~team~1048576");
    assertThat(first.occupancyOf("team"))
        .isEqualTo(new PoolOccupancy(1, 0, MB, WaitReason.POOL_RUNNING_QUERIES));
  }
}
