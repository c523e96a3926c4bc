package io.nyala.storage.marks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.TableName;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.testing.PosixFiles;
import io.nyala.storage.marks.MarkVersion.Claim;
import io.nyala.storage.marks.MarkVersion.Writer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MarkLogTest {
  /** A version in format NYM1, which must stay readable. */
  private static final String STORED =
      """
      TllNMbRkSg8AAAAAAAAAAgAAAAEAAAABbQAAAAFhAQABYwABZAABdAABcQADb25lAAAAAAAA
      AAcAAAAAAAAACAAAAAEAAAABbQAAAAFi
      """;

  @TempDir private Path directory;
  private MarkLog log;

  @BeforeEach
  void open() {
    Configuration hadoop = new Configuration(false);
    hadoop.set("fs.defaultFS", "file:///");
    PosixFiles.select(hadoop);
    log = new MarkLog(new HdfsAccess(hadoop), new org.apache.hadoop.fs.Path(directory.toUri()));
  }

  private static MarkVersion version(long number, String value) {
    return new MarkVersion(number, Map.of("m", value), Optional.empty());
  }

  @Test
  void onlyOneWriterAddsANumberEvenAfterItsFileWasDeleted() {
    assertThat(log.tryAppend("t", version(1, "first"))).isTrue();
    assertThat(log.tryAppend("t", version(1, "second"))).isFalse();
    assertThat(log.current("t")).isEqualTo(version(1, "first"));
    assertThat(log.tryAppend("t", version(2, "third"))).isTrue();
    assertThat(log.tryAppend("t", version(1, "paused"))).isFalse();

    assertThat(log.current("t")).isEqualTo(version(2, "third"));
    assertThat(directory.resolve("marks/t").toFile().list((parent, name) -> !name.startsWith(".")))
        .containsExactly("2");
  }

  @Test
  void storedVersionIsReadAndADamagedOneIsRefused() throws IOException {
    Path file = Files.createDirectories(directory.resolve("marks/t")).resolve("2");
    byte[] bytes = Base64.getMimeDecoder().decode(STORED);
    Files.write(file, bytes);
    Writer writer = new Writer(new TableName("d", "t"), "q", "one", 7, 8);
    assertThat(log.current("t"))
        .isEqualTo(version(1, "a").withClaim(new Claim("c", writer, Map.of("m", "b"))));

    bytes[bytes.length - 1]++;
    Files.write(file, bytes);
    assertThatThrownBy(() -> log.current("t")).hasMessageContaining("damaged");
  }
}
