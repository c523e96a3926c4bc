package io.nyala.planner.grammar.hive;

import io.nyala.planner.grammar.hive.antlr.Token;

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
  private final int tokenIndex;
  private final String advice;
  private final boolean hasStoppedParser;

  public GrammarException(Reason reason, String message) {
    this(reason, message, 0, "", false);
  }

  private GrammarException(
      Reason reason, String message, int tokenIndex, String advice, boolean hasStoppedParser) {
    super(message);
    this.reason = reason;
    this.tokenIndex = tokenIndex;
    this.advice = advice;
    this.hasStoppedParser = hasStoppedParser;
  }

  static GrammarException syntax(String message, Token token) {
    return new GrammarException(
        Reason.SYNTAX, message, Math.max(0, token.getTokenIndex()), "", false);
  }

  /** Returns the index of the token at which parsing failed. */
  int tokenIndex() {
    return tokenIndex;
  }

  /** Returns a sentence that says what to do and is not yet a part of the message; may be empty. */
  String advice() {
    return advice;
  }

  GrammarException withAdvice(String sentence) {
    return new GrammarException(reason, getMessage(), tokenIndex, sentence, hasStoppedParser);
  }

  /** Returns whether Hive's parser could not recover from the error. */
  boolean hasStoppedParser() {
    return hasStoppedParser;
  }

  GrammarException stoppingParser() {
    return new GrammarException(reason, getMessage(), tokenIndex, advice, true);
  }

  public Reason reason() {
    return reason;
  }
}
