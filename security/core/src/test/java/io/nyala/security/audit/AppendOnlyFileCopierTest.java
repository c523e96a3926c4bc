package io.nyala.security.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AppendOnlyFileCopierTest {
  @TempDir Path directory;
  private Path file;
  private Path copy;

  @BeforeEach
  void prepare() throws IOException {
    Files.createDirectory(directory.resolve("source"));
    file = directory.resolve("source/a.jsonl");
    copy = directory.resolve("target/day/a.jsonl");
  }

  private AppendOnlyFileCopier copies() {
    Configuration hadoop = new Configuration();
    hadoop.set("fs.file.impl", "org.apache.hadoop.fs.RawLocalFileSystem"); // which can append
    hadoop.setBoolean("fs.file.impl.disable.cache", true);
    return new AppendOnlyFileCopier(
        hadoop,
        directory.resolve("source"),
        new org.apache.hadoop.fs.Path(directory.resolve("target").toUri()),
        name -> name.endsWith(".jsonl") ? Optional.of("day/" + name) : Optional.empty());
  }

  private void append(String text) throws IOException {
    Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  @Test
  void onlyWholeLinesAreCopiedAndEachOnce() throws IOException {
    AppendOnlyFileCopier copies = copies();
    append("half");
    copies.copyNewLines();
    assertThat(copy).doesNotExist();
    append(" a line\nand");
    copies.copyNewLines();
    assertThat(copy).hasContent("half a line\n");
    append(" another\n");
    assertThat(copies.isFullyCopied(file)).isFalse();
    copies.copyNewLines();
    copies.copyNewLines();
    assertThat(copy).hasContent("half a line\nand another\n");
    assertThat(copies.isFullyCopied(file)).isTrue();
  }

  /** Whatever a process that died has got across, the next one goes on right behind it. */
  @Test
  void anotherProcessGoesOnWhereTheLastOneEnded() throws IOException {
    append("first\nsecond\n");
    Files.createDirectories(copy.getParent());
    Files.writeString(copy, "first\nsec");
    AppendOnlyFileCopier copies = copies();
    assertThat(copies.isFullyCopied(file)).isFalse();
    copies.copyNewLines();
    assertThat(copy).hasContent("first\nsecond\n");
  }

  @Test
  void anEmptyFileAndAPartialLastLineCountAsCopied() throws IOException {
    AppendOnlyFileCopier copies = copies();
    append("");
    copies.copyNewLines();
    assertThat(copies.isFullyCopied(file)).isTrue();
    append("whole\nhal");
    assertThat(copies.isFullyCopied(file)).isFalse();
    copies.copyNewLines();
    assertThat(copy).hasContent("whole\n");
    assertThat(copies.isFullyCopied(file)).isTrue();
  }

  @Test
  void linesMayBeLongerThanTheBuffer() throws IOException {
    String line = "x".repeat(3 << 20) + "\n";
    append("short\n" + line + line + "end\n");
    copies().copyNewLines();
    assertThat(copy).hasContent("short\n" + line + line + "end\n");
  }

  @Test
  void whatFailedIsTriedAgain() throws IOException {
    append("a\n");
    Files.createDirectories(directory.resolve("target"));
    Files.writeString(directory.resolve("target/day"), "in the way");
    AppendOnlyFileCopier copies = copies();
    assertThatThrownBy(copies::copyNewLines).isInstanceOf(IOException.class);
    assertThat(copies.isFullyCopied(file)).isFalse();
    Files.delete(directory.resolve("target/day"));
    copies.copyNewLines();
    assertThat(copy).hasContent("a\n");
  }
}
