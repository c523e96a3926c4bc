package io.nyala.benchmarks.sidebyside;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.benchmarks.suite.Suite;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EngineRunnerTest {
  @TempDir private Path directory;

  private final List<String> calls = new ArrayList<>();

  @Test
  void alternatesMeasuredRoundsAfterAllEnginesAreWarm() throws Exception {
    EngineRunner runner = measure(new RecordingEngine("duckdb"), new RecordingEngine("other"));

    assertThat(String.join(", ", calls))
        .isEqualTo(
            "start duckdb, run duckdb, start other, run other,"
                + " run duckdb, run other, run duckdb, run other, close duckdb, close other");
    assertThat(runner.results()).extracting(PeerResult::rounds).containsExactly("1+2", "1+2");
    assertThat(runner.hasFailed()).isFalse();
  }

  @Test
  void closesAnEngineThatCannotStartAndMeasuresTheOthers() throws Exception {
    PeerEngine broken =
        new RecordingEngine("broken") {
          @Override
          public void start() throws IOException {
            throw new IOException("The port is in use");
          }
        };

    EngineRunner runner = measure(broken, new RecordingEngine("duckdb"));

    assertThat(calls).contains("close broken").doesNotContain("run broken");
    assertThat(runner.results()).extracting(PeerResult::name).containsExactly("duckdb");
    assertThat(runner.skipReasonByEngine()).isEqualTo(Map.of("broken", "The port is in use"));
    assertThat(runner.hasFailed()).isTrue();
  }

  private EngineRunner measure(PeerEngine... engines) throws Exception {
    BenchmarkSettings settings =
        new BenchmarkSettings(
            directory, directory, Suite.TPCH, 1, 2, "1g", Map.of(), Map.of(), new Properties());
    Files.createDirectories(settings.dataDirectory("answers"));
    BenchmarkQuery query = new BenchmarkQuery("q", "SELECT 1 LIMIT 0", directory.resolve("q.sql"));
    EngineRunner runner =
        new EngineRunner(
            settings, dialect -> List.of(query), new RoundLimit(1, 0), new RoundLimit(2, 0));
    runner.measure(List.of(engines), new StringWriter());
    return runner;
  }

  /** Records its calls, and answers every query with no rows. */
  private class RecordingEngine implements PeerEngine {
    private final String name;

    RecordingEngine(String name) {
      this.name = name;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public String description() {
      return name;
    }

    @Override
    public void start() throws IOException {
      calls.add("start " + name);
    }

    @Override
    public long run(BenchmarkQuery query, @Nullable Path resultFile) throws IOException {
      calls.add("run " + name);
      if (resultFile != null) {
        Files.writeString(resultFile, "");
      }
      return 0;
    }

    @Override
    public List<Long> processIds() {
      return List.of();
    }

    @Override
    public void close() {
      calls.add("close " + name);
    }
  }
}
