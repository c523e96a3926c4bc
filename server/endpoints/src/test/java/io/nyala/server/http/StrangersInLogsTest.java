package io.nyala.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.util.HostPort;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Who has not even logged in must not fill the disk with what he sends, and nobody writes lines of
 * his own.
 */
@Tag("ci")
final class StrangersInLogsTest {
  @TempDir private Path directory;

  /** Reads a header as Jetty does, in a process with the log of an installation. */
  public static final class Reader {
    private Reader() {}

    public static void main(String[] arguments) {
      try {
        throw new AssertionError(new HostPort("what the stranger sends").toString());
      } catch (IllegalArgumentException e) {
        String sent = "him\nwho writes another line";
        Exception failure = new IllegalStateException(sent, new IllegalArgumentException(sent));
        LoggerFactory.getLogger(Reader.class).info("refused: {}", sent, failure);
      }
    }
  }

  @Test
  void aBadHostIsNotWrittenDownAndAMessageHasOneLine() throws Exception {
    Path log = directory.resolve("log");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-XX:TieredStopAtLevel=1",
                "-Dlog4j2.configurationFile=" + Path.of("../../conf/log4j2.xml").toUri(),
                "-cp",
                System.getProperty("java.class.path"),
                Reader.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
    assertThat(log).content().contains("refused").doesNotContain("the stranger sends");
    assertThat(Files.readAllLines(log))
        .noneMatch(line -> line.startsWith("who"))
        .anyMatch(line -> line.startsWith("\tat "))
        .anyMatch(line -> line.startsWith("Caused by: "));
  }
}
