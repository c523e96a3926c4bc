package io.nyala.it.layout;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** No two packages depend on each other, directly or by way of others. */
class PackageCirclesTest {
  private static final Path TOP = Path.of("..", "..");

  /** Modules lie at most so many folders below the top. */
  private static final int DEPTH = 2;

  /**
   * Hive's grammar comes with the runtime of ANTLR, which has circles of its own. The benchmarks
   * may be compiled while this test runs.
   */
  private static final Set<Path> EXCLUDED =
      Set.of(TOP.resolve("planner").resolve("grammar"), TOP.resolve("benchmarks"));

  @Test
  void packagesDependOnEachOtherInOneDirection() throws IOException {
    List<Path> modules;
    try (Stream<Path> folders =
        Files.find(TOP, DEPTH, (path, attributes) -> attributes.isDirectory())) {
      modules =
          folders
              .filter(
                  folder -> !EXCLUDED.contains(folder) && Files.isDirectory(folder.resolve("src")))
              .map(folder -> folder.resolve("target").resolve("classes"))
              .filter(Files::isDirectory)
              .toList();
    }
    JavaClasses classes = new ClassFileImporter().importPaths(modules);
    assertThat(classes.size()).isGreaterThan(1_000);
    slices().matching("io.nyala.(**)").should().beFreeOfCycles().check(classes);
  }
}
