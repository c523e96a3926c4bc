package io.nyala.benchmarks.sidebyside;

/**
 * Limits a phase of a benchmark by rounds and by time. The first round always runs, and a round
 * that has begun runs to its end.
 *
 * @param seconds time after which no further round begins; 0 for no time limit
 */
public record RoundLimit(int rounds, int seconds) {
  public boolean allowsAnother(int finishedRounds, long elapsedNanos) {
    return finishedRounds == 0
        || (finishedRounds < rounds && (seconds == 0 || elapsedNanos / 1e9 < seconds));
  }
}
