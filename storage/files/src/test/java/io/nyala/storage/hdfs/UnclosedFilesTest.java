package io.nyala.storage.hdfs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.LeaseRecoverable;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.hdfs.CannotObtainBlockLengthException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The system tests meet the same fault in a real HDFS, which they restart after many kills. */
class UnclosedFilesTest {
  /** Refuses unclosed files as HDFS does after a restart of its DataNodes. */
  private static final class RestartedFileSystem extends RawLocalFileSystem
      implements LeaseRecoverable {
    final Set<String> unclosedNames = new HashSet<>();
    final List<String> recoveredNames = new ArrayList<>();

    @Override
    public FSDataInputStream open(Path file, int bufferSize) throws IOException {
      if (unclosedNames.contains(file.getName())) {
        throw new CannotObtainBlockLengthException();
      }
      return super.open(file, bufferSize);
    }

    @Override
    public boolean recoverLease(Path file) throws IOException {
      if (!exists(file)) {
        throw new FileNotFoundException(file.toString());
      }
      recoveredNames.add(file.getName());
      return false;
    }

    /** A recovery ends only after the caller has asked for its state once. */
    @Override
    public boolean isFileClosed(Path file) {
      return recoveredNames.contains(file.getName()) && !unclosedNames.remove(file.getName());
    }
  }

  @TempDir java.nio.file.Path directory;
  private final RestartedFileSystem fileSystem = new RestartedFileSystem();

  @BeforeEach
  void createFiles() throws IOException {
    fileSystem.initialize(URI.create("file:///"), new Configuration(false));
    Files.writeString(directory.resolve("first"), "1");
    Files.writeString(directory.resolve("second"), "2");
  }

  private Path path(String name) {
    return new Path(directory.resolve(name).toUri());
  }

  @Test
  void aReadableFileKeepsItsLease() throws IOException {
    try (InputStream in = UnclosedFiles.open(fileSystem, path("first"))) {
      assertThat(in).hasContent("1");
    }
    assertThat(fileSystem.recoveredNames).isEmpty();
  }

  @Test
  void allFilesOfADeadWriterAreClosedBeforeOneIsRead() throws IOException {
    fileSystem.unclosedNames.addAll(List.of("first", "second"));
    List<Path> filesOfWriter = List.of(path("missing"), path("first"), path("second"));

    try (InputStream in = UnclosedFiles.open(fileSystem, path("first"), filesOfWriter)) {
      assertThat(in).hasContent("1");
    }
    assertThat(fileSystem.unclosedNames).isEmpty();
  }
}
