package io.nyala.server.ingest.rows;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Matches the names that a client posts to the columns of a table or the fields of a struct. */
final class PostedNames {
  static final int UNKNOWN = -1;

  /** Logstash adds these fields to events. They describe the event's format and are not data. */
  private static final Set<String> LOGSTASH_FIELDS = Set.of("@version", "@metadata");

  private final Map<String, Integer> indexByName = new HashMap<>();
  private final Map<String, Integer> indexBySimplifiedName = new HashMap<>();

  PostedNames(List<String> names) {
    for (int i = 0; i < names.size(); i++) {
      indexByName.put(names.get(i).toLowerCase(Locale.ROOT), i);
      indexBySimplifiedName.merge(simplify(names.get(i)), i, (first, second) -> UNKNOWN);
    }
    indexBySimplifiedName.remove("");
  }

  /** Returns the position of the name that differs at most in case, or {@link #UNKNOWN}. */
  int indexOf(String posted) {
    return indexByName.getOrDefault(posted.toLowerCase(Locale.ROOT), UNKNOWN);
  }

  /**
   * Returns the position of the only name with the same letters and digits, or {@link #UNKNOWN}.
   * {@code Sold On}, {@code soldOn} and {@code @sold_on} are similar to {@code sold_on}.
   */
  int indexOfSimilar(String posted) {
    return LOGSTASH_FIELDS.contains(posted)
        ? UNKNOWN
        : indexBySimplifiedName.getOrDefault(simplify(posted), UNKNOWN);
  }

  /** Keeps a leading underscore, because {@code _id} is a sender's own field and not {@code id}. */
  private static String simplify(String name) {
    StringBuilder simple = new StringBuilder(name.startsWith("_") ? "_" : "");
    name.toLowerCase(Locale.ROOT)
        .codePoints()
        .filter(c -> Character.isLetterOrDigit(c) || (c > 0x7F && Character.isAlphabetic(c)))
        .forEach(simple::appendCodePoint);
    return simple.toString();
  }
}
