package io.nyala.benchmarks.sidebyside;

import io.nyala.benchmarks.machine.Maven;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs Spark in a single process ({@code local[threads]}) over the ORC files that Nyala wrote.
 * Spark's jars are downloaded with Maven and kept in the work directory. {@code SparkProcess.java}
 * is compiled against these jars when Spark is started.
 */
final class SparkPeer extends ProcessPeer {
  /**
   * The JDK packages that must be opened to Spark with {@code --add-opens}. Spark's own launcher
   * opens the same packages.
   */
  private static final List<String> OPENED_PACKAGES =
      List.of(
          "java.base/java.lang",
          "java.base/java.lang.invoke",
          "java.base/java.lang.reflect",
          "java.base/java.io",
          "java.base/java.net",
          "java.base/java.nio",
          "java.base/java.util",
          "java.base/java.util.concurrent",
          "java.base/java.util.concurrent.atomic",
          "java.base/jdk.internal.ref",
          "java.base/sun.nio.ch",
          "java.base/sun.nio.cs",
          "java.base/sun.security.action",
          "java.base/sun.util.calendar");

  private final BenchmarkSettings settings;

  SparkPeer(BenchmarkSettings settings) {
    this.settings = settings;
  }

  @Override
  public String name() {
    return "Spark";
  }

  @Override
  public String description() {
    return "%s, local[%d], %s of heap, %d shuffle partitions, no statistics"
        .formatted(
            settings.version("spark"),
            settings.threads(),
            BenchmarkSettings.HEAP,
            2 * settings.threads());
  }

  @Override
  public void prepare() throws Exception {
    downloadJarsIfMissing();
  }

  @Override
  public void start() throws Exception {
    Path orcDirectory = OrcExport.directory(settings);
    Path jarDirectory = downloadJarsIfMissing();
    List<String> command = new ArrayList<>();
    command.add(BenchmarkSettings.javaCommand().toString());
    command.add("-Xmx" + BenchmarkSettings.HEAP);
    for (String opened : OPENED_PACKAGES) {
      command.add("--add-opens=" + opened + "=ALL-UNNAMED");
    }
    command.add("-Djava.net.preferIPv4Stack=true");
    command.add("-cp");
    command.add(
        jarDirectory
            + File.separator
            + "*"
            + File.pathSeparator
            + BenchmarkSettings.benchmarkClassPath());
    command.add(
        settings.sourceRoot().resolve("benchmarks/peers/spark/SparkProcess.java").toString());
    command.add(orcDirectory.toString());
    command.add(Integer.toString(settings.threads()));
    command.add(Files.createDirectories(settings.directory().resolve("spark-work")).toString());
    process = new PeerProcess(command, settings, settings.logFile(name()));
  }

  /** Returns the directory with Spark's jars. Downloads them on first use. */
  private Path downloadJarsIfMissing()
      throws IOException, InterruptedException, UnavailablePeerException {
    Path jarDirectory = settings.directory().resolve("spark-" + settings.version("spark"));
    if (Files.isDirectory(jarDirectory)) {
      return jarDirectory;
    }
    Path temporaryDirectory =
        jarDirectory.resolveSibling(jarDirectory.getFileName() + ".unfinished");
    int status =
        Maven.run(
            settings.logFile("spark-maven"),
            "-f",
            settings.sourceRoot().resolve("benchmarks/peers/spark/pom.xml").toString(),
            "-Dspark.version=" + settings.version("spark"),
            "-DincludeScope=runtime",
            "-DoutputDirectory=" + temporaryDirectory,
            Maven.DEPENDENCY_PLUGIN + ":copy-dependencies");
    if (status != 0) {
      throw new UnavailablePeerException(
          "Maven could not download Spark. See the log " + settings.logFile("spark-maven"));
    }
    try (Stream<Path> fetched = Files.list(temporaryDirectory)) {
      if (fetched.findAny().isEmpty()) {
        throw new UnavailablePeerException(
            "Maven did not download any Spark jars into " + temporaryDirectory);
      }
    }
    return Files.move(temporaryDirectory, jarDirectory, StandardCopyOption.ATOMIC_MOVE);
  }
}
