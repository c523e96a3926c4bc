package io.nyala.it.layout;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Class names are unique, packages and modules are small, and Hive's phrases come from one factory.
 */
class SourceLayoutTest {
  private static final Path TOP = Path.of("..", "..").toAbsolutePath().normalize();
  private static final int MAX_CLASSES = 30;
  private static final int MAX_MODULE_LINES = 50_000;
  private static final String PACKAGE_INFO = "package-info.java";

  /** The description of a larger package has these words, followed by the reason. */
  private static final String REASON = "more than " + MAX_CLASSES + " classes because";

  private static final Pattern HIVE_PHRASE =
      Pattern.compile(
          "SemanticException|HiveAccessControlException|ParseException |Execution Error, return"
              + "|Table not found|Database does not exist: |Permission denied: user"
              + "|Error while (compiling|processing)|Exception\\(message:");

  private static List<Path> classes = List.of();

  @BeforeAll
  static void findClasses() throws IOException {
    List<Path> found = new ArrayList<>();
    Files.walkFileTree(
        TOP,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            String name = String.valueOf(directory.getFileName());
            boolean skipped = name.equals("target") || name.startsWith(".");
            return skipped && !directory.equals(TOP)
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (TOP.relativize(file).toString().matches(".*/src/\\w+/java/.*\\.java")
                && !file.endsWith(PACKAGE_INFO)) {
              found.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    assertThat(found).hasSizeGreaterThan(1_000);
    classes = found;
  }

  @Test
  void noClassNameExistsTwice() {
    Map<Path, List<Path>> byName = classes.stream().collect(groupingBy(Path::getFileName));
    assertThat(byName.values().stream().filter(files -> files.size() > 1)).isEmpty();
  }

  @Test
  void largePackagesGiveAReason() throws IOException {
    Map<Path, List<Path>> packages = production().stream().collect(groupingBy(Path::getParent));
    List<Path> unexplained = new ArrayList<>();
    for (Map.Entry<Path, List<Path>> entry : packages.entrySet()) {
      if (entry.getValue().size() > MAX_CLASSES && !givesReason(entry.getKey())) {
        unexplained.add(entry.getKey());
      }
    }
    assertThat(unexplained)
        .as("split these, or write '%s …' in %s", REASON, PACKAGE_INFO)
        .isEmpty();
  }

  @Test
  void modulesStaySmall() throws IOException {
    Map<String, Integer> lines = new TreeMap<>();
    for (Path file : production()) {
      String module = TOP.relativize(file).toString().replaceFirst("/src/main/.*", "");
      lines.merge(module, Files.readAllLines(file).size(), Integer::sum);
    }
    assertThat(lines)
        .allSatisfy((module, count) -> assertThat(count).as(module).isLessThan(MAX_MODULE_LINES));
  }

  private static boolean givesReason(Path folder) throws IOException {
    Path description = folder.resolve(PACKAGE_INFO);
    return Files.exists(description)
        && Files.readString(description).replaceAll("\\s*\n \\* ", " ").contains(REASON);
  }

  @Test
  void onlyHiveErrorsSpellsOutHivesPhrases() throws IOException {
    List<String> spelledOut = new ArrayList<>();
    for (Path file : production()) {
      if (!file.endsWith("HiveErrors.java")) {
        for (String line : Files.readAllLines(file)) {
          String code = line.strip();
          int quote = code.indexOf('"');
          boolean comment = code.startsWith("*") || code.startsWith("/");
          if (quote >= 0 && !comment && HIVE_PHRASE.matcher(code).find(quote)) {
            spelledOut.add(file.getFileName() + ": " + code);
          }
        }
      }
    }
    assertThat(spelledOut).as("create these messages with HiveErrors").isEmpty();
  }

  private static List<Path> production() {
    return classes.stream().filter(file -> file.toString().contains("/src/main/java/")).toList();
  }
}
