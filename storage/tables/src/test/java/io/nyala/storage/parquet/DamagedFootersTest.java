package io.nyala.storage.parquet;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.read;
import static io.nyala.storage.format.testing.StorageFixture.scan;
import static io.nyala.storage.format.testing.StorageFixture.split;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.apache.parquet.format.ColumnChunk;
import org.apache.parquet.format.ColumnMetaData;
import org.apache.parquet.format.RowGroup;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A footer that would lose rows is refused. One that is only unusual is read. */
class DamagedFootersTest {
  private static final int ROWS = 12_000;
  private static final List<Column> ID = columns("id", DataType.BIGINT);

  @TempDir static Path directory;
  private static Path sound;

  /** Changes to the second row group, or to the file, and what the error says about them. */
  @SuppressWarnings("ImmutableEnumChecker") // the functions keep nothing
  private enum Damage {
    BEYOND_THE_END(
        file -> move(file, 1L << 40), "column id of row group 1 is at offset 1099511627776"),
    BELOW_ZERO(file -> move(file, -100), "column id of row group 1 is at offset -100"),
    ON_THE_MAGIC(file -> move(file, 0), "column id of row group 1 is at offset 0"),
    IN_THE_FOOTER(file -> move(file, length() - 20), "bytes, but the data ends at offset"),
    TOO_LONG(file -> first(file).setTotal_compressed_size(length()), "but the data ends at offset"),
    OF_OVERFLOWING_LENGTH(
        file -> first(file).setTotal_compressed_size(Long.MAX_VALUE), "9223372036854775807 bytes"),
    OF_NEGATIVE_LENGTH(
        file -> first(file).setTotal_compressed_size(-1), "has -1 bytes, but the data ends"),
    ANOTHER_COLUMN_OUTSIDE(
        file ->
            group(file)
                .getColumns()
                .get(3)
                .getMeta_data()
                .setData_page_offset(1L << 50)
                .unsetDictionary_page_offset(),
        "of row group 1 is at offset 1125899906842624"),
    FEWER_ROWS(file -> group(file).setNum_rows(1), " values for 1 rows"),
    MORE_ROWS(file -> group(file).setNum_rows(100_000), " values for 100000 rows"),
    NO_ROWS(file -> group(file).setNum_rows(0), "the file has 12000 rows, but its row groups have"),
    NEGATIVE_ROWS(file -> group(file).setNum_rows(-5), "row group 1 has -5 rows"),
    A_MISSING_GROUP(
        file -> file.footer.getRow_groups().remove(1),
        "the file has 12000 rows, but its row groups have");

    private final Consumer<EditedParquetFile> change;
    private final String told;

    Damage(Consumer<EditedParquetFile> change, String told) {
      this.change = change;
      this.told = told;
    }
  }

  /** Unusual footers of which no row is lost. */
  @SuppressWarnings("ImmutableEnumChecker") // the functions keep nothing
  private enum Oddity {
    NOTHING(file -> {}),
    NO_FILE_OFFSETS(
        file ->
            file.footer
                .getRow_groups()
                .forEach(
                    group -> {
                      group.unsetFile_offset();
                      group.unsetTotal_compressed_size();
                      group.getColumns().forEach(chunk -> chunk.setFile_offset(0));
                    })),
    WRONG_FILE_OFFSETS(
        file -> file.footer.getRow_groups().forEach(group -> group.setFile_offset(1L << 40))),
    FEWER_ROWS_IN_THE_FILE(file -> file.footer.setNum_rows(1)),
    NO_LENGTHS(file -> chunks(file).forEach(chunk -> chunk.setTotal_compressed_size(0))),
    SHORT_LENGTHS(
        file ->
            chunks(file)
                .forEach(
                    chunk ->
                        chunk.setTotal_compressed_size(chunk.getTotal_compressed_size() - 20))),
    LONG_LENGTHS(
        file ->
            chunks(file)
                .forEach(
                    chunk ->
                        chunk.setTotal_compressed_size(chunk.getTotal_compressed_size() + 20))),
    /** The first column comes last in the file. */
    COLUMNS_IN_ANOTHER_ORDER(
        file -> {
          Collections.reverse(file.footer.getSchema().subList(1, file.footer.getSchema().size()));
          file.footer.getRow_groups().forEach(group -> Collections.reverse(group.getColumns()));
        }),
    AN_EMPTY_GROUP_ANYWHERE(
        file -> {
          RowGroup empty = new RowGroup(group(file)).setNum_rows(0);
          for (ColumnChunk chunk : empty.getColumns()) {
            chunk.getMeta_data().setNum_values(0).setData_page_offset(0);
            chunk.getMeta_data().unsetDictionary_page_offset();
          }
          file.footer.getRow_groups().add(1, empty);
        });

    private final Consumer<EditedParquetFile> change;

    Oddity(Consumer<EditedParquetFile> change) {
      this.change = change;
    }
  }

  private static long length() {
    return sound.toFile().length();
  }

  private static RowGroup group(EditedParquetFile file) {
    return file.footer.getRow_groups().get(1);
  }

  private static ColumnMetaData first(EditedParquetFile file) {
    return group(file).getColumns().get(0).getMeta_data();
  }

  private static void move(EditedParquetFile file, long offset) {
    first(file).setData_page_offset(offset).unsetDictionary_page_offset();
  }

  private static List<ColumnMetaData> chunks(EditedParquetFile file) {
    return file.footer.getRow_groups().stream()
        .flatMap(group -> group.getColumns().stream())
        .map(ColumnChunk::getMeta_data)
        .toList();
  }

  @BeforeAll
  static void writeSoundFile() throws IOException {
    sound = directory.resolve("sound.parquet");
    ParquetFixture.write(
        sound,
        ParquetFixture.COLUMNS,
        ParquetFixture.rows(ROWS, new Random(31)),
        Map.of("parquet.block.size", "50000", "parquet.page.size", "1000"));
  }

  private static Path edited(String name, Consumer<EditedParquetFile> change) throws IOException {
    Path file = directory.resolve(name + ".parquet");
    EditedParquetFile.write(sound, file, change);
    return file;
  }

  /** Reads the file in splits that are smaller than its row groups. */
  private static List<Object> ids(Path file) throws IOException {
    List<Object> ids = new ArrayList<>();
    long length = Files.size(file);
    long size = length / 7;
    for (long start = 0; start < length; start += size) {
      read(
              config(),
              scan(ID, Map.of()),
              split(file, ParquetFixture.PARQUET, start, Math.min(size, length - start)),
              100)
          .forEach(row -> ids.add(row.get(0)));
    }
    return ids;
  }

  @ParameterizedTest
  @EnumSource(Damage.class)
  void isRefused(Damage damage) throws IOException {
    Path file = edited(damage.name(), damage.change);
    assertThatThrownBy(() -> ids(file))
        .isInstanceOfSatisfying(
            NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CORRUPT_FILE))
        .hasMessageStartingWith("File " + file.toUri() + " is damaged. Its footer says that ")
        .hasMessageContaining(damage.told);
  }

  @ParameterizedTest
  @EnumSource(Oddity.class)
  @Tag("ci")
  void isRead(Oddity oddity) throws IOException {
    assertThat(ids(edited(oddity.name(), oddity.change)))
        .containsExactlyInAnyOrderElementsOf(ids(sound))
        .hasSize(ROWS);
  }

  /** Without this, the other tests would say nothing about splits. */
  @Test
  void theFileHasSeveralRowGroups() throws IOException {
    edited("groups", file -> assertThat(file.footer.getRow_groups()).hasSizeGreaterThan(2));
  }
}
