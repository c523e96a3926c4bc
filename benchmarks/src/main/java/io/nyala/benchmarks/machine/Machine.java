package io.nyala.benchmarks.machine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Describes the machine and the source version of a benchmark run. */
public final class Machine {
  private Machine() {}

  /** Returns one line with the processors, memory, operating system and JDK. */
  public static String describeHardware() throws IOException {
    return String.format(
        Locale.ROOT,
        "%d × %s, %s of memory, %s %s, JDK %s",
        Runtime.getRuntime().availableProcessors(),
        readField("/proc/cpuinfo", "model name"),
        describeMemory(),
        System.getProperty("os.name"),
        System.getProperty("os.version"),
        Runtime.version());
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
   * Returns the commit of the source tree. If tracked files have uncommitted changes, a plus sign
   * and a hash of the changes follow. Markdown files and the chart do not count, because the
   * benchmarks write them.
   */
  public static String describeCommit(Path sourceRoot) {
    try {
      String commit = runGit(sourceRoot, "describe", "--always");
      String changes =
          runGit(
              sourceRoot,
              "diff",
              "--no-ext-diff",
              "HEAD",
              "--",
              ".",
              ":!*.md",
              ":!benchmarks/results.svg");
      return changes.isEmpty() ? commit : commit + "+" + Integer.toHexString(changes.hashCode());
    } catch (IOException e) {
      return "unknown";
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "unknown";
    }
  }

  private static String runGit(Path sourceRoot, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("git", "-C", sourceRoot.toString()));
    command.addAll(List.of(arguments));
    Process git =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (git.waitFor() != 0) {
      throw new IOException(String.join(" ", command) + " failed");
    }
    return output.strip();
  }
}
