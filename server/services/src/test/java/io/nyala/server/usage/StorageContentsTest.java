package io.nyala.server.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.server.usage.StorageContents.Breakdown;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.session.SqlDialect;
import io.nyala.spi.tenant.Tenant;
import io.nyala.storage.hdfs.DirectoryOwner;
import io.nyala.storage.write.FileTotals;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class StorageContentsTest {
  private static final Tenant SALES =
      new Tenant(
          "sales",
          List.of("sales"),
          OptionalLong.empty(),
          OptionalLong.empty(),
          Optional.empty(),
          List.of(),
          List.of("/in"),
          Instant.EPOCH,
          SqlDialect.HIVE);

  private final List<DirectoryOwner> owners = new ArrayList<>();
  private final List<String> measured = new ArrayList<>();
  private long now;
  private long millisPerCall;
  private final StorageContents contents =
      new StorageContents(
          databases -> owners, path -> path, this::measure, () -> Instant.ofEpochMilli(now));

  private FileTotals measure(String directory) {
    measured.add(directory);
    now += millisPerCall;
    return directory.equals("/in/") ? new FileTotals(100, 5) : new FileTotals(10, 1);
  }

  private void add(String table, String directory) {
    owners.add(new DirectoryOwner(DirectoryOwner.Kind.TABLE, directory, "sales", table, List.of()));
  }

  @Test
  void outsidePartitionsCountForTheirTableAndNotForThePath() {
    List.of("/w/t", "/w/t/inside", "/in/outside").forEach(directory -> add("t", directory));
    assertThat(contents.of(SALES))
        .isEqualTo(
            new Breakdown(
                Map.of(new TableName("sales", "t"), new FileTotals(20, 2)),
                Map.of("/in", new FileTotals(90, 4)),
                true));
  }

  @Test
  void aRequestMeasuresALimitedNumberOfDirectoriesAndTheNextContinues() {
    for (int i = 0; i < 7_000; i++) {
      add("t" + i, "/w/t" + i);
    }
    assertThat(contents.of(SALES).isComplete()).isFalse();
    assertThat(measured).hasSize(StorageContents.MAX_DIRECTORIES_PER_REQUEST);
    assertThat(contents.of(SALES).isComplete()).isTrue();
  }

  @Test
  void slowMeasurementsStopEarlyAndAreReused() {
    add("t", "/w/t");
    millisPerCall = 6_000;
    assertThat(contents.of(SALES).isComplete()).isFalse();
    assertThat(contents.of(SALES).isComplete()).isTrue();
    assertThat(contents.of(SALES).isComplete()).isTrue();
    assertThat(measured).containsExactly("/in/", "/w/t/");
    now += 600_000;
    assertThat(contents.of(SALES).isComplete()).isTrue();
    assertThat(measured).containsExactly("/in/", "/w/t/", "/in/");
  }
}
