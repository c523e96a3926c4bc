package io.nyala.storage.text;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Finds the requested members of JSON objects by name, regardless of case. If a name occurs several
 * times, the last member is used. Most objects of a file have the same members in the same order.
 * This class therefore remembers the member names of the previous object. If the n-th member has
 * the same name as the n-th member of the previous object, the hash map lookup is skipped. Not
 * thread-safe.
 */
final class JsonMemberFinder {
  private static final int NOT_REQUESTED = -1;

  private final Map<String, Integer> requestedIndexByName = new HashMap<>();
  private final int[] valuePositions;

  /** The member names of the previous object as undecoded bytes, in the order of the members. */
  private byte[][] previousMemberNames = new byte[8][];

  /**
   * For each entry of {@code previousMemberNames}, the index of that name in the list of requested
   * names, or {@link #NOT_REQUESTED}.
   */
  private int[] previousRequestedIndexes = new int[8];

  JsonMemberFinder(List<String> requestedNames) {
    for (int i = 0; i < requestedNames.size(); i++) {
      requestedIndexByName.put(requestedNames.get(i).toLowerCase(Locale.ROOT), i);
    }
    valuePositions = new int[requestedNames.size()];
  }

  /**
   * Finds the requested members in the object at the cursor, and moves the cursor past the object.
   *
   * @return for each requested name, the byte position at which the member's value begins, or -1 if
   *     the member is missing. The next call overwrites the array
   */
  int[] findValuePositions(JsonCursor in) {
    Arrays.fill(valuePositions, -1);
    if (!in.enterObjectOrArray('{', '}')) {
      return valuePositions;
    }
    int memberIndex = 0;
    do {
      in.peekNonWhitespace();
      int from = in.position + 1;
      in.skipString();
      int slot = findRequestedIndex(in, memberIndex++, from, in.position - 1);
      in.expect(':');
      in.peekNonWhitespace();
      if (slot != NOT_REQUESTED) {
        valuePositions[slot] = in.position;
      }
      in.skipValue();
    } while (in.consumeCommaOrClose('}'));
    return valuePositions;
  }

  private int findRequestedIndex(JsonCursor in, int memberIndex, int from, int to) {
    if (memberIndex == previousMemberNames.length) {
      previousMemberNames = Arrays.copyOf(previousMemberNames, 2 * memberIndex);
      previousRequestedIndexes = Arrays.copyOf(previousRequestedIndexes, 2 * memberIndex);
    }
    byte[] cachedName = previousMemberNames[memberIndex];
    if (cachedName != null && Arrays.equals(cachedName, 0, cachedName.length, in.data, from, to)) {
      return previousRequestedIndexes[memberIndex];
    }
    byte[] name =
        in.hasEscapeSequences(from, to)
            ? in.unescape(from, to)
            : Arrays.copyOfRange(in.data, from, to);
    String text = new String(name, StandardCharsets.UTF_8).toLowerCase(Locale.ROOT);
    int slot = requestedIndexByName.getOrDefault(text, NOT_REQUESTED);
    previousMemberNames[memberIndex] = Arrays.copyOfRange(in.data, from, to);
    previousRequestedIndexes[memberIndex] = slot;
    return slot;
  }
}
