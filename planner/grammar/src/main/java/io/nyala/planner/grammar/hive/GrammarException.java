package io.nyala.planner.grammar.hive;

/**
 * Thrown if the grammar rejects the SQL text. The message is Hive's own, for example {@code line
 * 1:0 cannot recognize input near …}.
 */
public final class GrammarException extends Exception {
  private static final long serialVersionUID = 1L;

  /** The reason for the rejection. */
  public enum Reason {
    /** The text is not a valid statement or expression. */
    SYNTAX,
    /** The text is longer or more deeply nested than the limits allow. */
    TOO_LARGE
  }

  private final Reason reason;

  public GrammarException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
