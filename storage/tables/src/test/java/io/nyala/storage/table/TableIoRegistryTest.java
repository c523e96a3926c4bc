package io.nyala.storage.table;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.context;
import static io.nyala.storage.format.testing.StorageFixture.hadoop;
import static io.nyala.storage.format.testing.StorageFixture.read;
import static io.nyala.storage.format.testing.StorageFixture.scan;
import static io.nyala.storage.format.testing.StorageFixture.whole;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.KindDetails;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.Split;
import io.nyala.spi.source.StatisticsSpec;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.type.DataType;
import io.nyala.storage.format.FileFormat;
import io.nyala.storage.hdfs.testing.TestMemory;
import io.nyala.storage.sink.HdfsBatchSinkFactory;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TableIoRegistryTest {
  private static final KindDetails DETAILS = new KindDetails("further", Map.of());
  private static final StorageFormat TEXT = FileFormat.TEXTFILE.toStorageFormat(Map.of());
  private static final List<Column> COLUMNS = columns("a", DataType.STRING);
  private static final ScanSpec SCAN = scan(COLUMNS, Map.of());

  private final HdfsBatchSourceFactory sources =
      new HdfsBatchSourceFactory(hadoop(), config(), Runnable::run);
  private final TableIoRegistry kinds =
      new TableIoRegistry(sources, new HdfsBatchSinkFactory(hadoop(), config(), Runnable::run));
  private Split split;

  @BeforeEach
  void writeFile(@TempDir Path directory) throws IOException {
    split = whole(Files.writeString(directory.resolve("f"), "x\n"), TEXT).with(DETAILS);
  }

  @Test
  void anUnknownKindIsNeverReadAsPlain() {
    assertNotSupported(() -> read(kinds, SCAN, split, 10, 1));
    assertThatThrownBy(() -> read(sources, SCAN, split, 10, 1))
        .hasMessageContaining("not a plain file");
  }

  @Test
  void aKindThatOnlyReadsRefusesWrites() {
    kinds.register(
        DETAILS.kind(),
        (scan, own, context, files) -> files.open(scan, own.with(KindDetails.PLAIN), context));
    assertThat(read(kinds, SCAN, split, 10, 1)).containsExactly(List.of("x"));
    WriteSpec write =
        new WriteSpec(
            new TableName("d", "t"),
            "",
            "",
            TEXT,
            COLUMNS,
            "",
            List.of(),
            Optional.empty(),
            Map.of(),
            1,
            false,
            StatisticsSpec.NONE,
            Optional.empty(),
            DETAILS,
            Map.of());
    assertNotSupported(() -> kinds.open(write, "1", context(10, new TestMemory(1 << 20))));
  }

  private static void assertNotSupported(ThrowingCallable call) {
    assertThatThrownBy(call)
        .hasMessageContaining("kind further")
        .isInstanceOfSatisfying(
            NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_SUPPORTED));
  }
}
