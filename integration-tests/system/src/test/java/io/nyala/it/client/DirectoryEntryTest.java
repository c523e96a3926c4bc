package io.nyala.it.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.it.Superuser;
import io.nyala.it.TestSandbox;
import io.nyala.storage.hdfs.DirectoryEntry;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Checks on a real HDFS that {@link DirectoryEntry#list} finds the same files as {@code
 * listStatus}.
 */
@ExtendWith(TestSandbox.class)
@Tag("ci")
class DirectoryEntryTest {
  /** The default of {@code dfs.ls.limit} in Hadoop's hdfs-default.xml. */
  private static final int ENTRIES_PER_PAGE = 1000;

  private static final Path DIRECTORY = new Path("/data/listed 100%25");

  @Test
  void listsMissingEmptyAndPagedDirectories() throws Exception {
    assertThat(new Superuser().does(DirectoryEntryTest::fillAndCompare))
        .hasSize(ENTRIES_PER_PAGE + 1);
  }

  private static List<DirectoryEntry> fillAndCompare(FileSystem files) throws IOException {
    assertThat(files).isExactlyInstanceOf(DistributedFileSystem.class);
    assertThatThrownBy(() -> DirectoryEntry.list(files, DIRECTORY))
        .isInstanceOf(FileNotFoundException.class);
    files.mkdirs(DIRECTORY);
    try {
      assertThat(DirectoryEntry.list(files, DIRECTORY)).isEmpty();
      for (int i = 0; i < ENTRIES_PER_PAGE; i++) {
        files.mkdirs(new Path(DIRECTORY, "entry-" + i));
      }
      try (OutputStream out = files.create(new Path(DIRECTORY, "zürich %5F@1"))) {
        out.write(new byte[7]);
      }
      List<DirectoryEntry> expected =
          Arrays.stream(files.listStatus(DIRECTORY))
              .map(
                  file ->
                      new DirectoryEntry(
                          file.getPath().getName(), file.getLen(), file.getModificationTime()))
              .toList();
      List<DirectoryEntry> entries = DirectoryEntry.list(files, files.makeQualified(DIRECTORY));
      assertThat(entries).isEqualTo(expected);
      return entries;
    } finally {
      files.delete(DIRECTORY, true);
    }
  }
}
