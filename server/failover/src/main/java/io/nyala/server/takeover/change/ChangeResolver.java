package io.nyala.server.takeover.change;

import io.nyala.security.ranger.PrivilegeStore;
import io.nyala.server.takeover.change.ChangeRecord.Progress;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.ChangeStep;
import io.nyala.spi.session.ChangeStep.Effect;
import io.nyala.spi.session.ChangeStep.Kind;
import io.nyala.storage.commit.ServiceFailures;
import io.nyala.storage.metastore.source.TemporaryMetastore;
import io.nyala.storage.service.InterruptedChanges;
import io.nyala.storage.snapshot.Catalog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines whether an interrupted statement took effect, by looking up each change (step) that
 * the statement recorded before making it. Thread-safe; blocks on the metastore, the NameNode and
 * the policy admin.
 *
 * <p>An attempt is one run of the statement on one coordinator. The attempt's gate (a {@link
 * ChangeRun}) records each step in ZooKeeper before the change is sent. A provisional table is the
 * table of a CREATE TABLE AS whose rows are not committed yet.
 */
record ChangeResolver(
    Catalog catalog,
    InterruptedChanges interruptedChanges,
    PrivilegeStore privileges,
    TakeoverTimeLimits takeoverTimeLimits) {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeResolver.class);
  static final Duration RETRY_PAUSE = Duration.ofMillis(250);

  /** Waiting helps in an outage, but rarely if a service answers no. */
  private static final int MAX_REFUSED_LOOKUPS = 20;

  /**
   * Ends an attempt, and removes its locks and files. The caller must already have barred the
   * attempt's coordinator from beginning further changes. The attempt may still have metastore and
   * HDFS calls in flight. This method waits for these calls first, unless the statement is already
   * known to have taken effect.
   *
   * @throws NyalaException OUTCOME_UNKNOWN if a service that holds the evidence does not answer
   */
  Effect endAttempt(ChangeRecord record) {
    Progress progress = record.progress();
    // Look up the effect of an Iceberg commit only after the cleanup below. Finding out whether
    // that commit took effect may need the table's lock, which the attempt may still hold.
    boolean isApplied =
        !progress.hasStepOfKind(Kind.ICEBERG_METADATA)
            && determineEffect(progress) == Effect.APPLIED;
    if (!isApplied && progress.mayHaveSentChanges() && record.outcome().isEmpty()) {
      pause(takeoverTimeLimits.inFlightCallWait());
    }
    for (String queryId : record.attempt().queryIds()) {
      try {
        interruptedChanges.cleanUpAfter(queryId);
      } catch (NyalaException e) {
        LOG.warn(
            "Cannot clean up after query {}; recovery will do so later: {}",
            queryId,
            e.getMessage());
      }
    }
    Effect effect = isApplied ? Effect.APPLIED : determineEffect(progress);
    catalog.catchUpWithChanges();
    return effect;
  }

  /**
   * Returns whether the recorded steps have made the statement take effect. A pending commit is
   * either completed or prevented, so that it cannot take effect later. A GRANT or REVOKE that may
   * be incomplete counts as not applied, because it can run again.
   *
   * @throws NyalaException OUTCOME_UNKNOWN if a service that holds the evidence does not answer
   */
  Effect determineEffect(Progress progress) {
    Effect effect =
        withRetries(() ->
            progress.hasStepOfKind(Kind.PROVISIONAL_TABLE)
                ? resolveCreateTableAs(progress.steps())
                : resolveInOrder(progress.steps()));
    if (effect == Effect.APPLIED) {
      catalog.catchUpWithChanges();
    }
    return effect;
  }

  /**
   * Ends the requests to the policy admin of a statement that has no client any more. Throws within
   * seconds if the policy admin is down.
   */
  void abandonPolicyChanges(Progress progress) {
    progress.steps().stream()
        .filter(step -> step.kind().isPolicyChange() && !step.evidence().isEmpty())
        .forEach(step -> privileges.abandonChange(step.evidence().get(0)));
  }

  private Effect resolveInOrder(List<ChangeStep> steps) {
    boolean hasCommit = steps.stream().anyMatch(step -> step.kind().isCommit());
    Effect effect = Effect.NOT_APPLIED;
    for (ChangeStep step : steps) {
      if (hasCommit && !step.kind().isCommit() && step.kind() != Kind.UNTRACEABLE) {
        continue; // Older versions also record the steps of a write's rollback.
      }
      Effect stepEffect = resolveStep(step);
      if (stepEffect == Effect.APPLIED || step.kind() == Kind.UNTRACEABLE) {
        return stepEffect;
      }
      effect = stepEffect == Effect.UNKNOWN ? stepEffect : effect;
    }
    return effect;
  }

  private Effect resolveStep(ChangeStep step) {
    if (!step.kind().isPolicyChange()) {
      return interruptedChanges.determineEffect(step);
    }
    Effect effect =
        step.evidence().isEmpty()
            ? Effect.UNKNOWN
            : privileges.endInterruptedChange(step.evidence().get(0));
    // A GRANT or REVOKE sends one request per column. It runs again unless its last request has
    // taken effect. A needless second run could undo a change that somebody has made meanwhile.
    boolean isComplete = effect == Effect.APPLIED && step.isLastPolicyRequest();
    return step.kind() == Kind.POLICY_CHANGE || isComplete ? effect : Effect.NOT_APPLIED;
  }

  /**
   * Returns the effect of a CREATE TABLE AS. The statement has taken effect only if its rows were
   * committed and it did not drop the table afterwards. Its table is then opened to others.
   */
  private Effect resolveCreateTableAs(List<ChangeStep> steps) {
    Effect effect = Effect.NOT_APPLIED;
    for (ChangeStep step : steps) {
      if (step.kind() == Kind.PROVISIONAL_TABLE && TemporaryMetastore.isTemporary(step.object())) {
        return Effect.NOT_APPLIED; // the temporary table was never added to the stored session
      } else if (step.kind().isCommit() && effect != Effect.APPLIED) {
        effect = interruptedChanges.determineEffect(step);
      } else if (step.kind() == Kind.TABLE_DROPPED) {
        effect = Effect.NOT_APPLIED;
      }
    }
    for (ChangeStep step : steps) {
      // If no record of the commit is left, its files show that it was made.
      if (step.kind() == Kind.PROVISIONAL_TABLE
          && (effect == Effect.APPLIED
              || (effect == Effect.UNKNOWN && interruptedChanges.hasVisibleFiles(step)))) {
        interruptedChanges.publishProvisionalTable(step);
      }
    }
    return effect;
  }

  /**
   * Drops the table of a CREATE TABLE AS whose rows were not committed. A table with the same name
   * that somebody else has created is not dropped.
   *
   * @throws NyalaException OUTCOME_UNKNOWN if the table cannot be dropped
   */
  void dropProvisionalTable(ChangeRun gate) {
    dropAndRecordSteps(gate, provisionalTableStep -> false);
  }

  /**
   * Like {@link #dropProvisionalTable}, but keeps the table if it contains files. Use this method
   * for a statement that ended long ago, because other statements may have written to the table
   * since then.
   */
  void dropProvisionalTableIfEmpty(ChangeRun gate) {
    dropAndRecordSteps(gate, interruptedChanges::hasVisibleFiles);
  }

  private void dropAndRecordSteps(ChangeRun gate, Predicate<ChangeStep> isInUse) {
    boolean unused =
        gate.runAsCurrentGate(() -> {
          dropCreatedTables(gate.record().progress(), isInUse);
          return true;
        });
  }

  private void dropCreatedTables(Progress progress, Predicate<ChangeStep> isInUse) {
    ChangeStep provisionalTableStep = null;
    for (ChangeStep step : progress.steps()) {
      if (step.kind() == Kind.PROVISIONAL_TABLE) {
        provisionalTableStep = step;
      } else if (step.kind() == Kind.TABLE_CREATED
          && provisionalTableStep != null
          && withRetries(() -> interruptedChanges.determineEffect(step)) == Effect.APPLIED) {
        if (isInUse.test(provisionalTableStep)) {
          LOG.warn(
              "The table {} of an unfinished CREATE TABLE AS is not dropped, because it contains"
                  + " files",
              step.object());
          interruptedChanges.publishProvisionalTable(provisionalTableStep);
        } else if (!interruptedChanges.dropProvisionalTable(provisionalTableStep)) {
          throw ChangeErrors.unknownOutcome(
              "it has created the table " + step.object() + ", and that table cannot be dropped");
        }
      }
    }
  }

  private Effect withRetries(Supplier<Effect> lookup) {
    long deadline = System.nanoTime() + takeoverTimeLimits.lookupTimeout().toNanos();
    for (int attempt = 1; ; attempt++) {
      try {
        return lookup.get();
      } catch (NyalaException e) {
        if (System.nanoTime() - deadline >= 0
            || (attempt >= MAX_REFUSED_LOOKUPS && ServiceFailures.isRefusal(e))) {
          LOG.warn("Cannot determine the outcome of a statement: {}", e.getMessage());
          throw ChangeErrors.unknownOutcome(
              "it could be neither completed nor undone: "
                  + e.getMessage()
                  + ". Recovery will complete or undo a write that has begun to commit");
        }
        pause(RETRY_PAUSE);
      }
    }
  }

  static void pause(Duration time) {
    try {
      TimeUnit.NANOSECONDS.sleep(time.toNanos());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new NyalaException(
          ErrorCode.OUTCOME_UNKNOWN,
          "The server is stopping, and has not determined whether the statement took effect. Check"
              + " the changed objects before you run the statement again",
          e);
    }
  }
}
