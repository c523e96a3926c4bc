package io.nyala.server.history;

/** Limits the length of the texts that the query history keeps. */
final class StoredText {
  private static final String ELLIPSIS = "...";

  private StoredText() {}

  /** Cuts a text to a maximum length. A text that was cut ends with three dots. */
  static String truncate(String text, int maxLength) {
    if (text.length() <= maxLength) {
      return text;
    }
    int end = maxLength - ELLIPSIS.length();
    return text.substring(0, Character.isLowSurrogate(text.charAt(end)) ? end - 1 : end) + ELLIPSIS;
  }
}
