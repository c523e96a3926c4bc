package io.nyala.server.watch;

import io.nyala.engine.profile.QueryProfile;
import io.nyala.planner.lineage.StatementLineage;
import io.nyala.server.profile.ProfileSource;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.cost.Cost;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.error.RedactedFailure;
import io.nyala.spi.security.AccessAction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards the events of a coordinator's statements to observers, such as metrics and lineage. The
 * failure of an observer is logged, and affects neither the statement nor other observers.
 * Thread-safe.
 */
public final class StatementObservers {
  private static final Logger LOG = LoggerFactory.getLogger(StatementObservers.class);

  private final List<Function<WatchedStatement, StatementWatch>> observers =
      new CopyOnWriteArrayList<>();

  /**
   * Adds an observer: a function that is called for each later statement, and returns the listener
   * (a {@link StatementWatch}) for that statement's events.
   */
  public void add(Function<WatchedStatement, StatementWatch> observer) {
    observers.add(observer);
  }

  /** Returns a listener that forwards the events of the statement to all observers. */
  public StatementWatch createListenerFor(WatchedStatement statement) {
    List<StatementWatch> watches = new ArrayList<>(observers.size());
    observers.forEach(
        observer ->
            runOrLogFailure(statement.queryId(), () -> watches.add(observer.apply(statement))));
    return new CompositeWatch(statement.queryId(), watches);
  }

  private static void runOrLogFailure(String queryId, Runnable call) {
    try {
      call.run();
    } catch (RuntimeException e) {
      logFailure(queryId, e);
    }
  }

  private static void logFailure(String queryId, RuntimeException failure) {
    LOG.warn(
        "Cannot record the metrics or lineage of query {}", queryId, RedactedFailure.of(failure));
  }

  /** A listener that forwards each event of one statement to the listeners of all observers. */
  private record CompositeWatch(String queryId, List<StatementWatch> watches)
      implements StatementWatch {
    @Override
    public void onAuthorized(AccessAction action, TableName table) {
      watches.forEach(watch -> runOrLogFailure(queryId, () -> watch.onAuthorized(action, table)));
    }

    @Override
    public void onRunStarted(ProfileSource source) {
      watches.forEach(watch -> runOrLogFailure(queryId, () -> watch.onRunStarted(source)));
    }

    @Override
    public void onProfile(QueryProfile profile) {
      watches.forEach(watch -> runOrLogFailure(queryId, () -> watch.onProfile(profile)));
    }

    @Override
    public boolean wantsLineage(boolean isWrite) {
      for (StatementWatch watch : watches) {
        try {
          if (watch.wantsLineage(isWrite)) {
            return true;
          }
        } catch (RuntimeException e) {
          logFailure(queryId, e);
        }
      }
      return false;
    }

    @Override
    public void onLineage(StatementLineage lineage) {
      watches.forEach(watch -> runOrLogFailure(queryId, () -> watch.onLineage(lineage)));
    }

    @Override
    public void onCost(Cost cost, boolean isProtected) {
      watches.forEach(watch -> runOrLogFailure(queryId, () -> watch.onCost(cost, isProtected)));
    }

    @Override
    public void onEnded(Optional<NyalaException> failure, long modifiedRows, long endedAtMillis) {
      watches.forEach(
          watch ->
              runOrLogFailure(queryId, () -> watch.onEnded(failure, modifiedRows, endedAtMillis)));
    }
  }
}
