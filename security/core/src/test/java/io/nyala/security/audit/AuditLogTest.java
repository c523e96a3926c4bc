package io.nyala.security.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.config.SiteConfiguration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An installation's log4j2.xml takes the audit elsewhere. */
@Tag("ci")
class AuditLogTest {
  @TempDir private Path directory;

  /** Records a decision as a coordinator with {@code nyala.audit.log} does. */
  public static final class Recorder {
    private Recorder() {}

    public static void main(String[] arguments) {
      Map<String, String> site = Map.of("nyala.work.dir", arguments[0], "nyala.audit.log", "true");
      try (FileAuditLog audit = FileAuditLog.open(new SiteConfiguration(site))) {
        audit.record(FileAuditLogTest.entry(7));
        audit.record(FileAuditLogTest.entry(8));
      }
    }
  }

  @Test
  void theLinesGoToTheLoggerToo() throws Exception {
    Path sent = directory.resolve("sent.jsonl");
    Path configuration =
        Files.writeString(
            directory.resolve("log4j2.xml"),
            """
            <Configuration status="WARN">
              <Appenders>
                <File name="elsewhere" fileName="%s"><PatternLayout pattern="%%m%%n"/></File>
              </Appenders>
              <Loggers>
                <Logger name="nyala.audit" level="info"><AppenderRef ref="elsewhere"/></Logger>
                <Root level="error"/>
              </Loggers>
            </Configuration>
            """
                .formatted(sent));
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-XX:TieredStopAtLevel=1",
                "-Dlog4j2.configurationFile=" + configuration.toUri(),
                "-cp",
                System.getProperty("java.class.path"),
                Recorder.class.getName(),
                directory.toString())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("out").toFile())
            .start();
    assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
    assertThat(process.exitValue()).as(Files.readString(directory.resolve("out"))).isZero();
    try (Stream<Path> files = Files.list(directory.resolve("audit"))) {
      List<String> written = Files.readAllLines(files.findFirst().orElseThrow());
      assertThat(written).hasSize(2);
      assertThat(Files.readAllLines(sent)).isEqualTo(written);
    }
  }
}
