package io.nyala.planner.analyzer;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Makes the column names of a row distinct by appending a number to a repeated name. */
final class UniqueColumnNames {
  private final Set<String> usedNames = new HashSet<>();
  private final Map<String, Integer> lastSuffixByName = new HashMap<>();

  /**
   * Returns the name unchanged if it has not been used yet. Otherwise appends the first number that
   * makes the name unique: {@code a}, {@code a_1}, {@code a_2}.
   */
  String makeUnique(String name) {
    String distinct = name;
    while (!usedNames.add(distinct)) {
      distinct = name + "_" + lastSuffixByName.merge(name, 1, Integer::sum);
    }
    return distinct;
  }
}
