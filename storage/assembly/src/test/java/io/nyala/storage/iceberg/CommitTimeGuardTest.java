package io.nyala.storage.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchRuntimeException;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.iceberg.CommitTimeGuard.ClockAheadException;
import io.nyala.storage.iceberg.table.IcebergFormat;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.TableOperations;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommitTimeGuardTest {
  private static final long JUMP_MILLIS = 400_000;

  private long trueMillis = 1_000_000;
  private long offsetMillis;
  private final CommitTimeGuard guard =
      new CommitTimeGuard(() -> Instant.ofEpochMilli(systemMillis()), () -> trueMillis * 1_000_000);

  @Test
  void shortJumpsAreRefusedEvenIfTheNameNodeSharesTheClock() {
    for (int jump = 0; jump < 2; jump++) {
      offsetMillis = JUMP_MILLIS;
      assertThat(isAccepted(systemMillis())).isFalse();
      trueMillis += 40_000;
      assertThat(isAccepted(systemMillis())).isFalse();
      offsetMillis = 0;
      assertThat(isAccepted(systemMillis())).isTrue();
    }
  }

  @Test
  void aLastingJumpIsAcceptedOnlyIfTheFileSystemConfirmsIt() {
    offsetMillis = JUMP_MILLIS;
    guard.observeClock();
    trueMillis += CommitTimeGuard.MINIMUM_JUMP_DURATION.toMillis();

    assertThat(isAccepted(trueMillis)).isFalse();
    assertThat(isAccepted(systemMillis())).isTrue();
    assertThat(isAccepted(0)).as("the file system is not asked again").isTrue();
  }

  @Test
  void metadataFromTheFutureIsNotCommitted(@TempDir Path directory) throws Exception {
    try (CatalogLab lab = new CatalogLab(directory)) {
      TableOperations table = ((HasTableOperations) lab.create(Map.of())).operations();
      TableMetadata future = inTheFuture(table.current());

      assertThat(clientError(() -> table.commit(table.current(), future)))
          .hasMessageContaining("clock has jumped ahead");
      assertThat(clientError(() -> future.replaceProperties(Map.of("a", "b"))))
          .hasMessageContaining("last commit is more than a minute ahead");
      assertThat(((WritableFiles) table.io()).readFileSystemTime(future))
          .isBetween(
              System.currentTimeMillis() - JUMP_MILLIS, System.currentTimeMillis() + JUMP_MILLIS);
      assertThat(lab.files(".json")).hasSize(1);
      assertThat(lab.files("")).noneMatch(file -> file.contains("clock"));
    }
  }

  @Test
  void anEditIsRepeatedAfterAClockError(@TempDir Path directory) throws Exception {
    try (CatalogLab lab = new CatalogLab(directory)) {
      lab.create(Map.of());
      AtomicInteger attempts = new AtomicInteger();

      new IcebergEdit(
              lab.storage.commits().formats().get(IcebergFormat.class).catalog(),
              CatalogLab.caller(),
              CatalogLab.TABLE)
          .runWithRetries(
              table -> {
                TableMetadata base = table.operations().current();
                TableMetadata next =
                    base.replaceProperties(Map.of("attempt", "" + attempts.incrementAndGet()));
                table.operations().commit(base, attempts.get() == 1 ? inTheFuture(next) : next);
              });

      assertThat(lab.load().properties()).containsEntry("attempt", "2");
    }
  }

  @Test
  void aCancelEndsTheRetries() {
    CancellationToken cancellation = new CancellationToken();
    Runnable attempt =
        () -> {
          cancellation.cancel(new NyalaException(ErrorCode.CANCELED, "cancelled by the client"));
          throw new ClockAheadException();
        };

    assertThatThrownBy(() -> ClockErrorRetries.run(CatalogLab.TABLE, cancellation, attempt))
        .hasMessage("cancelled by the client");
  }

  private long systemMillis() {
    return trueMillis + offsetMillis;
  }

  private boolean isAccepted(long fileSystemMillis) {
    try {
      guard.check(systemMillis(), () -> fileSystemMillis);
      return true;
    } catch (ClockAheadException e) {
      return false;
    }
  }

  private static NyalaException clientError(Runnable change) {
    return IcebergCatalog.toClientError(CatalogLab.TABLE, catchRuntimeException(change::run));
  }

  private static TableMetadata inTheFuture(TableMetadata metadata) {
    long millis = metadata.lastUpdatedMillis() + Duration.ofDays(1).toMillis();
    return TableMetadataParser.fromJson(
        "future.metadata.json",
        TableMetadataParser.toJson(metadata)
            .replaceFirst("(?<=\"last-updated-ms\":)\\d+", Long.toString(millis)));
  }
}
