package io.nyala.server.launcher;

/** Formats list items for generated Markdown pages, with lines of at most 120 characters. */
public final class MarkdownList {
  private static final int MAX_LINE_LENGTH = 120;

  private MarkdownList() {}

  /** Returns a top-level list item that ends with a newline. */
  public static String formatItem(String text) {
    return wrap("- ", text);
  }

  /** Returns an indented item, which Markdown nests below the preceding top-level item. */
  public static String formatNestedItem(String text) {
    return wrap("  - ", text);
  }

  /**
   * Wraps the text into lines. The first line begins with the list marker, and the other lines are
   * indented.
   */
  private static String wrap(String marker, String text) {
    StringBuilder lines = new StringBuilder();
    String linePrefix = marker;
    String rest = text.replace('\n', ' ');
    while (linePrefix.length() + rest.length() > MAX_LINE_LENGTH) {
      int end = rest.lastIndexOf(' ', MAX_LINE_LENGTH - linePrefix.length());
      // Do not break the line before a word that Markdown would read as the start of a list item,
      // quotation or heading.
      while (end > 0 && rest.substring(end + 1).matches("([-+*#] |>|\\d+[.)] ).*")) {
        end = rest.lastIndexOf(' ', end - 1);
      }
      if (end <= 0) {
        break;
      }
      lines.append(linePrefix).append(rest, 0, end).append('\n');
      rest = rest.substring(end + 1);
      linePrefix = " ".repeat(marker.length());
    }
    return lines.append(linePrefix).append(rest).append('\n').toString();
  }
}
