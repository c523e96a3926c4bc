package io.nyala.storage.orc;

import io.nyala.storage.column.ColumnRows;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.orc.StripeInformation;
import org.jspecify.annotations.Nullable;

/**
 * Divides the selected row groups of a stripe into sections that are read one after the other. A
 * section that exceeds the memory budget is halved repeatedly. Dictionaries are read again for each
 * section.
 */
final class StripeSections {
  /** A section is halved only if the first half needs less than this share of its bytes. */
  private static final double MAX_HALF_SIZE_RATIO = 0.75;

  private final StripeReader reader;
  private final StripeReader.@Nullable Index index;
  private final StripeInformation information;
  private final @Nullable ColumnRows[] cachedColumns;
  private final List<boolean @Nullable []> sections = new ArrayList<>();
  private int next;

  /**
   * Creates the sections.
   *
   * @param index the row index of the projected columns; required if {@code chosen} is not null or
   *     there is a budget
   * @param chosen selected row groups; null for all
   * @param groups number of row groups in the stripe
   * @param budget largest heap size of a section in bytes, which a single row group may exceed;
   *     Long.MAX_VALUE to read everything at once
   * @param cachedColumns columns of the scan that are cached and need not be read
   */
  StripeSections(
      StripeReader reader,
      StripeInformation information,
      StripeReader.@Nullable Index index,
      boolean @Nullable [] chosen,
      int groups,
      long budget,
      @Nullable ColumnRows[] cachedColumns)
      throws IOException {
    this.reader = reader;
    this.index = index;
    this.information = information;
    this.cachedColumns = cachedColumns;
    if (budget == Long.MAX_VALUE) {
      sections.add(chosen);
      return;
    }
    List<Integer> numbers = new ArrayList<>();
    for (int group = 0; group < groups; group++) {
      if (chosen == null || chosen[group]) {
        numbers.add(group);
      }
    }
    divide(numbers, groups, reader.streamBytes(chosen, index), budget);
  }

  private void divide(List<Integer> numbers, int groups, long bytes, long budget)
      throws IOException {
    if (bytes > budget && numbers.size() > 1) {
      List<Integer> first = numbers.subList(0, numbers.size() / 2);
      List<Integer> second = numbers.subList(numbers.size() / 2, numbers.size());
      long ofFirst = reader.streamBytes(selectOnly(first, groups), index);
      if (ofFirst < MAX_HALF_SIZE_RATIO * bytes) {
        divide(first, groups, ofFirst, budget);
        divide(second, groups, reader.streamBytes(selectOnly(second, groups), index), budget);
        return;
      }
    }
    sections.add(selectOnly(numbers, groups));
  }

  private static boolean[] selectOnly(List<Integer> numbers, int groups) {
    boolean[] section = new boolean[groups];
    numbers.forEach(number -> section[number] = true);
    return section;
  }

  boolean hasNext() {
    return next < sections.size();
  }

  /** Returns the row groups of the next section; null for all. */
  boolean @Nullable [] next() {
    return sections.get(next++);
  }

  StripeReader reader() {
    return reader;
  }

  StripeReader.@Nullable Index index() {
    return index;
  }

  StripeInformation information() {
    return information;
  }

  @Nullable ColumnRows[] cachedColumns() {
    return cachedColumns;
  }

  static boolean isWhole(boolean @Nullable [] groups) {
    for (int i = 0; groups != null && i < groups.length; i++) {
      if (!groups[i]) {
        return false;
      }
    }
    return true;
  }
}
