package io.nyala.server.result;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.engine.memory.MemoryPool;
import io.nyala.engine.spill.SpillSpace;
import io.nyala.semantics.vector.VectorView;
import io.nyala.server.operation.ResultMemory;
import io.nyala.server.operation.ResultPage;
import io.nyala.server.operation.ResultSpool;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.statement.ResultSchema.ResultColumn;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.VectorBatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Queries that run again in mid-fetch. A row is a number: its tens are the key, the rest a value.
 */
@Timeout(120)
final class SecondRunTest {
  private static final PromisedOrder BY_KEY =
      new PromisedOrder(PromisedOrder.Kind.SORTED, List.of(0));
  private static final ResultSchema SCHEMA =
      new ResultSchema(
          List.of(
              new ResultColumn("key", DataType.BIGINT, ""),
              new ResultColumn("value", DataType.BIGINT, "")));

  private final MemoryPool memory = MemoryPool.root("results", 64 << 20);
  private final List<Long> received = new ArrayList<>();

  private ResultSpool spool(PromisedOrder order) {
    return spool(order, 32 << 20, ResultMemory.of(memory));
  }

  private ResultSpool spool(PromisedOrder order, long limitBytes, ResultMemory room) {
    received.clear();
    return new ResultSpool(
        new ResultSpool.ResultDescription(SCHEMA, order, 7),
        limitBytes,
        new CancellationToken(),
        () -> {},
        room,
        "rows");
  }

  private static void produce(ResultSpool spool, List<Long> rows, int batchRows) {
    for (int from = 0; from < rows.size(); from += batchRows) {
      List<Long> part = rows.subList(from, Math.min(rows.size(), from + batchRows));
      long[] keys = part.stream().mapToLong(row -> row / 10).toArray();
      long[] values = part.stream().mapToLong(row -> row % 10).toArray();
      spool.accept(
          new VectorBatch(
              keys.length,
              new LongVector(keys.length, null, keys),
              new LongVector(keys.length, null, values)));
    }
  }

  private int fetch(ResultSpool spool, int maxRows) {
    ResultPage page = spool.fetch(received.size(), maxRows, Long.MAX_VALUE);
    for (ResultPage.Slice slice : page.slices()) {
      VectorView keys = VectorView.of(slice.batch().column(0));
      VectorView values = VectorView.of(slice.batch().column(1));
      for (int row = slice.from(); row < slice.to(); row++) {
        received.add(keys.getLong(row) * 10 + values.getLong(row));
      }
    }
    return page.rowCount();
  }

  private List<Long> fetchAll(ResultSpool spool) {
    while (fetch(spool, 5_000) > 0) {
      assertThat(received).isNotEmpty();
    }
    spool.close();
    return received;
  }

  private List<Long> continued(
      PromisedOrder order, List<Long> first, int fetched, List<Long> second) {
    ResultSpool spool = spool(order);
    produce(spool, first, 2);
    fetch(spool, fetched);
    assertThat(spool.prepareForRerun()).isTrue();
    produce(spool, second, 3);
    spool.finish();
    return fetchAll(spool);
  }

  private void assertRefused(
      PromisedOrder order, List<Long> first, int fetched, List<Long> second) {
    assertThatThrownBy(() -> continued(order, first, fetched, second))
        .isInstanceOf(NyalaException.class)
        .hasMessageContaining("cannot be continued", "had fetched " + fetched + " rows");
  }

  @Test
  void anyNumberOfRunsInAnyOrderGivesEachRowOnce() {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      boolean sorted = random.nextBoolean();
      List<Long> rows = new ArrayList<>(random.longs(200, 0, 2 + seed).boxed().toList());
      ResultSpool spool = spool(sorted ? BY_KEY : PromisedOrder.ANY);
      for (int runsLeft = 3; runsLeft >= 0; runsLeft--) {
        Collections.shuffle(rows, random);
        rows.sort(Comparator.comparing(row -> sorted ? row / 10 : 0));
        boolean breaksOff = runsLeft > 0 && random.nextInt(3) == 0;
        produce(spool, rows.subList(0, breaksOff ? 50 : 200), 1 + random.nextInt(40));
        if (runsLeft > 0) {
          if (!breaksOff) {
            fetch(spool, 1 + random.nextInt(60));
          }
          assertThat(spool.prepareForRerun()).isTrue();
        }
      }
      spool.finish();
      assertThat(fetchAll(spool)).as("seed %d", seed).containsExactlyInAnyOrderElementsOf(rows);
      assertThat(received).isSortedAccordingTo(Comparator.comparing(row -> sorted ? row / 10 : 0));
    }
    assertThat(memory.reservedBytes()).isZero();
  }

  @Test
  void changedRowsAreAcceptedOnlyIfTheClientSeesOneValidAnswer() {
    assertThat(continued(PromisedOrder.ANY, List.of(1L, 2L, 3L), 2, List.of(9L, 2L, 1L)))
        .containsExactly(1L, 2L, 9L);
    assertRefused(PromisedOrder.ANY, List.of(1L, 2L, 3L), 2, List.of(3L, 1L, 4L));
    assertRefused(PromisedOrder.ANY, List.of(1L, 1L, 3L), 2, List.of(1L, 3L, 3L));
    assertRefused(PromisedOrder.ANY, List.of(1L, 2L, 3L), 2, List.of());
    assertThat(continued(BY_KEY, List.of(10L, 21L, 22L), 2, List.of(10L, 23L, 21L, 30L)))
        .containsExactly(10L, 21L, 23L, 30L);
    assertRefused(BY_KEY, List.of(10L, 30L, 40L), 2, List.of(10L, 20L, 30L, 40L));
    assertRefused(BY_KEY, List.of(10L, 30L, 40L), 2, List.of(10L, 11L, 30L, 40L));
    assertThat(continued(PromisedOrder.FIXED, List.of(2L, 1L, 3L), 2, List.of(2L, 1L, 4L)))
        .containsExactly(2L, 1L, 4L);
    assertRefused(PromisedOrder.FIXED, List.of(2L, 1L, 3L), 2, List.of(1L, 2L, 3L));
  }

  @Test
  void noRowIsServedBeforeTheProofButTheLastPageCanBeRepeated() {
    ResultSpool spool = spool(PromisedOrder.ANY);
    produce(spool, List.of(1L, 2L, 3L, 4L), 4);
    fetch(spool, 2);
    assertThat(spool.prepareForRerun()).isTrue();
    produce(spool, List.of(7L, 8L, 1L), 3);
    assertThat(spool.fetch(0, 100, Long.MAX_VALUE).rowCount()).isEqualTo(2);
    NyalaException failure = new NyalaException(ErrorCode.CANCELED, "stopped");
    spool.fail(failure);
    assertThatThrownBy(() -> fetch(spool, 100)).hasMessage("stopped");
  }

  @Test
  void aWrongLogGivesAnErrorInsteadOfWrongRows() {
    ResultSpool other = spool(PromisedOrder.ANY);
    produce(other, List.of(3L, 4L), 2);
    ResultSpool first = spool(PromisedOrder.ANY);
    produce(first, List.of(1L, 2L), 2);
    fetch(first, 2);
    ResultSpool second = spool(PromisedOrder.ANY);
    second.hashLog().append(0, other.hashLog().takeHashesToCopy().hashes(), 2);
    second.startAt(first.pageEnd().orElseThrow(), true);
    assertThatThrownBy(() -> produce(second, List.of(1L, 2L, 3L, 4L), 4))
        .hasMessageContaining("cannot be continued");
  }

  @Test
  void aLargeResultKeepsItsHashesAndWithheldRowsOnDisk(@TempDir Path directory) {
    List<Long> rows = new ArrayList<>(LongStream.range(0, 700_000).boxed().toList());
    try (SpillSpace disk = SpillSpace.open(List.of(directory), 1 << 30, 1)) {
      ResultSpool spool =
          spool(
              PromisedOrder.ANY,
              1 << 20,
              new ResultMemory(memory, disk, 1 << 30, Duration.ofDays(1)));
      for (int from = 0; from < 600_000; from += 20_000) {
        produce(spool, rows.subList(from, from + 20_000), 4_000);
        fetch(spool, from < 580_000 ? 20_000 : 1);
      }
      assertThat(memory.reservedBytes()).isLessThan(6 << 20);
      assertThat(spool.prepareForRerun()).isTrue();
      Collections.reverse(rows);
      CompletableFuture<Void> secondRun =
          CompletableFuture.runAsync(
              () -> {
                produce(spool, rows, 4_000);
                spool.finish();
              });
      assertThat(fetchAll(spool).size()).isEqualTo(rows.size());
      secondRun.join();
      assertThat(received.stream().mapToLong(row -> row).sorted().toArray())
          .isEqualTo(LongStream.range(0, 700_000).toArray());
    }
    assertThat(memory.reservedBytes()).isZero();
  }

  @Test
  void withheldRowsWithoutRoomFailTheQuery() {
    ResultSpool spool =
        spool(PromisedOrder.ANY, 1_000, ResultMemory.of(MemoryPool.root("few", 50_000)));
    produce(spool, List.of(1L), 1);
    fetch(spool, 1);
    assertThat(spool.prepareForRerun()).isTrue();
    assertThatThrownBy(() -> produce(spool, Collections.nCopies(10_000, 2L), 100))
        .hasMessageContaining("no room", "nyala.coordinator.result.disk");
  }
}
