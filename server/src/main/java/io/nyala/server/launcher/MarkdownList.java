package io.nyala.server.launcher;

/** Formats the items of lists in generated pages, with lines of at most 120 characters. */
public final class MarkdownList {
  private static final int MAX_LINE_LENGTH = 120;

  private MarkdownList() {}

  /** Returns an item of the outermost list, with its line end. */
  public static String formatItem(String text) {
    return wrap("- ", text);
  }

  /** Returns an item of a list that belongs to the preceding {@link #formatItem}. */
  public static String formatNestedItem(String text) {
    return wrap("  - ", text);
  }

  private static String wrap(String marker, String text) {
    StringBuilder lines = new StringBuilder();
    String start = marker;
    String rest = text.replace('\n', ' ');
    while (start.length() + rest.length() > MAX_LINE_LENGTH) {
      int end = rest.lastIndexOf(' ', MAX_LINE_LENGTH - start.length());
      // Do not break the line before a word that Markdown would read as the start of a list item,
      // quotation or heading.
      while (end > 0 && rest.substring(end + 1).matches("([-+*#] |>|\\d+[.)] ).*")) {
        end = rest.lastIndexOf(' ', end - 1);
      }
      if (end <= 0) {
        break;
      }
      lines.append(start).append(rest, 0, end).append('\n');
      rest = rest.substring(end + 1);
      start = " ".repeat(marker.length());
    }
    return lines.append(start).append(rest).append('\n').toString();
  }
}
