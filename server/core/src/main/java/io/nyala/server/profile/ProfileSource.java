package io.nyala.server.profile;

/**
 * Builds the profile document (the plan with measured values, the tasks, and advice) for one
 * execution of a statement. A running statement hands out this object instead of a finished
 * document. The document is built only when it is stored or shown, so that the statement is not
 * delayed. Thread-safe; does no I/O.
 */
public interface ProfileSource {
  /** The source for a statement that has not run on executors. Its documents have no plan. */
  ProfileSource NONE = ProfileBuilder::buildWithoutRun;

  /** Builds a document from the latest measurements. The query may still be running. */
  ProfileDocument buildDocument(StatementFacts facts);
}
