package io.nyala.storage.orc;

import io.nyala.storage.column.ColumnRowReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.orc.StripeInformation;
import org.jspecify.annotations.Nullable;

/**
 * Divides the selected row groups of an ORC stripe into sections that are read one after the other.
 * A section that exceeds the memory budget is halved repeatedly. Dictionaries are read again for
 * each section.
 */
final class StripeSections {
  /**
   * A section is halved only if its first half needs less than 75% of the section's bytes. Halving
   * saves little if both halves need mostly the same bytes, for example large dictionaries.
   */
  private static final double MAX_FIRST_HALF_BYTE_SHARE = 0.75;

  private final StripeReader reader;
  private final StripeReader.@Nullable StripeIndex index;
  private final StripeInformation stripeInformation;
  private final @Nullable ColumnRowReader[] cachedColumns;
  private final List<boolean @Nullable []> sections = new ArrayList<>();
  private int nextSectionIndex;

  /**
   * Creates the sections.
   *
   * @param index the row index of the projected columns; required if {@code selectedGroups} is not
   *     null or {@code budget} is less than Long.MAX_VALUE
   * @param selectedGroups true for each selected row group; null if all are selected
   * @param groupCount number of row groups in the stripe
   * @param budget maximum heap bytes of a section; Long.MAX_VALUE to read everything at once. A
   *     section may still exceed the budget if it has only one row group, or if halving it saves
   *     too little
   * @param cachedColumns one entry for each column of the scan: the cached values, or null if the
   *     column is not cached
   */
  StripeSections(
      StripeReader reader,
      StripeInformation stripeInformation,
      StripeReader.@Nullable StripeIndex index,
      boolean @Nullable [] selectedGroups,
      int groupCount,
      long budget,
      @Nullable ColumnRowReader[] cachedColumns)
      throws IOException {
    this.reader = reader;
    this.index = index;
    this.stripeInformation = stripeInformation;
    this.cachedColumns = cachedColumns;
    if (budget == Long.MAX_VALUE) {
      sections.add(selectedGroups);
      return;
    }
    List<Integer> groupNumbers = new ArrayList<>();
    for (int group = 0; group < groupCount; group++) {
      if (selectedGroups == null || selectedGroups[group]) {
        groupNumbers.add(group);
      }
    }
    divide(groupNumbers, groupCount, reader.streamBytes(selectedGroups, index), budget);
  }

  private void divide(List<Integer> groupNumbers, int groupCount, long bytes, long budget)
      throws IOException {
    if (bytes > budget && groupNumbers.size() > 1) {
      List<Integer> first = groupNumbers.subList(0, groupNumbers.size() / 2);
      List<Integer> second = groupNumbers.subList(groupNumbers.size() / 2, groupNumbers.size());
      long firstHalfBytes = reader.streamBytes(toRowGroupFlags(first, groupCount), index);
      if (firstHalfBytes < MAX_FIRST_HALF_BYTE_SHARE * bytes) {
        divide(first, groupCount, firstHalfBytes, budget);
        divide(
            second,
            groupCount,
            reader.streamBytes(toRowGroupFlags(second, groupCount), index),
            budget);
        return;
      }
    }
    sections.add(toRowGroupFlags(groupNumbers, groupCount));
  }

  private static boolean[] toRowGroupFlags(List<Integer> groupNumbers, int groupCount) {
    boolean[] section = new boolean[groupCount];
    groupNumbers.forEach(number -> section[number] = true);
    return section;
  }

  boolean hasNext() {
    return nextSectionIndex < sections.size();
  }

  /**
   * Returns the next section as one flag per row group. A flag is true if the section contains the
   * row group. Returns null if the section is the whole stripe.
   */
  boolean @Nullable [] next() {
    return sections.get(nextSectionIndex++);
  }

  StripeReader reader() {
    return reader;
  }

  StripeReader.@Nullable StripeIndex index() {
    return index;
  }

  StripeInformation stripeInformation() {
    return stripeInformation;
  }

  @Nullable ColumnRowReader[] cachedColumns() {
    return cachedColumns;
  }

  static boolean selectsAllRowGroups(boolean @Nullable [] groups) {
    for (int i = 0; groups != null && i < groups.length; i++) {
      if (!groups[i]) {
        return false;
      }
    }
    return true;
  }
}
