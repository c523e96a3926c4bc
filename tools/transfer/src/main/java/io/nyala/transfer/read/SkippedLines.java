package io.nyala.transfer.read;

import io.nyala.cli.client.ConsolePrompter;
import io.nyala.cli.client.Printable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Counts the lines that an import leaves out, and names the first ones for each reason. A reason
 * completes a sentence such as "Skipped line 3".
 */
public final class SkippedLines {
  public static final String BY_OPTION = "as requested";

  private static final int MAX_NAMES = 20;

  private static final class Group {
    final List<String> names = new ArrayList<>();
    long unnamedCount;
  }

  private final Map<String, Group> groups = new LinkedHashMap<>();
  private long count;

  public void add(RawRow row, String reason) {
    add(row.lineCount(), row::describe, reason);
  }

  /** Adds a range of lines, which may be empty. */
  public void add(long first, long last, String reason) {
    if (first <= last) {
      add(last - first + 1, () -> describe(first, last), reason);
    }
  }

  private void add(long lineCount, Supplier<String> name, String reason) {
    count += lineCount;
    Group group = groups.computeIfAbsent(reason, unused -> new Group());
    if (group.names.size() < MAX_NAMES) {
      group.names.add(name.get());
    } else {
      group.unnamedCount += lineCount;
    }
  }

  public static String describe(long first, long last) {
    return first == last ? "line " + first : "lines " + first + "-" + last;
  }

  public long count() {
    return count;
  }

  /** Prints one note for each reason. */
  public void print(ConsolePrompter console) {
    groups.forEach(
        (reason, group) -> {
          long more = group.unnamedCount;
          String rest = more == 0 ? "" : " and " + Printable.countWithNoun(more, "more line");
          console.note("Skipped " + String.join(", ", group.names) + rest + " " + reason);
        });
  }
}
