package io.nyala.semantics.json;

import io.nyala.semantics.json.JsonReader.MalformedJsonException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The oracle for {@link JsonSelector}: evaluates a path on a tree of Java objects. Paths are in the
 * subset of JSONPath that Hive supports. {@code $} is the root. {@code .key} selects a member of an
 * object. The member's name consists of letters, digits, underscores, hyphens, colons and spaces.
 * Applied to an array, {@code .key} selects that member of each element. {@code [n]} selects
 * element n of an array, counted from 0. {@code [*]} selects all elements. Immutable.
 */
final class TreeJsonPath {
  private static final Pattern KEY_PATTERN = Pattern.compile("^([a-zA-Z0-9_\\-:\\s]+).*");
  private static final Pattern INDEX_PATTERN = Pattern.compile("\\[([0-9]+|\\*)\\]");
  private static final int ALL_ELEMENTS = -1;

  /**
   * One of the dot-separated parts of a path, such as {@code b[1]} in {@code $.a.b[1]}.
   *
   * @param key the member name; null if the step has only indexes, as in {@code $[0]}
   * @param indexes the array indexes in brackets; {@link #ALL_ELEMENTS} stands for {@code [*]}
   */
  private record Step(@Nullable String key, List<Integer> indexes) {}

  /** The type that the root of the document must have. */
  private enum RootType {
    /** An object or an array, but not a string, number, boolean or null. */
    OBJECT_OR_ARRAY,
    OBJECT,
    ARRAY
  }

  private final RootType rootType;
  private final List<Step> steps;

  private TreeJsonPath(RootType rootType, List<Step> steps) {
    this.rootType = rootType;
    this.steps = steps;
  }

  /**
   * Parses a path. Returns null if the path is invalid; callers treat such a path as matching
   * nothing.
   */
  public static @Nullable TreeJsonPath parse(String text) {
    if (text.isEmpty() || text.charAt(0) != '$') {
      return null;
    }
    if (text.length() == 1) {
      return new TreeJsonPath(RootType.OBJECT_OR_ARRAY, List.of());
    }
    boolean startsWithBracket = text.charAt(1) == '[';
    if (!startsWithBracket && text.charAt(1) != '.') {
      return null;
    }
    boolean rootIsArray = startsWithBracket || text.startsWith("$.[");
    String[] parts = text.split("\\.", -1);
    List<Step> steps = new ArrayList<>();
    for (int i = startsWithBracket ? 0 : 1; i < parts.length; i++) {
      Step step = parseStep(parts[i], steps.isEmpty() && rootIsArray);
      if (step == null) {
        return null;
      }
      steps.add(step);
    }
    return new TreeJsonPath(rootIsArray ? RootType.ARRAY : RootType.OBJECT, steps);
  }

  private static @Nullable Step parseStep(String part, boolean onlyIndexes) {
    String key = null;
    if (!onlyIndexes) {
      Matcher matcher = KEY_PATTERN.matcher(part);
      if (!matcher.matches()) {
        return null;
      }
      key = matcher.group(1);
    }
    Matcher matcher = INDEX_PATTERN.matcher(part);
    List<Integer> indexes = new ArrayList<>();
    while (matcher.find()) {
      String index = matcher.group(1);
      if (index.length() > 9) {
        return null;
      }
      indexes.add(index.equals("*") ? ALL_ELEMENTS : Integer.valueOf(index));
    }
    return new Step(key, List.copyOf(indexes));
  }

  /**
   * Returns the value that this path selects in the document. A string is returned without quotes,
   * and any other value is serialized as JSON. Returns null if there is no such value, if the value
   * is the JSON null, or if the document is malformed.
   */
  public @Nullable String selectValue(String document) {
    Object value;
    try {
      value = document.isEmpty() ? null : JsonReader.read(document);
    } catch (MalformedJsonException e) {
      return null;
    }
    boolean rootFits =
        switch (rootType) {
          case OBJECT_OR_ARRAY -> value instanceof Map || value instanceof List;
          case OBJECT -> value instanceof Map;
          case ARRAY -> value instanceof List;
        };
    if (!rootFits) {
      return null;
    }
    for (Step step : steps) {
      if (step.key != null) {
        value = selectMember(value, step.key);
      }
      if (!step.indexes.isEmpty()) {
        value = selectElements(value, step.indexes);
      }
    }
    return value == null
        ? null
        : value instanceof Map || value instanceof List
            ? JsonMembers.print(value)
            : value.toString();
  }

  private static @Nullable Object selectMember(@Nullable Object value, String key) {
    if (value instanceof Map<?, ?> members) {
      return members.get(key);
    }
    if (!(value instanceof List<?> elements)) {
      return null;
    }
    List<Object> found = new ArrayList<>();
    for (Object element : elements) {
      Object member = element instanceof Map<?, ?> members ? members.get(key) : null;
      if (member instanceof List<?> list) {
        found.addAll(list);
      } else if (member != null) {
        found.add(member);
      }
    }
    return found.isEmpty() ? null : found;
  }

  private static @Nullable Object selectElements(@Nullable Object value, List<Integer> indexes) {
    List<@Nullable Object> current = new ArrayList<>();
    current.add(value);
    for (int index : indexes) {
      List<@Nullable Object> next = new ArrayList<>();
      for (Object candidate : current) {
        if (candidate instanceof List<?> list) {
          if (index == ALL_ELEMENTS) {
            next.addAll(list);
          } else if (index < list.size()) {
            next.add(list.get(index));
          }
        }
      }
      current = next;
    }
    return current.isEmpty() ? null : current.size() == 1 ? current.get(0) : current;
  }
}
