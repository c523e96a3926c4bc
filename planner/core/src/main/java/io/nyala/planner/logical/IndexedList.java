package io.nyala.planner.logical;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A list with a hash index, so that the position of a value is found in constant time. */
public final class IndexedList<T> {
  private final List<T> values = new ArrayList<>();
  private final Map<T, Integer> positions = new HashMap<>();

  /** Adds a value to the end of the list, even if the list already contains it. */
  public void append(T value) {
    positions.putIfAbsent(value, values.size());
    values.add(value);
  }

  /** Returns the first position of a value, or -1 if the list does not contain it. */
  public int indexOf(T value) {
    return positions.getOrDefault(value, -1);
  }

  /**
   * Returns the first position of a value. Adds the value to the end if the list does not contain
   * it.
   */
  public int addIfAbsent(T value) {
    int position = indexOf(value);
    if (position >= 0) {
      return position;
    }
    append(value);
    return values.size() - 1;
  }

  public int size() {
    return values.size();
  }

  /** Returns a read-only view of all values in their order. */
  public List<T> values() {
    return Collections.unmodifiableList(values);
  }
}
