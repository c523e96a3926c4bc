package io.nyala.storage.text;

import io.nyala.semantics.json.JsonNames;
import io.nyala.semantics.value.ByteRange;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Finds the requested members of JSON objects by name, regardless of case. If a name occurs several
 * times, the last member is used. Most objects of a file have the same members in the same order.
 * This class therefore remembers the names that it has seen, and which name followed each of them.
 * If that name follows again, one comparison recognizes it. Not thread-safe.
 */
final class JsonMemberFinder {
  private static final int NOT_REQUESTED = -1;

  /** The size at which the remembered names are dropped, as where ids serve as names. */
  private static final int MAX_NAME_BYTES = 32 << 10;

  private final Map<String, Integer> requestedIndexByName = new HashMap<>();
  private final JsonCursor.ValueRanges values;

  /** The names seen so far, as undecoded bytes. */
  private final JsonNames names = new JsonNames();

  /** For each of {@link #names}, its index among the requested names, or {@link #NOT_REQUESTED}. */
  private int[] requestedIndexes = new int[16];

  /** At 0, the number of the name that came first. At n + 1, that of the name after name n. */
  private int[] successors = new int[17];

  /**
   * Creates a finder.
   *
   * @param allNames all columns or fields in their order. As in Hive, the member {@code _col0} is
   *     the first of them, unless one of them has that name
   */
  JsonMemberFinder(List<String> requestedNames, List<String> allNames) {
    for (int i = 0; i < requestedNames.size(); i++) {
      requestedIndexByName.put(requestedNames.get(i).toLowerCase(Locale.ROOT), i);
    }
    Set<String> taken = new HashSet<>(allNames);
    for (int i = 0; i < allNames.size(); i++) {
      Integer index = requestedIndexByName.get(allNames.get(i).toLowerCase(Locale.ROOT));
      if (index != null && !taken.contains("_col" + i)) {
        requestedIndexByName.put("_col" + i, index);
      }
    }
    values = new JsonCursor.ValueRanges(requestedNames.size());
  }

  /**
   * Finds the requested members in the object at the cursor, and moves the cursor past the object.
   *
   * @return the value for each requested name. The next call overwrites the result
   */
  JsonCursor.ValueRanges findValues(JsonCursor in) {
    Arrays.fill(values.starts, -1);
    if (!in.enterObjectOrArray('{', '}')) {
      return values;
    }
    int name = -1;
    do {
      name = readName(in, name);
      in.expect(':');
      if (requestedIndexes[name] == NOT_REQUESTED) {
        in.skipValue();
      } else {
        in.skipValue(values, requestedIndexes[name]);
      }
    } while (in.consumeCommaOrClose('}'));
    return values;
  }

  /** Moves past a name, and returns its number. */
  private int readName(JsonCursor in, int previous) {
    int expected = successors[previous + 1];
    if (in.peekNonWhitespace() == '"' && expected < names.size()) {
      int from = in.position + 1;
      int length = names.length(expected);
      if (length < in.end - from
          && in.data[from + length] == '"'
          && names.matches(expected, in.data, from, length)) {
        in.position = from + length + 1;
        return expected;
      }
    }
    int name = lookUpName(in);
    successors[previous + 1] = name;
    return name;
  }

  private int lookUpName(JsonCursor in) {
    int from = in.position + 1;
    in.skipString();
    int length = in.position - 1 - from;
    if (names.byteCount() > MAX_NAME_BYTES) {
      names.clear();
    }
    int known = names.size();
    int name = names.add(in.data, from, length);
    if (name == known) {
      ByteRange text = new ByteRange();
      text.set(in.data, from, length);
      try {
        in.unescape(text);
      } catch (MalformedLineException e) {
        names.clear(); // The name must fail again when it is repeated.
        throw e;
      }
      if (name == requestedIndexes.length) {
        requestedIndexes = Arrays.copyOf(requestedIndexes, 2 * name);
        successors = Arrays.copyOf(successors, 2 * name + 1);
      }
      requestedIndexes[name] =
          requestedIndexByName.getOrDefault(
              text.toString().toLowerCase(Locale.ROOT), NOT_REQUESTED);
    }
    return name;
  }
}
