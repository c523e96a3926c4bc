package io.nyala.server.takeover.change;

import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.takeover.change.ChangeRecord.Outcome;
import io.nyala.server.takeover.change.ChangeRecord.Progress;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.ErrorKind;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.session.ChangeStep;
import io.nyala.spi.session.ChangeStep.Effect;
import io.nyala.spi.session.ChangeStep.Kind;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a statement so that a gate (a {@code ChangeRun}) records each change in ZooKeeper before the
 * change is made. If the statement fails after it has begun a change, this class looks up whether
 * the change was applied, so that a statement that took effect is not reported as failed.
 *
 * <p>A step is one recorded change. An attempt is one run of the statement; an earlier attempt may
 * have run on a coordinator that has failed.
 */
final class GatedStatement implements CompiledStatement {
  private static final Logger LOG = LoggerFactory.getLogger(GatedStatement.class);

  private final TrackedChange trackedChange;
  private final ChangeRun gate;
  private final ChangeResolver interruptedChangeResolver;
  private final Runnable storeSessionChanges;

  /** Whether an earlier attempt has sent a catalog change, which may still take effect. */
  private final boolean hasStepsOfEarlierAttempt;

  /**
   * The compiled statement. Empty if compilation failed although an earlier attempt has already
   * taken effect. For example, CREATE TABLE fails to compile when it finds the table that the
   * earlier attempt created. The statement counts as successful in that case.
   */
  private final Optional<CompiledStatement> statement;

  /**
   * Compiles the statement.
   *
   * @param storeSessionChanges stores the changes that the statement has made to its session
   */
  GatedStatement(
      TrackedChange trackedChange,
      ChangeRun gate,
      ChangeResolver interruptedChangeResolver,
      Supplier<CompiledStatement> compiler,
      Runnable storeSessionChanges) {
    this.trackedChange = trackedChange;
    this.gate = gate;
    this.interruptedChangeResolver = interruptedChangeResolver;
    this.storeSessionChanges = storeSessionChanges;
    this.hasStepsOfEarlierAttempt =
        gate.record().progress().steps().stream().anyMatch(step -> !step.kind().isPolicyChange());
    this.statement = compile(compiler);
  }

  private Optional<CompiledStatement> compile(Supplier<CompiledStatement> compiler) {
    try {
      return Optional.of(gate.runAsCurrentGate(compiler));
    } catch (NyalaException e) {
      if (hasStepsOfEarlierAttempt && hasTakenEffect(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  @Override
  public Optional<ResultSchema> schema() {
    return statement.flatMap(CompiledStatement::schema);
  }

  @Override
  public Runnable privilegeCheck() {
    return statement.map(CompiledStatement::privilegeCheck).orElse(() -> {});
  }

  @Override
  public long run(ResultConsumer consumer, CancellationToken cancellation) {
    trackedChange.markBusy();
    try {
      long rows =
          statement.isEmpty()
              ? gate.record().progress().rows()
              : runAndResolveFailure(consumer, cancellation);
      cancellation.preventCancellation();
      storeSessionChanges.run();
      gate.storeOutcome(new Outcome(rows, schema().isPresent(), Optional.empty()));
      return rows;
    } finally {
      trackedChange.unmarkBusy();
    }
  }

  private long runAndResolveFailure(ResultConsumer consumer, CancellationToken cancellation) {
    if (gate.recoveryModeOrDefault() == RecoveryMode.UNTRACEABLE) {
      gate.recordAndAuthorize(ChangeStep.UNTRACEABLE);
    }
    try {
      return gate.runAsCurrentGate(() -> statement.orElseThrow().run(consumer, cancellation));
    } catch (NyalaException e) {
      if (cancellation.isCancelled() || !isEffectInDoubt(e) || !hasTakenEffect(e)) {
        throw e;
      }
      LOG.info(
          "Query {} took effect despite an error with the code {}",
          gate.record().attempt().queryIds(),
          e.code());
      return gate.record().progress().rows();
    }
  }

  /**
   * Returns whether the statement may have taken effect despite the failure. A change that the
   * metastore has refused has certainly not taken effect. The effect is in doubt if an external
   * service has failed, if a commit has begun, or if an earlier attempt has sent a change. Policy
   * changes need no lookup here, because PolicyAdminClient has already looked up their outcome.
   */
  private boolean isEffectInDoubt(NyalaException failure) {
    Progress progress = gate.record().progress();
    if (hasStepsOfEarlierAttempt || hasCommit(progress)) {
      return true;
    }
    if (progress.hasStepOfKind(Kind.PROVISIONAL_TABLE)) {
      // The statement may have been unable to drop its new table. An IMPORT that has found the rows
      // of another writer keeps the table on purpose.
      return progress.hasStepOfKind(Kind.TABLE_CREATED)
          && failure.code() != ErrorCode.TABLE_HAS_DATA
          && failure.code() != ErrorCode.PARTITION_EXISTS;
    }
    return failure.code().kind() == ErrorKind.EXTERNAL
        && progress.steps().stream()
            .anyMatch(step -> step.kind() != Kind.UNTRACEABLE && !step.kind().isPolicyChange());
  }

  private static boolean hasCommit(Progress progress) {
    return progress.steps().stream().anyMatch(step -> step.kind().isCommit());
  }

  /**
   * Returns whether a statement took effect although it failed.
   *
   * @throws NyalaException if the lookup finds that the outcome is unknown, or that an interrupted
   *     commit has had no effect. This error replaces {@code failure}
   */
  private boolean hasTakenEffect(NyalaException failure) {
    Progress progress = gate.record().progress();
    Effect effect = interruptedChangeResolver.determineEffect(progress);
    if (effect == Effect.NOT_APPLIED) {
      try {
        interruptedChangeResolver.dropProvisionalTable(gate);
      } catch (NyalaException e) {
        throw new NyalaException(e.code(), e.getMessage() + ". Cause: " + failure.getMessage(), e);
      }
    }
    if (hasCommit(progress) && !progress.hasStepOfKind(Kind.UNTRACEABLE)) {
      if (effect == Effect.UNKNOWN) {
        throw ChangeErrors.unknownOutcome("no record of its commit is left");
      }
      if (effect == Effect.NOT_APPLIED && failure.code() == ErrorCode.OUTCOME_UNKNOWN) {
        throw ChangeErrors.noEffect(
            "its commit was interrupted"
                + (failure.getCause() instanceof NyalaException cause
                        && cause.code() != ErrorCode.OUTCOME_UNKNOWN
                    ? ": " + cause.getMessage()
                    : ""));
      }
    }
    return effect == Effect.APPLIED;
  }
}
