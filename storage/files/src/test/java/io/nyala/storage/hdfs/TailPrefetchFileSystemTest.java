package io.nyala.storage.hdfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.memory.MemoryContext;
import io.nyala.storage.hdfs.testing.TestMemory;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.Random;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TailPrefetchFileSystemTest {
  @TempDir java.nio.file.Path directory;

  @ParameterizedTest
  @ValueSource(
      ints = {
        1,
        TailPrefetchFileSystem.TAIL_BYTES,
        TailPrefetchFileSystem.SMALL_FILE_MAX_BYTES,
        TailPrefetchFileSystem.SMALL_FILE_MAX_BYTES + 1,
        3 * TailPrefetchFileSystem.SMALL_FILE_MAX_BYTES
      })
  void readsWhatTheFileHolds(int length) throws IOException {
    reads(length, true);
    reads(length, false);
  }

  private void reads(int length, boolean enough) throws IOException {
    Random random = new Random(length);
    byte[] content = new byte[length];
    random.nextBytes(content);
    Path path = new Path(Files.write(directory.resolve("f"), content).toUri());
    FileSystem local = FileSystem.getLocal(new Configuration()).getRawFileSystem();
    MemoryContext memory = new TestMemory(enough ? Long.MAX_VALUE : 0);
    TailPrefetchFileSystem files = new TailPrefetchFileSystem(local, path, length, memory);
    try (FSDataInputStream in = files.open(path)) {
      assertThat(memory.reservedBytes()).isZero();
      in.readFully(length - 1, new byte[1]);
      assertThat(memory.reservedBytes())
          .isEqualTo(
              !enough
                  ? 0
                  : length <= TailPrefetchFileSystem.SMALL_FILE_MAX_BYTES
                      ? length
                      : TailPrefetchFileSystem.TAIL_BYTES);
      for (int i = 0; i < 100; i++) {
        int from = random.nextInt(length);
        byte[] bytes = new byte[random.nextInt(length - from) + 1];
        in.readFully(from, bytes);
        assertThat(bytes).isEqualTo(Arrays.copyOfRange(content, from, from + bytes.length));
      }
      in.seek(length / 2);
      assertThat(in.readAllBytes()).isEqualTo(Arrays.copyOfRange(content, length / 2, length));
      assertThat(in.read(length, new byte[1], 0, 1)).isEqualTo(-1);
      assertThatThrownBy(() -> in.readFully(length - 1, new byte[2]))
          .isInstanceOf(EOFException.class);
    }
    assertThat(memory.reservedBytes()).isZero();
  }
}
