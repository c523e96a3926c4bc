package io.nyala.it.model;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** A difference between the site and the model. */
public final class BrokenPromise extends Exception {
  /** Names the check that has failed. Shrinking keeps only histories that fail the same check. */
  final String check;

  public BrokenPromise(String check, String details) {
    super(check + ": " + details);
    this.check = check;
  }

  /** Compares two collections without regard to their order. */
  static void requireSame(
      String check, String subject, Collection<String> expected, Collection<String> actual)
      throws BrokenPromise {
    List<String> missing = new ArrayList<>(expected);
    actual.forEach(missing::remove);
    List<String> surplus = new ArrayList<>(actual);
    expected.forEach(surplus::remove);
    if (!missing.isEmpty() || !surplus.isEmpty()) {
      throw new BrokenPromise(
          check, subject + " lacks " + missing + " and has in excess " + surplus);
    }
  }
}
