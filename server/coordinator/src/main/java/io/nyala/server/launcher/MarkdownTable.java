package io.nyala.server.launcher;

import java.util.Arrays;
import java.util.stream.Collectors;

/** Formats the tables of generated Markdown pages. */
public final class MarkdownTable {
  private MarkdownTable() {}

  /** Returns the two lines that begin a table. */
  public static String formatHeader(String... columns) {
    return formatRow(columns) + "|---".repeat(columns.length) + "|\n";
  }

  /** Returns one line. A vertical bar in a cell is escaped. */
  public static String formatRow(String... cells) {
    return Arrays.stream(cells)
        .map(cell -> cell.replace('\n', ' ').replace("|", "\\|"))
        .collect(Collectors.joining(" | ", "| ", " |\n"));
  }
}
