package io.nyala.storage.hdfs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.file.Files;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HdfsOutputTest {
  private static final byte[] CONTENT = "decided".getBytes(UTF_8);

  @TempDir java.nio.file.Path directory;

  /** Local files, of which the first ones fail on closing as they do when DataNodes are silent. */
  private static final class FailingFiles extends RawLocalFileSystem {
    private final int failingCount;
    private int createdCount;

    FailingFiles(int failingCount) throws IOException {
      this.failingCount = failingCount;
      initialize(URI.create("file:///"), new Configuration(false));
    }

    @Override
    public FSDataOutputStream create(Path path, boolean overwrite) throws IOException {
      FSDataOutputStream file = super.create(path, overwrite);
      if (++createdCount > failingCount) {
        return file;
      }
      return new FSDataOutputStream(
          new FilterOutputStream(file) {
            @Override
            public void close() throws IOException {
              write('?');
              super.close();
              throw new InterruptedIOException("No ack received, took 25000ms");
            }
          },
          null);
    }
  }

  private java.nio.file.Path file() {
    return directory.resolve("record");
  }

  private void writeTo(FailingFiles files) throws IOException {
    HdfsOutput.writeSmallFile(files, new Path(file().toUri()), CONTENT, HdfsOutput.Option.SYNC);
  }

  @Test
  void aSmallFileIsWrittenAgainAfterItsStreamHasFailed() throws IOException {
    try (FailingFiles files = new FailingFiles(1)) {
      writeTo(files);
    }
    assertThat(file()).hasBinaryContent(CONTENT);
  }

  @Test
  void theSecondFailureIsReported() throws IOException {
    try (FailingFiles files = new FailingFiles(2)) {
      assertThatThrownBy(() -> writeTo(files)).hasMessageContaining("No ack received");
      assertThat(files.createdCount).isEqualTo(2);
    }
  }

  @Test
  void theFileOfAnotherWriterIsNotReplaced() throws IOException {
    Files.writeString(file(), "other");
    try (FailingFiles files = new FailingFiles(0)) {
      assertThatThrownBy(() -> writeTo(files)).isInstanceOf(FileAlreadyExistsException.class);
    }
    assertThat(file()).hasContent("other");
  }
}
