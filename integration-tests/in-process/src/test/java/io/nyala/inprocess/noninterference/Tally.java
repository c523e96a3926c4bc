package io.nyala.inprocess.noninterference;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * What came of the statements of all who ask. A long run keeps it in a file and goes on from there.
 * Thread-safe.
 */
final class Tally {
  private final List<String> failures = new ArrayList<>();
  private long nextSeed;
  private int statements;
  private int succeeded;
  private int compared;
  private int sampled;
  private int touching;

  Tally(long nextSeed) {
    this.nextSeed = nextSeed;
  }

  /** What {@link #keep} wrote, or a new one. */
  static Tally load(Path file, long firstSeed) throws IOException {
    Tally tally = new Tally(firstSeed);
    if (Files.exists(file)) {
      String[] numbers = Files.readString(file).strip().split(" ");
      tally.nextSeed = Long.parseLong(numbers[0]);
      tally.statements = Integer.parseInt(numbers[1]);
      tally.succeeded = Integer.parseInt(numbers[2]);
      tally.compared = Integer.parseInt(numbers[3]);
      tally.sampled = Integer.parseInt(numbers[4]);
      tally.touching = Integer.parseInt(numbers[5]);
    }
    return tally;
  }

  /** Notes the numbers, but no failures. */
  synchronized void keep(Path file) throws IOException {
    Files.writeString(
        file,
        "%d %d %d %d %d %d\n"
            .formatted(nextSeed, statements, succeeded, compared, sampled, touching));
  }

  synchronized long nextSeed() {
    return nextSeed++;
  }

  synchronized void answered(boolean success, boolean likeTheCopy) {
    statements++;
    succeeded += success ? 1 : 0;
    compared += likeTheCopy ? 1 : 0;
  }

  /**
   * @param hidden whether an administrator's answers differ, so that the query touches what is
   *     hidden from others
   */
  synchronized void sampled(boolean hidden) {
    sampled++;
    touching += hidden ? 1 : 0;
  }

  synchronized void failed(String what) {
    failures.add(what);
    System.out.println(what);
  }

  synchronized List<String> failures() {
    return List.copyOf(failures);
  }

  /** Keeps what failed, by seed. */
  synchronized void save(Path directory) throws IOException {
    Files.createDirectories(directory);
    for (String failure : failures) {
      String name = failure.substring(0, failure.indexOf(':')).replace(' ', '-');
      Files.writeString(directory.resolve(name + ".txt"), failure);
    }
  }

  synchronized double successes() {
    return (double) succeeded / statements;
  }

  synchronized double hidden() {
    return (double) touching / sampled;
  }

  @Override
  public synchronized String toString() {
    return ("%d statements, %.0f %% succeeded, %d compared with copies too, %.0f %% of %d sampled"
            + " queries answer otherwise without policies, %d failures")
        .formatted(
            statements, 100 * successes(), compared, 100 * hidden(), sampled, failures.size());
  }
}
