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
 * @param byPhrase the advice for each phrase; the first match applies
 */
record Remedies(String fallback, List<Map.Entry<String, String>> byPhrase) {
  static Remedies of(String fallback) {
    return new Remedies(fallback, List.of());
  }

  /**
   * Returns a copy with one more rule: an error whose message contains {@code phrase} gets {@code
   * advice}.
   */
  Remedies when(String phrase, String advice) {
    return new Remedies(
        fallback, Stream.concat(byPhrase.stream(), Stream.of(Map.entry(phrase, advice))).toList());
  }

  String forError(String message) {
    return byPhrase.stream()
        .filter(entry -> message.contains(entry.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(fallback);
  }
}
