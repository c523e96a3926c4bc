package io.nyala.benchmarks.impala;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the format of Impala's tests and schema templates: cases that consist of named sections.
 */
final class ImpalaTestFile {
  private static final Pattern SECTION = Pattern.compile("(?m)^---- (\\w+).*\\R?");
  private static final Pattern STRING_COMMENT_OR_END =
      Pattern.compile("'(?:[^'\\\\]++|\\\\.)*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"|--[^\\n]*+|;");

  private ImpalaTestFile() {}

  /** Returns the sections of each case by name, without the lines that are comments of the file. */
  static List<Map<String, String>> read(Path file) throws IOException {
    String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    List<Map<String, String>> cases = new ArrayList<>();
    for (String part : text.replaceAll("(?m)^[ \\t]*#.*\\R", "").split("(?m)^====.*$")) {
      Map<String, String> sections = new HashMap<>();
      String[] bodies = SECTION.split(part, -1);
      Matcher name = SECTION.matcher(part);
      for (int i = 1; name.find(); i++) {
        sections.put(name.group(1), bodies[i].strip());
      }
      cases.add(sections);
    }
    return cases;
  }

  /** Splits a section into statements, without the comments before them. */
  static List<String> statements(String section) {
    List<String> statements = new ArrayList<>();
    Matcher token = STRING_COMMENT_OR_END.matcher(section + "\n;");
    int start = 0;
    while (token.find()) {
      if (token.group().equals(";")) {
        String text = section.substring(start, Math.min(token.start(), section.length()));
        statements.add(text.replaceFirst("^(?:\\s++|--[^\\n]*+|/\\*(?s:.*?)\\*/)*+", "").strip());
        start = token.end();
      }
    }
    statements.removeIf(String::isEmpty);
    return statements;
  }
}
