package io.nyala.server.usage;

import io.nyala.storage.write.FileTotals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The measurements of one tenant over 400 days, oldest first. It keeps one point a minute for three
 * hours, one an hour for a week, and one a day after that: at most 750 points. The largest
 * measurement stands for each period.
 */
record UsageHistory(List<Point> points) {
  static final UsageHistory EMPTY = new UsageHistory(List.of());
  static final long RETENTION_MILLIS = Duration.ofDays(400).toMillis();

  private static final long MINUTE = Duration.ofMinutes(1).toMillis();
  private static final long HOUR = Duration.ofHours(1).toMillis();
  private static final long DAY = Duration.ofDays(1).toMillis();

  /** A measurement, with its time in epoch milliseconds. */
  record Point(long at, long bytes, long files) {}

  /** Returns the history with a new measurement. An unchanged usage is added once an hour. */
  UsageHistory with(long now, FileTotals usage) {
    if (!points.isEmpty()) {
      Point last = points.get(points.size() - 1);
      boolean isUnchanged = last.bytes() == usage.bytes() && last.files() == usage.files();
      if (now < last.at() || (isUnchanged && last.at() / HOUR == now / HOUR)) {
        return this;
      }
    }
    List<Point> kept = new ArrayList<>();
    points.stream()
        .filter(point -> now - point.at() <= RETENTION_MILLIS)
        .forEach(point -> addOrMerge(kept, point, now));
    addOrMerge(kept, new Point(now, usage.bytes(), usage.files()), now);
    return new UsageHistory(kept);
  }

  private static void addOrMerge(List<Point> kept, Point point, long now) {
    long age = now - point.at();
    long period = age > 7 * DAY ? DAY : age > 3 * HOUR ? HOUR : MINUTE;
    int last = kept.size() - 1;
    if (last < 0 || kept.get(last).at() / period != point.at() / period) {
      kept.add(point);
    } else if (point.bytes() >= kept.get(last).bytes()) {
      kept.set(last, point);
    }
  }
}
