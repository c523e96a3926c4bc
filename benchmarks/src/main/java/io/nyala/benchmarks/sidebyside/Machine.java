package io.nyala.benchmarks.sidebyside;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Stream;

/** Describes the machine and the source version of a benchmark run. */
public final class Machine {
  private Machine() {}

  /** Returns one line with the processors, memory, operating system, JDK and load average. */
  public static String describe() throws IOException {
    return String.format(
        Locale.ROOT,
        "%d × %s, %s of memory, %s %s, JDK %s, load average at the end %s",
        Runtime.getRuntime().availableProcessors(),
        readField("/proc/cpuinfo", "model name"),
        describeMemory(),
        System.getProperty("os.name"),
        System.getProperty("os.version"),
        Runtime.version(),
        Files.readString(Path.of("/proc/loadavg")).split(" ")[0]);
  }

  private static String describeMemory() throws IOException {
    String text = readField("/proc/meminfo", "MemTotal").replaceAll("[^0-9]", "");
    return text.isEmpty() ? "?" : Math.round(Long.parseLong(text) / 1048576.0) + " GiB";
  }

  private static String readField(String file, String name) throws IOException {
    try (Stream<String> lines = Files.lines(Path.of(file))) {
      return lines
          .filter(line -> line.startsWith(name))
          .findFirst()
          .map(line -> line.substring(line.indexOf(':') + 1).strip())
          .orElse("?");
    }
  }

  /**
   * Returns the commit of the source tree, followed by a plus sign if there are uncommitted
   * changes.
   */
  public static String describeCommit(Path sourceRoot) {
    try {
      Process git =
          new ProcessBuilder(
                  "git", "-C", sourceRoot.toString(), "describe", "--always", "--dirty=+")
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      String commit =
          new String(git.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
      return git.waitFor() == 0 ? commit.strip() : "unknown";
    } catch (IOException e) {
      return "unknown";
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "unknown";
    }
  }
}
