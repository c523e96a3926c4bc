package io.nyala.benchmarks.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs Maven to download the query engines that Nyala is compared with. */
public final class Maven {
  /**
   * The coordinates of Maven's dependency plugin, with the same version as in Nyala's parent POM.
   */
  public static final String DEPENDENCY_PLUGIN =
      "org.apache.maven.plugins:maven-dependency-plugin:3.9.0";

  private Maven() {}

  /** Runs Maven and returns its exit status. Its output goes to a log file. */
  public static int run(Path log, String... arguments) throws IOException, InterruptedException {
    Files.createDirectories(log.getParent());
    List<String> command = new ArrayList<>(List.of("mvn", "-B"));
    command.addAll(List.of(arguments));
    try {
      return new ProcessBuilder(command)
          .redirectErrorStream(true)
          .redirectOutput(log.toFile())
          .start()
          .waitFor();
    } catch (IOException e) {
      Files.writeString(log, "Maven cannot be started: " + e.getMessage());
      return 1;
    }
  }
}
