package io.nyala.planner.analyzer.scope;

import io.nyala.planner.grammar.hive.HiveGrammar;
import io.nyala.planner.parser.Location;
import java.util.Map;
import java.util.TreeMap;

/**
 * Collects edits to the SQL text of a statement while the statement is analysed. Each edit replaces
 * one range of the text. The replacements serve one of two purposes:
 *
 * <ul>
 *   <li>{@code VIEW}: they qualify names and expand {@code *} in the text that CREATE VIEW stores.
 *       The view then depends neither on the current database nor on columns that are added later.
 *   <li>{@code POLICIES}: they replace each table name by a subquery that shows the table's row
 *       filter and column masks.
 * </ul>
 */
public final class TextReplacements {
  /**
   * Why the text is rewritten: to store a view's definition, or to show the effect of row filters
   * and masks.
   */
  public enum Purpose {
    VIEW,
    POLICIES
  }

  private final Purpose purpose;
  private final TreeMap<Integer, Replacement> replacements = new TreeMap<>();
  private final Map<String, String> settings = new TreeMap<>();

  /**
   * The new text for a range that ends at the character offset {@code end}. The start offset is the
   * key in {@code replacements}.
   */
  private record Replacement(int end, String text) {}

  public TextReplacements(Purpose purpose) {
    this.purpose = purpose;
  }

  Purpose purpose() {
    return purpose;
  }

  void replace(Location location, String text) {
    if (location.start() >= 0) {
      replacements.put(location.start(), new Replacement(location.end(), text));
    }
  }

  void rememberSetting(String key, String value) {
    settings.put(key, value);
  }

  /** Returns the settings that a view must store with its text to keep the text's meaning. */
  public Map<String, String> rememberedSettings() {
    return Map.copyOf(settings);
  }

  /**
   * Applies the collected replacements to a part of the statement's text, and returns the result.
   *
   * @param text a part of the statement's text
   * @param start the character offset of {@code text} in the whole statement
   */
  public String apply(String text, int start) {
    StringBuilder result = new StringBuilder();
    int position = 0;
    for (Map.Entry<Integer, Replacement> entry : replacements.entrySet()) {
      int from = entry.getKey() - start;
      int to = entry.getValue().end() - start;
      if (from < position || to > text.length()) {
        continue;
      }
      result.append(text, position, from).append(entry.getValue().text());
      position = to;
    }
    result.append(text.substring(position));
    return purpose == Purpose.VIEW
        ? HiveGrammar.spellForHive(result.toString())
        : result.toString();
  }
}
