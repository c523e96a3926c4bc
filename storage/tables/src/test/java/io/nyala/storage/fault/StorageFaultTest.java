package io.nyala.storage.fault;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.context;
import static io.nyala.storage.format.testing.StorageFixture.drain;
import static io.nyala.storage.format.testing.StorageFixture.hadoop;
import static io.nyala.storage.format.testing.StorageFixture.scan;
import static io.nyala.storage.format.testing.StorageFixture.whole;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.fault.InjectedFaults;
import io.nyala.spi.source.BatchSink;
import io.nyala.spi.source.BatchSource;
import io.nyala.spi.source.SourceContext;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.hdfs.testing.TestMemory;
import io.nyala.storage.metastore.model.StorageFormats;
import io.nyala.storage.sink.HdfsBatchSinkFactory;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Every fault point of readers and writers × every kind, early and late: nothing stays. */
final class StorageFaultTest {
  private static final ExecutorService IO = Executors.newCachedThreadPool();
  private static final StorageFormat ORC = StorageFormats.orc(Map.of());
  private static final StorageFormat TEXT = StorageFormats.text(Map.of());
  private static final List<Column> COLUMNS = columns("a", DataType.BIGINT);
  private static final int BATCHES = 3;
  private static final int ROWS = 100;
  private static final long LIMIT_SECONDS = 60;

  @TempDir Path directory;
  private final TestMemory memory = new TestMemory(1L << 30);

  @AfterAll
  static void stop() {
    IO.shutdownNow();
  }

  static Stream<Arguments> reading() {
    List<Arguments> cases = new ArrayList<>();
    for (InjectedFaults.Kind kind : InjectedFaults.Kind.values()) {
      for (StorageFormat format : List.of(ORC, TEXT)) {
        cases.add(Arguments.of("storage.source.open", kind, 1, format));
        cases.add(Arguments.of("storage.source.read", kind, 1, format));
        cases.add(Arguments.of("storage.source.read", kind, 2, format));
      }
    }
    return cases.stream();
  }

  static Stream<Arguments> writing() {
    List<Arguments> cases = new ArrayList<>();
    for (InjectedFaults.Kind kind : InjectedFaults.Kind.values()) {
      cases.add(Arguments.of("storage.sink.open", kind, 1));
      cases.add(Arguments.of("storage.sink.append", kind, 1));
      cases.add(Arguments.of("storage.sink.append", kind, BATCHES));
      cases.add(Arguments.of("storage.sink.finish", kind, 1));
    }
    return cases.stream();
  }

  private static InjectedFaults fault(String point, InjectedFaults.Kind kind, int time) {
    return InjectedFaults.parse(point + "=" + kind.name().toLowerCase(Locale.ROOT) + "@" + time);
  }

  private static VectorBatch batch() {
    return new VectorBatch(ROWS, new LongVector(ROWS, null, new long[ROWS]));
  }

  /** Appends all batches and finishes. */
  private static void fill(BatchSink sink) {
    for (int i = 0; i < BATCHES; i++) {
      sink.append(batch()).join();
    }
    sink.finish().join();
  }

  private BatchSink sink(StorageFormat format, SourceContext context) {
    WriteSpec write =
        WriteSpec.ofUnpartitioned(
            new TableName("db", "t"),
            directory.toUri().toString(),
            directory.resolve("staging").toUri().toString(),
            format,
            COLUMNS,
            Map.of());
    return new HdfsBatchSinkFactory(hadoop(), config(), IO).open(write, "1", context);
  }

  /** Files of the task's attempt; they may vanish meanwhile. */
  private List<Path> staged() {
    File[] files = directory.resolve("staging").resolve("1").toFile().listFiles();
    return files == null
        ? List.of()
        : Stream.of(files)
            .filter(file -> !file.getName().endsWith(".crc"))
            .map(File::toPath)
            .toList();
  }

  /** Runs work that a fault disturbs, and cancels it where it hangs. */
  private static void disturbed(
      Runnable work, InjectedFaults faults, InjectedFaults.Kind kind, SourceContext context)
      throws InterruptedException {
    CompletableFuture<Void> done = CompletableFuture.runAsync(work, IO);
    assertThat(faults.awaitAnyFaultTriggered(LIMIT_SECONDS * 1000)).isTrue();
    ErrorCode expected =
        switch (kind) {
          case SLOW -> {
            done.join();
            yield ErrorCode.INTERNAL_ERROR; // never asked for
          }
          case FAIL -> ErrorCode.STORAGE_ERROR;
          case OOM -> ErrorCode.MEMORY_LIMIT;
          case HANG -> {
            context.cancellation().cancel(new NyalaException(ErrorCode.CANCELED, "Ctrl-C"));
            yield ErrorCode.CANCELED;
          }
        };
    if (kind != InjectedFaults.Kind.SLOW) {
      assertThatThrownBy(() -> done.get(LIMIT_SECONDS, TimeUnit.SECONDS))
          .satisfies(e -> assertThat(code(e)).isEqualTo(expected));
    }
  }

  private static ErrorCode code(Throwable failure) {
    Throwable cause = failure;
    while (!(cause instanceof NyalaException known)) {
      cause = cause.getCause();
    }
    return known.code();
  }

  private void awaitNothingReserved() {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
    while (memory.reservedBytes() != 0 && System.nanoTime() < deadline) {
      LockSupport.parkNanos(1_000_000);
    }
    assertThat(memory.reservedBytes()).isZero();
  }

  @ParameterizedTest
  @MethodSource("reading")
  void readersHoldNothing(String point, InjectedFaults.Kind kind, int time, StorageFormat format)
      throws Exception {
    fill(sink(format, context(ROWS, memory, FaultPoints.NONE)));
    InjectedFaults faults = fault(point, kind, time);
    SourceContext context = context(ROWS, memory, faults);
    try (BatchSource source =
        new HdfsBatchSourceFactory(hadoop(), config(), IO)
            .open(scan(COLUMNS, Map.of()), whole(staged().get(0), format), context)) {
      disturbed(
          () ->
              assertThat(drain(source).stream().mapToInt(VectorBatch::size).sum())
                  .isEqualTo(BATCHES * ROWS),
          faults,
          kind,
          context);
    }
    awaitNothingReserved();
  }

  @ParameterizedTest
  @MethodSource("writing")
  void writersLeaveNothing(String point, InjectedFaults.Kind kind, int time) throws Exception {
    InjectedFaults faults = fault(point, kind, time);
    SourceContext context = context(ROWS, memory, faults);
    BatchSink sink = sink(ORC, context);
    disturbed(() -> fill(sink), faults, kind, context);
    if (kind == InjectedFaults.Kind.SLOW) {
      assertThat(staged()).hasSize(1);
    } else {
      sink.abort();
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
      while (!staged().isEmpty() && System.nanoTime() < deadline) {
        LockSupport.parkNanos(1_000_000);
      }
      assertThat(staged()).isEmpty();
    }
    awaitNothingReserved();
  }
}
