package io.nyala.storage.commit.log;

import java.util.List;
import java.util.Locale;

/**
 * The states of a write. A write has a record file in the {@link CommitLog}, and the file's name
 * ends with the state in lower case. A write is committed at the moment when it stores the record
 * that lists all steps of the commit. That record is called the commit decision.
 */
public enum CommitState {
  /**
   * The commit decision has not been stored. Staging files may exist, and the write is rolled back
   * if its coordinator dies. Readers see the old state.
   */
  INTENT,
  /**
   * The write is being rolled back, and its coordinator can no longer commit it. A write also
   * enters this state after its commit decision if a step of the commit fails permanently, for
   * example because the writing user lacks an HDFS permission. Readers see the old state.
   */
  ROLLBACK,
  /**
   * The write was undone after its commit decision. Readers see the old state. The record is kept
   * for a while, so that older cached file listings are recognized as outdated.
   */
  WITHDRAWN,
  /**
   * The commit decision is stored, and any coordinator that finds the record completes the write.
   * Readers still see the old state.
   */
  COMMIT,
  /**
   * All new files are moved into place, and the metastore is updated. Readers see the new state.
   */
  APPLIED,
  /**
   * All steps are done. The record is kept for a while, so that cached file listings from before
   * the commit are recognized as outdated.
   */
  FINISHED;

  private final String suffix = "." + name().toLowerCase(Locale.ROOT);

  /** Returns whether no steps are left. */
  public boolean isTerminal() {
    return this == FINISHED || this == WITHDRAWN;
  }

  /** Returns the states that can follow this one. No state in the list leads to an earlier one. */
  List<CommitState> laterStates() {
    return switch (this) {
      case INTENT -> List.of(COMMIT, APPLIED, FINISHED, ROLLBACK, WITHDRAWN);
      case COMMIT -> List.of(APPLIED, FINISHED, ROLLBACK, WITHDRAWN);
      case APPLIED -> List.of(FINISHED);
      case ROLLBACK -> List.of(WITHDRAWN);
      case FINISHED, WITHDRAWN -> List.of();
    };
  }

  String suffix() {
    return suffix;
  }
}
