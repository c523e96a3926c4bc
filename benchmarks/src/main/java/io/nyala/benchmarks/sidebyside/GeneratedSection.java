package io.nyala.benchmarks.sidebyside;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Updates the generated section of a Markdown file and keeps the text around it. */
public final class GeneratedSection {
  private static final Pattern SECTION_START = Pattern.compile("(?m)^(## |<!-- .*: begin -->)");

  private GeneratedSection() {}

  /** Appends a scale factor other than 1 to a name, so that each scale has its own section. */
  public static String nameAtScale(String name, double scale) {
    return scale == 1
        ? name
        : name + " at scale " + BigDecimal.valueOf(scale).stripTrailingZeros().toPlainString();
  }

  /**
   * Writes a section as {@link #write} does, but inserts a new section before all other sections.
   */
  public static void writeFirst(Path file, String name, String text) throws IOException {
    String content = Files.exists(file) ? Files.readString(file) : "";
    Matcher first = SECTION_START.matcher(content);
    if (!content.contains(marker(name, "begin")) && first.find()) {
      String emptySection = marker(name, "begin") + marker(name, "end") + "\n\n";
      Files.writeString(file, new StringBuilder(content).insert(first.start(), emptySection));
    }
    write(file, name, text);
  }

  private static String marker(String name, String side) {
    return "<!-- " + name + ": " + side + " -->";
  }

  /** Formats a Markdown list item, wrapped at 120 characters. */
  public static String listItem(String text) {
    return "- " + text.replaceAll("\\G(?=.{119})(.{1,118}) ", "$1\n  ") + "\n";
  }

  /**
   * Replaces the text between the begin and end markers of the named section. If the markers are
   * missing, appends the section to the file.
   */
  public static void write(Path file, String name, String text) throws IOException {
    String begin = marker(name, "begin");
    String end = marker(name, "end");
    String sectionWithMarkers = begin + "\n" + text + end;
    if (Files.notExists(file)) {
      Files.writeString(file, "# Results\n\n" + sectionWithMarkers + "\n");
      return;
    }
    String oldContent = Files.readString(file);
    int from = oldContent.indexOf(begin);
    int to = oldContent.indexOf(end);
    Files.writeString(
        file,
        from < 0 || to < from
            ? oldContent + "\n" + sectionWithMarkers + "\n"
            : oldContent.substring(0, from)
                + sectionWithMarkers
                + oldContent.substring(to + end.length()));
  }
}
