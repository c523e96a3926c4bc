package io.nyala.storage.orc;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.hadoop;
import static io.nyala.storage.format.testing.StorageFixture.read;
import static io.nyala.storage.format.testing.StorageFixture.scan;
import static io.nyala.storage.format.testing.StorageFixture.whole;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import io.nyala.storage.format.FileFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.hadoop.hive.ql.exec.vector.LongColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.VectorizedRowBatch;
import org.apache.orc.CompressionKind;
import org.apache.orc.OrcFile;
import org.apache.orc.OrcProto.StripeInformation;
import org.apache.orc.TypeDescription;
import org.apache.orc.Writer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A footer that places a stripe outside of the file, or counts other rows, is refused. */
class DamagedStripesTest {
  private static final int ROWS = 100;

  @TempDir Path directory;

  @SuppressWarnings("ImmutableEnumChecker") // the functions keep nothing
  private enum Damage {
    BEYOND_THE_END(stripe -> stripe.setOffset(1L << 40), "stripe 0 is at offset 1099511627776"),
    BELOW_ZERO(stripe -> stripe.setOffset(-7), "stripe 0 is at offset -7"),
    IN_THE_FOOTER(stripe -> stripe.setOffset(stripe.getOffset() + 1), "stripe 0 is at offset 4"),
    LONG_INDEX(stripe -> stripe.setIndexLength(Long.MAX_VALUE), "has 9223372036854775807 + "),
    LONG_DATA(stripe -> stripe.setDataLength(1L << 40), " + 1099511627776 + "),
    NEGATIVE_DATA(stripe -> stripe.setDataLength(-1), " + -1 + "),
    LONG_FOOTER(stripe -> stripe.setFooterLength(1L << 40), " + 1099511627776 bytes"),
    FEWER_ROWS(stripe -> stripe.setNumberOfRows(99), "100 rows, but its stripes have 99"),
    MORE_ROWS(stripe -> stripe.setNumberOfRows(101), "100 rows, but its stripes have 101"),
    NEGATIVE_ROWS(stripe -> stripe.setNumberOfRows(-1), "stripe 0 has -1 rows");

    private final Consumer<StripeInformation.Builder> change;
    private final String told;

    Damage(Consumer<StripeInformation.Builder> change, String told) {
      this.change = change;
      this.told = told;
    }
  }

  private Path file(Consumer<EditedOrcFile> change) throws IOException {
    Path path = directory.resolve("rows.orc");
    TypeDescription schema = TypeDescription.fromString("struct<id:bigint>");
    try (Writer writer =
        OrcFile.createWriter(
            new org.apache.hadoop.fs.Path(path.toUri()),
            OrcFile.writerOptions(hadoop())
                .setSchema(schema)
                .compress(CompressionKind.NONE)
                .overwrite(true))) {
      VectorizedRowBatch batch = schema.createRowBatch(ROWS);
      for (int row = 0; row < ROWS; row++) {
        ((LongColumnVector) batch.cols[0]).vector[row] = row;
      }
      batch.size = ROWS;
      writer.addRowBatch(batch);
    }
    EditedOrcFile.edit(path, change);
    return path;
  }

  private static List<List<Object>> rows(Path file) {
    return read(
        config(),
        scan(columns("id", DataType.BIGINT), Map.of()),
        whole(file, FileFormat.ORC.toStorageFormat(Map.of())),
        30);
  }

  @ParameterizedTest
  @EnumSource(Damage.class)
  void isRefused(Damage damage) throws IOException {
    Path file = file(edited -> edited.place = damage.change);
    assertThatThrownBy(() -> rows(file))
        .isInstanceOfSatisfying(
            NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CORRUPT_FILE))
        .hasMessageStartingWith("File " + file.toUri() + " is damaged. Its footer says that ")
        .hasMessageContaining(damage.told);
  }

  @Test
  void aFileWithoutItsNumberOfRowsIsRead() throws IOException {
    assertThat(rows(file(edited -> {}))).hasSize(ROWS);
    assertThat(rows(file(edited -> edited.footer.clearNumberOfRows()))).hasSize(ROWS);
  }
}
