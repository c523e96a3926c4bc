package io.nyala.security.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a process that is killed takes with it. */
@Tag("ci")
class AuditLossTest {
  private static final int QUEUE = 64;

  /** Between queue and disk. */
  private static final int BATCH = 512;

  @TempDir private Path directory;

  /** Writes records for ever and says how many were taken. */
  public static final class Writer {
    private Writer() {}

    public static void main(String[] arguments) {
      try (FileAuditLog audit =
          new FileAuditLog(
              Path.of(arguments[0]), 1 << 20, 99, QUEUE, FileAuditLog.WhenQueueFull.BLOCK)) {
        for (int taken = 1; ; taken++) {
          audit.record(FileAuditLogTest.entry(taken));
          System.out.println(taken);
        }
      }
    }
  }

  @Test
  void killingTheProcessLosesWhatWaitedForTheDisk() throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Writer.class.getName(),
                directory.toString())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    int taken = 0;
    try (BufferedReader out =
        new BufferedReader(
            new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
      for (String line = out.readLine(); line != null; line = out.readLine()) {
        taken = line.matches("\\d+") ? Math.max(taken, Integer.parseInt(line)) : taken;
        if (taken == 5_000) {
          process.toHandle().destroyForcibly(); // what it has printed meanwhile still comes
        }
      }
    }
    assertThat(process.waitFor()).as("killed").isEqualTo(137);
    int written = 0;
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        String text = Files.readString(file);
        List<String> lines = text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
        written += lines.size();
      }
    }
    assertThat(taken).isGreaterThanOrEqualTo(5_000);
    assertThat(written).isGreaterThanOrEqualTo(taken - QUEUE - BATCH);
  }
}
