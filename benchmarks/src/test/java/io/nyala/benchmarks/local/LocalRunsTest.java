package io.nyala.benchmarks.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** All runs work over few rows, so that they do not rot; nothing is measured. */
@Tag("slow")
class LocalRunsTest {
  private static final String SCALE = "--scale=0.002";

  @Test
  void memoryRunFindsTheSameAnswersWithinALimit(@TempDir Path directory) {
    assertThat(
            new CommandLine(new MemoryRun())
                .execute(SCALE, "--limit=32", "--queries=3,18", "--no-heap", "--dir=" + directory))
        .isZero();
  }

  @Test
  void spreadRunComparesOneExecutorWithSeveral(@TempDir Path directory) {
    assertThat(
            new CommandLine(new SpreadRun())
                .execute(SCALE, "--queries=3,20", "--warm-up=0", "--runs=1", "--dir=" + directory))
        .isZero();
  }
}
