package io.nyala.server.operation;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;

/**
 * The log lines that a client shows while its statement runs. The size of the log is limited. At
 * the limit, a final warning line states that further lines are left out. Thread-safe.
 */
public final class OperationLog {
  private static final int MAX_LINES = 10_000;
  private static final int MAX_LINE_LENGTH = 64 * 1024;

  /** Limit for the characters of all lines together. */
  private static final int MAX_CHARACTERS = 1 << 20;

  @GuardedBy("this")
  private int characterCount;

  @GuardedBy("this")
  private boolean isFull;

  @GuardedBy("this")
  private final List<String> lines = new ArrayList<>();

  /** Adds a line at level INFO, in the format of Hive's operation log. */
  public synchronized void info(String text) {
    add("INFO  : " + text);
  }

  public synchronized void warn(String text) {
    add("WARN  : " + text);
  }

  public synchronized void error(String text) {
    add("ERROR : " + text);
  }

  private synchronized void add(String line) {
    if (isFull) {
      return;
    }
    isFull = lines.size() == MAX_LINES || characterCount > MAX_CHARACTERS;
    String added =
        isFull
            ? "WARN  : The operation log has reached its size limit; further lines are left out"
            : line.substring(0, Math.min(line.length(), MAX_LINE_LENGTH));
    lines.add(added);
    characterCount += added.length();
  }

  /** Drops all lines and ignores lines that are added later. */
  synchronized void discardAllLines() {
    lines.clear();
    characterCount = 0;
    isFull = true;
  }

  synchronized int characterCount() {
    return characterCount;
  }

  /** Returns at most {@code max} lines, starting with the line at index {@code offset}. */
  public synchronized List<String> lines(int offset, int max) {
    int from = Math.min(offset, lines.size());
    return List.copyOf(lines.subList(from, from + Math.min(max, lines.size() - from)));
  }
}
