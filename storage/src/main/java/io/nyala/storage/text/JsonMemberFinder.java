package io.nyala.storage.text;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Finds the requested members of JSON objects by name, regardless of case. If a name occurs several
 * times, the last member is used. Most objects of a file have the same members in the same order,
 * so the name last seen at each position is cached. Not thread-safe.
 */
final class JsonMemberFinder {
  private static final int UNWANTED = -1;

  private final Map<String, Integer> slots = new HashMap<>();
  private final int[] valuePositions;
  private byte[][] names = new byte[8][];
  private int[] slotOfName = new int[8];

  JsonMemberFinder(List<String> wanted) {
    for (int i = 0; i < wanted.size(); i++) {
      slots.put(wanted.get(i).toLowerCase(Locale.ROOT), i);
    }
    valuePositions = new int[wanted.size()];
  }

  /**
   * Moves past an object.
   *
   * @return positions at which the values of the requested members begin, -1 for missing members;
   *     valid until the next call
   */
  int[] find(JsonCursor in) {
    Arrays.fill(valuePositions, -1);
    if (!in.enterContainer('{', '}')) {
      return valuePositions;
    }
    int place = 0;
    do {
      in.peek();
      int from = in.position + 1;
      in.skipString();
      int slot = findSlot(in, place++, from, in.position - 1);
      in.expect(':');
      in.peek();
      if (slot != UNWANTED) {
        valuePositions[slot] = in.position;
      }
      in.skipValue();
    } while (in.hasMoreMembers('}'));
    return valuePositions;
  }

  private int findSlot(JsonCursor in, int place, int from, int to) {
    if (place == names.length) {
      names = Arrays.copyOf(names, 2 * place);
      slotOfName = Arrays.copyOf(slotOfName, 2 * place);
    }
    byte[] known = names[place];
    if (known != null && Arrays.equals(known, 0, known.length, in.data, from, to)) {
      return slotOfName[place];
    }
    byte[] name =
        in.isEscaped(from, to) ? in.unescape(from, to) : Arrays.copyOfRange(in.data, from, to);
    String text = new String(name, StandardCharsets.UTF_8).toLowerCase(Locale.ROOT);
    int slot = slots.getOrDefault(text, UNWANTED);
    names[place] = Arrays.copyOfRange(in.data, from, to);
    slotOfName[place] = slot;
    return slot;
  }
}
