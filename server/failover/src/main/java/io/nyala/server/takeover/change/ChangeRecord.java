package io.nyala.server.takeover.change;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.ChangeStep;
import io.nyala.spi.wire.WireReader;
import io.nyala.spi.wire.WireWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The record in ZooKeeper of one statement that changes data, metadata or its session. A later
 * version of Nyala may append fields to the encoding; any other change needs a new format number.
 *
 * <p>The record allows a takeover, in which another coordinator continues the statement after a
 * failure. A step describes one change in the metastore or HDFS. Each step is stored in this record
 * before the change is sent.
 *
 * @param request what is needed to run the statement again; empty if the statement has ended, is
 *     too long to store, or gets files from its client
 * @param outcome empty while the statement has not ended
 */
record ChangeRecord(
    Attempt attempt, Optional<Request> request, Progress progress, Optional<Outcome> outcome) {
  private static final int FORMAT_VERSION = 1;

  /**
   * One run of the statement. Each takeover begins a new attempt.
   *
   * @param owner the id of the coordinator process that runs the attempt
   * @param queryIds the ids of the runs that may have left locks or files behind
   */
  record Attempt(int number, String owner, List<String> queryIds) {}

  /**
   * The client's request.
   *
   * @param context a digest of the session's database and settings when the statement arrived
   */
  record Request(String text, Map<String, String> settings, long timeoutSeconds, String context) {}

  /**
   * The changes that the statement has begun.
   *
   * @param mayHaveSentChanges whether the attempt may have sent a change to another service. This
   *     can be true although {@code steps} is empty, because idempotent changes are not listed as
   *     steps
   * @param rows the row count that the statement reports if its commit has taken effect
   */
  record Progress(List<ChangeStep> steps, boolean mayHaveSentChanges, long rows) {
    static final Progress NONE = new Progress(List.of(), false, 0);

    boolean hasStepOfKind(ChangeStep.Kind kind) {
      return steps.stream().anyMatch(step -> step.kind() == kind);
    }

    /** Returns whether the statement has recorded changes of roles or privileges, and no others. */
    boolean changesPolicies() {
      return !steps.isEmpty() && steps.stream().allMatch(step -> step.kind().isPolicyChange());
    }
  }

  /**
   * The outcome of the statement, as it is reported to the client.
   *
   * @param hasResultSet whether the statement returned rows, which are not stored
   * @param failure empty if the statement succeeded
   */
  record Outcome(long rows, boolean hasResultSet, Optional<NyalaException> failure) {
    private static final int MAX_MESSAGE_LENGTH = 8_192;

    static Outcome success(long rows) {
      return new Outcome(rows, false, Optional.empty());
    }

    static Outcome failure(NyalaException failure) {
      String message = String.valueOf(failure.getMessage());
      return new Outcome(
          -1,
          false,
          Optional.of(
              new NyalaException(
                  failure.code(),
                  message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH)))));
    }
  }

  ChangeRecord with(Attempt next) {
    return new ChangeRecord(next, request, progress, outcome);
  }

  ChangeRecord with(Progress next) {
    return new ChangeRecord(attempt, request, next, outcome);
  }

  ChangeRecord with(Outcome end) {
    return new ChangeRecord(attempt, Optional.empty(), progress, Optional.of(end));
  }

  /**
   * Returns the record for running the statement again. Commits, CREATE ROLE and DROP ROLE of
   * earlier attempts are left out, because they have failed and cannot take effect later.
   */
  ChangeRecord forNewRun() {
    return with(
        new Progress(
            progress.steps().stream()
                .filter(
                    step -> !step.kind().isCommit() && step.kind() != ChangeStep.Kind.POLICY_CHANGE)
                .toList(),
            false,
            progress.rows()));
  }

  byte[] encode() {
    WireWriter out = new WireWriter();
    out.writeByte(FORMAT_VERSION);
    out.writeCount(attempt.number());
    out.writeString(attempt.owner());
    out.writeStrings(attempt.queryIds());
    out.writeOptional(request, ChangeRecord::writeRequest);
    out.writeList(progress.steps(), ChangeRecord::writeStep);
    out.writeBoolean(progress.mayHaveSentChanges());
    out.writeSignedLong(progress.rows());
    out.writeOptional(outcome, ChangeRecord::writeOutcome);
    return out.toByteArray();
  }

  private static void writeRequest(WireWriter out, Request request) {
    out.writeString(request.text());
    out.writeMap(request.settings());
    out.writeSignedLong(request.timeoutSeconds());
    out.writeString(request.context());
  }

  private static void writeStep(WireWriter out, ChangeStep step) {
    out.writeString(step.kind().name());
    out.writeString(step.object().database());
    out.writeString(step.object().table());
    out.writeStrings(step.evidence());
  }

  private static void writeOutcome(WireWriter out, Outcome outcome) {
    out.writeSignedLong(outcome.rows());
    out.writeBoolean(outcome.hasResultSet());
    out.writeOptional(
        outcome.failure(),
        (unused, failure) -> {
          out.writeString(failure.code().name());
          out.writeString(String.valueOf(failure.getMessage()));
        });
  }

  /**
   * Decodes a record.
   *
   * @throws NyalaException OUTCOME_UNKNOWN if a later version of Nyala has written the record
   */
  static ChangeRecord decode(byte[] bytes) {
    WireReader in = new WireReader(bytes);
    if (in.readByte() != FORMAT_VERSION) {
      throw ChangeErrors.unknownOutcome(
          "a coordinator with a newer version of Nyala has started it");
    }
    return new ChangeRecord(
        new Attempt(in.readCount(), in.readString(), in.readStrings()),
        in.readOptional(
            unused ->
                new Request(in.readString(), in.readMap(), in.readSignedLong(), in.readString())),
        new Progress(in.readList(ChangeRecord::readStep), in.readBoolean(), in.readSignedLong()),
        in.readOptional(ChangeRecord::readOutcome));
  }

  private static ChangeStep readStep(WireReader in) {
    return new ChangeStep(
        constantNamed(ChangeStep.Kind.values(), in.readString(), ChangeStep.Kind.UNTRACEABLE),
        new TableName(in.readString(), in.readString()),
        in.readStrings());
  }

  private static Outcome readOutcome(WireReader in) {
    return new Outcome(
        in.readSignedLong(),
        in.readBoolean(),
        in.readOptional(
            unused ->
                new NyalaException(
                    constantNamed(ErrorCode.values(), in.readString(), ErrorCode.INTERNAL_ERROR),
                    in.readString())));
  }

  /**
   * Returns the enum constant with the given name, or {@code substitute} if the name is unknown
   * because a later version has added it.
   */
  private static <E extends Enum<E>> E constantNamed(E[] constants, String name, E substitute) {
    return Arrays.stream(constants)
        .filter(constant -> constant.name().equals(name))
        .findFirst()
        .orElse(substitute);
  }
}
