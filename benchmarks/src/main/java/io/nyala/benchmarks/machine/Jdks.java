package io.nyala.benchmarks.machine;

import io.nyala.spi.config.PropertyFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/** Finds other JDKs that are installed on this machine. */
public final class Jdks {
  private Jdks() {}

  /**
   * Returns the {@code java} command of a JDK of at least this major version. Searches the parent
   * directory of the running JDK and the usual system directories.
   */
  public static Optional<Path> findAtLeast(int minMajorVersion) throws IOException {
    List<Path> parents = new ArrayList<>();
    Path currentHome = Path.of(System.getProperty("java.home")).toRealPath();
    if (currentHome.getParent() != null) {
      parents.add(currentHome.getParent());
    }
    parents.add(Path.of("/usr/lib/jvm"));
    parents.add(Path.of("/Library/Java/JavaVirtualMachines"));
    for (Path parent : parents) {
      if (!Files.isDirectory(parent)) {
        continue;
      }
      try (Stream<Path> homes = Files.list(parent)) {
        for (Path home : (Iterable<Path>) homes::iterator) {
          Path contents = home.resolve("Contents/Home");
          Path jdkHome = Files.isDirectory(contents) ? contents : home;
          Path java = jdkHome.resolve("bin/java");
          if (Files.isExecutable(java) && majorVersion(jdkHome) >= minMajorVersion) {
            return Optional.of(java);
          }
        }
      }
    }
    return Optional.empty();
  }

  /** Reads the major version from the file {@code release} of a JDK; 0 if there is no such file. */
  public static int majorVersion(Path home) throws IOException {
    Properties properties = PropertyFiles.readIfExists(home.resolve("release"));
    String version = properties.getProperty("JAVA_VERSION", "\"0\"").replace("\"", "");
    String first = version.split("[.+-]")[0];
    return first.matches("[0-9]+") ? Integer.parseInt(first) : 0;
  }
}
