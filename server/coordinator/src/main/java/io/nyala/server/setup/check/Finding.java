package io.nyala.server.setup.check;

/**
 * The result of one step of {@code nyala check}.
 *
 * @param remedy what the operator should do; empty if there is nothing to do
 */
record Finding(Verdict verdict, String text, String remedy) {
  enum Verdict {
    OK,
    /** The process can work, but the operator should look at the finding. */
    WARN,
    /** The process cannot start, or cannot do its work. */
    FAIL,
    /** The step did not run, because it needs a step that failed. */
    SKIP
  }

  static Finding ok(String text) {
    return new Finding(Verdict.OK, text, "");
  }

  static Finding warning(String text, String remedy) {
    return new Finding(Verdict.WARN, text, remedy);
  }

  static Finding failure(String text, String remedy) {
    return new Finding(Verdict.FAIL, text, remedy);
  }
}
