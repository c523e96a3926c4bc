package io.nyala.server.profile;

import java.util.Locale;

/** Formats counts, percentages and durations for the advice texts of query profiles. */
final class AdviceNumberFormat {
  private AdviceNumberFormat() {}

  static String count(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  static String percent(double fraction) {
    return Math.round(fraction * 100) + " %";
  }

  static String seconds(long millis) {
    return String.format(Locale.ROOT, "%,.1f s", millis / 1e3);
  }
}
