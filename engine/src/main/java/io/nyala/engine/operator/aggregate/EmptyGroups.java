package io.nyala.engine.operator.aggregate;

import io.nyala.engine.column.LongPages;
import org.jspecify.annotations.Nullable;

/** Derives NULL flags from the number of rows of each group. */
final class EmptyGroups {
  private EmptyGroups() {}

  /** Returns flags that are true for groups with a count below 1, or null if there are none. */
  static boolean @Nullable [] toNullFlags(LongPages counts, int from, int count) {
    boolean[] nulls = new boolean[count];
    boolean hasNulls = false;
    for (int i = 0; i < count; i++) {
      nulls[i] = counts.get(from + i) < 1;
      hasNulls |= nulls[i];
    }
    return hasNulls ? nulls : null;
  }
}
