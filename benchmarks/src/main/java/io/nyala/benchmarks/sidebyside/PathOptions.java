package io.nyala.benchmarks.sidebyside;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/** The options {@code --dir} and {@code --output} of the benchmarks that write a report. */
public final class PathOptions {
  @Option(
      names = "--dir",
      defaultValue = "${sys:user.home}/.nyala/benchmarks",
      showDefaultValue = Visibility.NEVER,
      description = "Work directory (default: ${DEFAULT-VALUE}).")
  private Path directory = Path.of("");

  @Option(
      names = "--output",
      paramLabel = "<file>",
      description = "Markdown file for the report (default: benchmarks/RESULTS.md).")
  private @Nullable Path output;

  /**
   * Returns the root directory of Nyala's source tree, which the benchmark's script passes as a
   * system property.
   */
  public Path sourceRoot() {
    return Path.of(System.getProperty("nyala.source", ".")).toAbsolutePath().normalize();
  }

  public Path workDirectory() {
    return directory.toAbsolutePath();
  }

  public Path reportFile() {
    return output == null ? sourceRoot().resolve("benchmarks/RESULTS.md") : output;
  }
}
