package io.nyala.server.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.server.workload.ProcessorGate.Turn;
import io.nyala.spi.workload.Claimant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests a gate for two processors with a fake clock and a fake timer. */
final class ProcessorGateTest {
  private static final Claimant NOISY = Claimant.ofUser("noisy", "1", false);
  private static final Claimant VICTIM = Claimant.ofUser("victim", "1", false);

  private record Alarm(long dueNanos, Runnable action) {}

  private final List<Alarm> alarms = new ArrayList<>();
  private long nanos;
  private final ProcessorGate gate =
      new ProcessorGate(
          2, 2, () -> nanos, (task, delay) -> alarms.add(new Alarm(nanos + delay, task)));

  private void pass(long millis) {
    for (int i = 0; i < millis; i++) {
      nanos += 1_000_000;
      List<Alarm> due = alarms.stream().filter(alarm -> alarm.dueNanos() <= nanos).toList();
      alarms.removeAll(due);
      due.forEach(alarm -> alarm.action().run());
    }
  }

  private void makeHeavy(Claimant... claimants) {
    Stream.of(claimants).forEach(gate::beginStatement);
    pass(5000);
  }

  private List<Turn> request(Claimant claimant, int count) {
    return Stream.generate(() -> gate.request(claimant)).limit(count).toList();
  }

  private static long grantedCount(List<Turn> turns) {
    return turns.stream().filter(turn -> turn.whenGranted().isDone()).count();
  }

  @Test
  void aPoolThatIsAloneNeverWaits() {
    makeHeavy(NOISY);
    assertThat(grantedCount(request(NOISY, 100))).isEqualTo(100);
    assertThat(alarms).isEmpty();
  }

  @Test
  void aHeavyPoolWaitsForTheStatementOfALightPool() {
    makeHeavy(NOISY);
    Runnable endStatement = gate.beginStatement(VICTIM);
    List<Turn> turns = request(NOISY, 5);
    assertThat(grantedCount(request(VICTIM, 1).stream().peek(Turn::end).toList())).isOne();
    pass(50);
    endStatement.run();
    pass(ProcessorGate.GRACE_PERIOD.toMillis() - 1);
    assertThat(grantedCount(turns)).isZero();
    pass(1);
    assertThat(grantedCount(turns)).as("one for each processor").isEqualTo(2);
    turns.get(0).end();
    assertThat(grantedCount(turns)).isEqualTo(3);
  }

  @Test
  void noWorkWaitsMuchLongerThanTheMaximumDelay() {
    makeHeavy(NOISY);
    gate.beginStatement(VICTIM);
    List<Turn> turns = request(NOISY, 5);
    pass(ProcessorGate.MAX_DELAY.toMillis() - 1);
    assertThat(grantedCount(turns)).isZero();
    pass(21);
    assertThat(grantedCount(turns)).isEqualTo(5);
  }

  @Test
  void aWithdrawnRequestTakesNoProcessor() {
    makeHeavy(NOISY);
    Runnable endStatement = gate.beginStatement(VICTIM);
    List<Turn> withdrawn = request(NOISY, 2);
    List<Turn> later = request(NOISY, 3);
    withdrawn.forEach(Turn::end);
    endStatement.run();
    pass(10);
    assertThat(grantedCount(withdrawn)).isZero();
    assertThat(grantedCount(later)).isEqualTo(2);
  }

  @Test
  void heavyPoolsTakeTurnsHoweverManyRequestsTheyHave() {
    Claimant other = Claimant.ofUser("other", "1", false);
    makeHeavy(NOISY, other);
    Runnable endStatement = gate.beginStatement(VICTIM);
    List<Turn> many = request(NOISY, 50);
    List<Turn> few = request(other, 2);
    endStatement.run();
    pass(10);
    assertThat(grantedCount(many)).isOne();
    assertThat(grantedCount(few)).isOne();
  }

  @Test
  void aShortStatementOfAHeavyPoolKeepsItsTurnUntilItEnds() {
    makeHeavy(NOISY);
    gate.request(VICTIM).end();
    pass(10);
    List<Turn> turns = request(NOISY, 6);

    turns.subList(0, 2).forEach(Turn::extendBriefly);
    pass(ProcessorGate.MAX_EXTENSION.toMillis() - 1);
    assertThat(grantedCount(turns)).isEqualTo(2);
    turns.get(0).end();
    assertThat(grantedCount(turns)).isEqualTo(3);
    pass(1);
    assertThat(grantedCount(turns)).as("the second extension is over").isEqualTo(4);
    turns.get(1).end();
    assertThat(grantedCount(turns)).isEqualTo(4);
    assertThat(gate.openTurnCount()).isEqualTo(4);
  }

  @Test
  void aPoolThatIsAloneNeitherExtendsTurnsNorPauses() {
    makeHeavy(NOISY);

    gate.request(NOISY).extendBriefly();

    assertThat(gate.openTurnCount()).isZero();
    assertThat(gate.whenPauseEnds(NOISY.pool())).isDone();
    assertThat(alarms).isEmpty();
  }

  @Test
  void aHeavyPoolPausesForTheStatementOfALightPool() {
    makeHeavy(NOISY);
    Runnable endStatement = gate.beginStatement(VICTIM);
    CompletableFuture<Void> pause = gate.whenPauseEnds(NOISY.pool());

    assertThat(gate.whenPauseEnds(VICTIM.pool())).isDone();
    pass(50);
    endStatement.run();
    pass(ProcessorGate.GRACE_PERIOD.toMillis() - 1);
    assertThat(pause).isNotDone();
    pass(1);
    assertThat(pause).isDone();
  }

  @Test
  void noPauseLastsMuchLongerThanTheMaximumDelay() {
    makeHeavy(NOISY);
    gate.beginStatement(VICTIM);
    CompletableFuture<Void> pause = gate.whenPauseEnds(NOISY.pool());

    pass(ProcessorGate.MAX_DELAY.toMillis() - 1);
    assertThat(pause).isNotDone();
    pass(21);
    assertThat(pause).isDone();
  }

  @Test
  void onlyAHeavyPoolBesideALightPoolExpectsPauses() {
    makeHeavy(NOISY);
    gate.request(NOISY).end();
    assertThat(gate.expectsPauses(NOISY.pool())).as("alone").isFalse();

    gate.request(VICTIM).end();
    pass(100);
    assertThat(gate.expectsPauses(NOISY.pool())).isTrue();
    assertThat(gate.expectsPauses(VICTIM.pool())).isFalse();

    pass(5000);
    gate.request(NOISY).end();
    assertThat(gate.expectsPauses(NOISY.pool())).as("alone again").isFalse();
  }
}
