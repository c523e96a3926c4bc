package io.nyala.server.setup.check;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Chooses the advice that {@code nyala check} prints when one of its steps fails. Kerberos, Hadoop
 * and Thrift report most causes only in the text of an exception, so the choice depends on phrases
 * in that text.
 *
 * @param fallback the advice if no phrase matches, and after a timeout
 * @param adviceByPhrase the advice for each phrase; the first match applies
 */
record Remedies(String fallback, List<Map.Entry<String, String>> adviceByPhrase) {
  static Remedies of(String fallback) {
    return new Remedies(fallback, List.of());
  }

  /**
   * Returns a copy with one more rule: an error whose message contains {@code phrase} gets {@code
   * advice}.
   */
  Remedies when(String phrase, String advice) {
    return new Remedies(
        fallback,
        Stream.concat(adviceByPhrase.stream(), Stream.of(Map.entry(phrase, advice))).toList());
  }

  String adviceForError(String message) {
    return adviceByPhrase.stream()
        .filter(entry -> message.contains(entry.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(fallback);
  }
}
