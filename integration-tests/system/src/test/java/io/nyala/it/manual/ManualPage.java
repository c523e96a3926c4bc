package io.nyala.it.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A Markdown page, divided into paragraphs and code blocks. Blocks with the label {@code sql} are
 * examples that run. Syntax, and SQL that cannot run in a sandbox, has the label {@code text}.
 *
 * @param name the path below {@code docs}
 */
record ManualPage(String name, List<Part> parts) {
  private static final Path DOCS = Path.of("..", "..", "docs");

  /** The test that generates this page runs its examples. */
  private static final String FUNCTION_REFERENCE = "reference/functions.md";

  private static final String FENCE = "```";
  private static final String INDENT = "    ";

  /** Words that also begin lines of other languages count only in upper case. */
  private static final Pattern START_OF_SQL =
      Pattern.compile(
          "(?m)^ *((?i:select|create|alter|drop|insert|update|delete|merge|load|grant|revoke|show"
              + "|describe|explain|analyze|truncate|optimize|msck)|ADD|EXECUTE|EXPORT|FILL|FROM"
              + "|IMPORT|KILL|LAND|PREPARE|RESET|SET|USE|VALUES|WITH)( [^/]|$)");

  /** A semicolon at the end of a line, which a comment may follow. */
  private static final Pattern END_OF_STATEMENT = Pattern.compile("; *(--.*)?$");

  enum Kind {
    PROSE,
    SQL,
    TEXT,
    OTHER_CODE
  }

  /** A paragraph joined into one line, or the content of a block without its indentation. */
  record Part(Kind kind, int line, String text) {
    /** Returns the statements of a block, without their semicolons. */
    List<Example> examples() {
      List<Example> examples = new ArrayList<>();
      List<String> lines = text.lines().toList();
      List<String> open = new ArrayList<>();
      for (int i = 0; i < lines.size(); i++) {
        String current = lines.get(i);
        if (open.isEmpty() && (current.isBlank() || current.startsWith("--"))) {
          continue;
        }
        open.add(END_OF_STATEMENT.matcher(current).replaceFirst(""));
        if (END_OF_STATEMENT.matcher(current).find() || i == lines.size() - 1) {
          examples.add(new Example(line + i + 1 - open.size(), String.join("\n", open)));
          open.clear();
        }
      }
      return examples;
    }
  }

  /** A statement, and the number of its first line in the page. */
  record Example(int line, String sql) {}

  static List<ManualPage> readAll() throws IOException {
    List<ManualPage> pages = new ArrayList<>();
    try (Stream<Path> files = Files.walk(DOCS)) {
      for (Path file : files.sorted().toList()) {
        String name = DOCS.relativize(file).toString();
        if (name.endsWith(".md") && !name.equals(FUNCTION_REFERENCE)) {
          pages.add(parse(name, Files.readString(file)));
        }
      }
    }
    return pages;
  }

  static ManualPage parse(String name, String markdown) {
    List<String> lines = markdown.lines().toList();
    List<Part> parts = new ArrayList<>();
    int start = 0;
    while (start < lines.size()) {
      String first = lines.get(start);
      int end = start + 1;
      if (isFence(first)) {
        while (end < lines.size() && !isFence(lines.get(end))) {
          end++;
        }
        parts.add(new Part(kindOf(first), start + 2, code(lines.subList(start + 1, end))));
        end++;
      } else if (first.startsWith(INDENT)) {
        while (end < lines.size() && continuesIndentedBlock(lines.get(end))) {
          end++;
        }
        parts.add(new Part(Kind.OTHER_CODE, start + 1, code(lines.subList(start, end))));
      } else if (!first.isBlank()) {
        while (end < lines.size() && !lines.get(end).isBlank() && !isFence(lines.get(end))) {
          end++;
        }
        String paragraph = String.join(" ", lines.subList(start, end));
        parts.add(new Part(Kind.PROSE, start + 1, paragraph.replaceAll(" +", " ")));
      }
      start = end;
    }
    return new ManualPage(name, parts);
  }

  private static boolean isFence(String line) {
    return line.strip().startsWith(FENCE);
  }

  private static boolean continuesIndentedBlock(String line) {
    return line.isBlank() || (line.startsWith(INDENT) && !isFence(line));
  }

  private static Kind kindOf(String fence) {
    return switch (fence.strip().substring(FENCE.length())) {
      case "sql" -> Kind.SQL;
      case "text" -> Kind.TEXT;
      default -> Kind.OTHER_CODE;
    };
  }

  private static String code(List<String> lines) {
    return String.join("\n", lines).stripTrailing().stripIndent();
  }

  boolean hasExamples() {
    return parts.stream().anyMatch(part -> part.kind() == Kind.SQL);
  }

  /** Returns the places of blocks that hold SQL, but have neither of the two labels. */
  List<String> findUnlabelledSql() {
    return parts.stream()
        .filter(part -> part.kind() == Kind.OTHER_CODE && START_OF_SQL.matcher(part.text()).find())
        .map(part -> place(part.line()))
        .toList();
  }

  String place(int line) {
    return "docs/" + name + ":" + line;
  }
}
