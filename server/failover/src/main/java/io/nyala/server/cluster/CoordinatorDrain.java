package io.nyala.server.cluster;

import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationService;
import io.nyala.server.operation.OperationState;
import io.nyala.server.session.DrainGate;
import io.nyala.server.session.Session;
import io.nyala.server.session.SessionRegistry;
import io.nyala.spi.process.Drain;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * Drains a coordinator, that is, prepares it for a graceful shutdown. A drain has two phases.
 * During the notice period, the coordinator announces the drain but still serves every call, so
 * that load balancers have time to react. Afterwards it redirects clients to other coordinators,
 * and waits for:
 *
 * <ul>
 *   <li>running statements, unfetched results and background work
 *   <li>sessions whose state cannot be moved to another coordinator
 *   <li>sessions whose client keeps calling this coordinator, which suggests that the client cannot
 *       switch to another coordinator
 * </ul>
 *
 * <p>The remaining sessions are idle. At the end they are handed over: this coordinator gives up
 * their ownership, so that another coordinator can continue them.
 */
public final class CoordinatorDrain implements Drain.Work {
  /**
   * The longest time that one call of {@code remaining} spends on handing over sessions. Without
   * this bound, thousands of sessions would delay the progress report and the drain timeout.
   */
  private static final long MAX_HANDOVER_NANOS_PER_POLL = Duration.ofSeconds(1).toNanos();

  /**
   * A kind of work that does not belong to a client's session. {@code singular} and {@code plural}
   * are the nouns that the drain's progress report uses for one task and for several tasks of this
   * kind.
   *
   * @param stop prevents new tasks of this kind from starting; must not block
   * @param count returns the number of tasks in progress
   */
  public record BackgroundWork(String singular, String plural, Runnable stop, IntSupplier count) {}

  private final SessionRegistry sessions;
  private final OperationService operations;
  private final List<BackgroundWork> backgroundWork;
  private final Duration noticePeriod;
  private final Predicate<Session> handOver;
  private long beginNanos;

  /**
   * @param noticePeriod how long the coordinator keeps serving all calls after the drain begins. A
   *     session also counts as active for this duration after its last call
   * @param handOver gives up the ownership of a session, so that another coordinator can continue
   *     the session; returns true on success
   */
  public CoordinatorDrain(
      SessionRegistry sessions,
      OperationService operations,
      List<BackgroundWork> backgroundWork,
      Duration noticePeriod,
      Predicate<Session> handOver) {
    this.handOver = handOver;
    this.sessions = sessions;
    this.operations = operations;
    this.backgroundWork = List.copyOf(backgroundWork);
    this.noticePeriod = noticePeriod;
  }

  @Override
  public void stopAcceptingWork() {
    beginNanos = System.nanoTime();
    backgroundWork.forEach(work -> work.stop().run());
  }

  @Override
  public List<String> advanceAndListRemaining() {
    List<String> work = new ArrayList<>();
    DrainGate gate = sessions.drainGate();
    if (System.nanoTime() - beginNanos < noticePeriod.toNanos()) {
      work.add("load balancers to notice the drain");
    } else {
      gate.close(this::hasRunningOrUnfetchedOperation);
    }
    long unmovableCount = 0;
    long activeCount = 0;
    for (Session session : sessions.openSessions()) {
      if (!session.canBeTakenOver()) {
        unmovableCount++;
      } else if (!session.isIdleFor(noticePeriod) && !gate.hasRedirected(session)) {
        activeCount++;
      }
    }
    List<Operation> open = operations.unclosedOperations();
    long runningCount = open.stream().filter(CoordinatorDrain::isRunning).count();
    long unfetchedCount = open.stream().filter(CoordinatorDrain::hasUnfetchedRows).count();
    Drain.addCountPhrase(work, runningCount, "running statement", "running statements");
    Drain.addCountPhrase(work, unfetchedCount, "unfetched result", "unfetched results");
    Drain.addCountPhrase(
        work, unmovableCount, "session that cannot move", "sessions that cannot move");
    Drain.addCountPhrase(work, activeCount, "active session", "active sessions");
    for (BackgroundWork tasks : backgroundWork) {
      Drain.addCountPhrase(work, tasks.count().getAsInt(), tasks.singular(), tasks.plural());
    }
    if (work.isEmpty()) {
      Drain.addCountPhrase(
          work, handOverSessions(), "session to hand over", "sessions to hand over");
      // Count the running statements again, because a client that cannot be redirected may have
      // started one in the meantime.
      long lateCount =
          operations.unclosedOperations().stream().filter(CoordinatorDrain::isRunning).count();
      Drain.addCountPhrase(work, lateCount, "running statement", "running statements");
    }
    return work;
  }

  /** Hands over sessions for a short time, and returns the number of sessions that remain. */
  private int handOverSessions() {
    long start = System.nanoTime();
    int remainingCount = 0;
    for (Session session : sessions.openSessions()) {
      if (System.nanoTime() - start > MAX_HANDOVER_NANOS_PER_POLL || !handOver.test(session)) {
        remainingCount++;
      }
    }
    return remainingCount;
  }

  private boolean hasRunningOrUnfetchedOperation(Session session) {
    return operations.unclosedOperations().stream()
        .filter(operation -> operation.session() == session)
        .anyMatch(operation -> isRunning(operation) || hasUnfetchedRows(operation));
  }

  private static boolean isRunning(Operation operation) {
    return !operation.state().isTerminal();
  }

  private static boolean hasUnfetchedRows(Operation operation) {
    return operation.state() == OperationState.FINISHED
        && operation.hasResultSet()
        && !operation.isFullyFetched();
  }
}
