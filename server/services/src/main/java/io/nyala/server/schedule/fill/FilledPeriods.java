package io.nyala.server.schedule.fill;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The periods (hours, days or months) whose partitions a FILL PARTITIONS statement has written.
 * They are stored in a mark: a named value of the table that is committed atomically with the rows.
 * The value lists ranges of period numbers, such as {@code 20454..20460,20462..20462}. Adjacent
 * ranges are merged, so the length of the value depends on the number of gaps, not on the number of
 * periods. Immutable.
 */
final class FilledPeriods {
  private final Optional<String> storedText;

  /** Maps the first period of each range to the last period of that range. */
  private final NavigableMap<Long, Long> ranges = new TreeMap<>();

  /**
   * @param storedText the value of the mark; empty if the mark does not exist
   */
  FilledPeriods(Optional<String> storedText) {
    this.storedText = storedText;
    for (String range : storedText.map(text -> text.split(",", -1)).orElse(new String[0])) {
      String[] ends = range.split("\\.\\.", 2);
      ranges.put(Long.valueOf(ends[0]), Long.valueOf(ends[1]));
    }
  }

  Optional<String> storedText() {
    return storedText;
  }

  /** Returns the first unwritten period at or after {@code period}. */
  long nextUnfilledPeriod(long period) {
    Map.Entry<Long, Long> range = ranges.floorEntry(period);
    return range == null ? period : Math.max(period, range.getValue() + 1);
  }

  /** Returns the value that the mark must have after the given period has been filled. */
  String textWithPeriodAdded(long period) {
    NavigableMap<Long, Long> changed = new TreeMap<>(ranges);
    if (nextUnfilledPeriod(period) == period) {
      Map.Entry<Long, Long> before = changed.floorEntry(period);
      Long endOfNext = changed.remove(period + 1);
      long first = before != null && before.getValue() == period - 1 ? before.getKey() : period;
      changed.put(first, endOfNext == null ? period : endOfNext);
    }
    return changed.entrySet().stream()
        .map(range -> range.getKey() + ".." + range.getValue())
        .collect(Collectors.joining(","));
  }
}
