package io.nyala.transfer.layout;

import io.nyala.cli.client.ConsolePrompter;
import io.nyala.cli.client.ConsolePrompter.Choice;
import io.nyala.transfer.layout.ExtraRow.Role;
import io.nyala.transfer.read.ReadOptions;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which of the rows that may not be data are skipped. The options decide if they are given.
 * Otherwise a certain row is skipped, and the user gets one question for the doubtful rows of each
 * role.
 */
final class ExtraRowChoice {
  private static final int MAX_NAMED_ROWS = 10;

  private ExtraRowChoice() {}

  /** Returns the lines to skip, with their roles. */
  static Map<Long, Role> choose(
      List<ExtraRow> found, ReadOptions options, ConsolePrompter console) {
    Set<Long> seen = new HashSet<>(options.layout.keptLines);
    List<ExtraRow> rows =
        found.stream()
            .sorted(Comparator.comparingLong(ExtraRow::line))
            .filter(row -> seen.add(row.line()))
            .toList();
    if (options.asksAboutTotals && rows.stream().noneMatch(row -> row.role() == Role.TOTAL)) {
      return Map.of();
    }
    Map<Long, Role> skipped = new HashMap<>();
    rows.forEach(row -> skipped.put(row.line(), row.role()));
    for (Role role : Role.values()) {
      List<ExtraRow> doubtful =
          rows.stream()
              .filter(row -> row.role() == role && (options.asksAboutTotals || !row.isCertain()))
              .toList();
      if (options.extraRows == null
          && !doubtful.isEmpty()
          && !askToSkip(doubtful, options.asksAboutTotals, console)) {
        doubtful.forEach(row -> skipped.remove(row.line()));
      }
    }
    return skipped;
  }

  private static boolean askToSkip(List<ExtraRow> rows, boolean isExport, ConsolePrompter console) {
    ExtraRow first = rows.get(0);
    Role role = first.role();
    String problem = "The row in " + first.description() + " may be " + role.meaning;
    if (rows.size() > 1) {
      problem +=
          ", and so may "
              + rows.stream()
                  .skip(1)
                  .limit(MAX_NAMED_ROWS)
                  .map(ExtraRow::description)
                  .collect(Collectors.joining(", "))
              + (rows.size() > MAX_NAMED_ROWS + 1
                  ? " and " + (rows.size() - MAX_NAMED_ROWS - 1) + " more"
                  : "");
    }
    boolean isOdd = role == Role.ODD_FIRST_ROW;
    Choice<Boolean> skip =
        new Choice<>(
            rows.size() > 1 ? "leave them out" : "leave it out", "--extra-rows skip", true);
    Choice<Boolean> keep =
        new Choice<>(
            rows.size() > 1 ? "they are data" : "it is data",
            isOdd ? "--keep-line " + first.line() : "--extra-rows keep",
            false);
    return console.ask(
        role == Role.UNITS
            ? problem + "; --header-rows joins several rows into the names"
            : problem,
        isOdd || isExport ? List.of(keep, skip) : List.of(skip, keep));
  }
}
