package io.nyala.server.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Links in the documentation lead somewhere, its classes exist, and its lines are short. */
final class DocumentationTest {
  private static final Path TOP = Path.of("..", "..").toAbsolutePath().normalize();

  /** The target of a link. A Kerberos rule such as {@code RULE:[1:$1@$0](…)} is not a link. */
  private static final Pattern LINK = Pattern.compile("(?<!\\$0)]\\(([^)\\s]+)\\)");

  private static final Pattern CLASS = Pattern.compile("`([A-Z][a-z0-9]+(?:[A-Z][A-Za-z0-9]*)+)`");

  private static final int MAX_LINE_LENGTH = 120;

  /** A link cannot be wrapped, so a line that holds nothing else may be longer. */
  private static final Pattern LONE_LINK =
      Pattern.compile("[ -]*(!?\\[[^]]*]\\(\\S+\\)|<?https?://\\S+)[.,;:]?");

  /** Nested types of ours, and classes of Calcite and Hadoop. */
  private static final Set<String> OTHER_CLASSES =
      Set.of(
          "ArrayType",
          "MapType",
          "StructType",
          "UnionType",
          "MaterializedViewRule",
          "RelNode",
          "SubstitutionVisitor",
          "TableScan",
          "UserGroupInformation");

  @Test
  void linksLeadSomewhere() throws IOException {
    List<String> dead = new ArrayList<>();
    for (Path page : pages()) {
      Matcher links = LINK.matcher(Files.readString(page));
      while (links.find()) {
        String link = links.group(1);
        if (!link.matches("[a-z]+:.*") && !leadsSomewhere(page, link)) {
          dead.add(TOP.relativize(page) + ": " + link);
        }
      }
    }
    assertThat(dead).isEmpty();
  }

  private static boolean leadsSomewhere(Path page, String link) throws IOException {
    String[] parts = link.split("#", 2);
    Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
    return Files.exists(target)
        && (parts.length == 1
            || !Files.isRegularFile(target)
            || anchors(target).contains(parts[1]));
  }

  /** Anchors as GitHub makes them of headings. */
  private static Set<String> anchors(Path page) throws IOException {
    Set<String> anchors = new HashSet<>();
    for (String line : Files.readAllLines(page)) {
      if (line.startsWith("#")) {
        String words = line.replaceFirst("#+ *", "").toLowerCase(Locale.ROOT);
        anchors.add(words.replaceAll("[^\\p{L}\\p{N}_ -]", "").replace(' ', '-'));
      }
    }
    return anchors;
  }

  @Test
  void namedClassesExist() throws IOException {
    Set<String> classes = new HashSet<>(OTHER_CLASSES);
    for (Path file : files(".java")) {
      classes.add(file.getFileName().toString().replace(".java", ""));
    }
    Set<String> missing = new HashSet<>();
    for (Path page : pages()) {
      if (page.startsWith(TOP.resolve("docs/design"))) {
        Matcher names = CLASS.matcher(Files.readString(page));
        while (names.find()) {
          if (!classes.contains(names.group(1))) {
            missing.add(TOP.relativize(page) + ": " + names.group(1));
          }
        }
      }
    }
    assertThat(missing).isEmpty();
  }

  @Test
  void linesOfProseAreShort() throws IOException {
    List<String> tooLong = new ArrayList<>();
    for (Path page : pages()) {
      boolean fenced = false;
      boolean indented = false;
      String previous = "";
      int number = 0;
      for (String line : Files.readAllLines(page)) {
        number++;
        fenced ^= line.strip().startsWith("```");
        indented = line.startsWith("    ") && (indented || previous.isEmpty());
        previous = line;
        if (!fenced
            && !indented
            && !line.strip().startsWith("|")
            && line.codePointCount(0, line.length()) > MAX_LINE_LENGTH
            && !LONE_LINK.matcher(line).matches()) {
          tooLong.add(TOP.relativize(page) + ":" + number);
        }
      }
    }
    assertThat(tooLong).as("wrap these lines").isEmpty();
  }

  private static List<Path> pages() throws IOException {
    return files(".md");
  }

  /** Files of the repository; what builds write is left out. */
  private static List<Path> files(String ending) throws IOException {
    List<Path> files = new ArrayList<>();
    Files.walkFileTree(
        TOP,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            String name = directory.getFileName().toString();
            return name.equals("target") || name.startsWith(".")
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (file.toString().endsWith(ending)) {
              files.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return files;
  }
}
