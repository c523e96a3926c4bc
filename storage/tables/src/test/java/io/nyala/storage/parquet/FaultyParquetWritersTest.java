package io.nyala.storage.parquet;

import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.read;
import static io.nyala.storage.format.testing.StorageFixture.scan;
import static io.nyala.storage.format.testing.StorageFixture.whole;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Call;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Form;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.expression.Expression.Special;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.DataType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.parquet.format.BoundaryOrder;
import org.apache.parquet.format.ColumnChunk;
import org.apache.parquet.format.ColumnIndex;
import org.apache.parquet.format.FieldRepetitionType;
import org.apache.parquet.format.SchemaElement;
import org.apache.parquet.format.Statistics;
import org.apache.parquet.format.Type;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Rows are found in files whose writers left out or got wrong what readers skip rows by. */
class FaultyParquetWritersTest {
  private static final List<List<Object>> ROWS = ParquetFixture.rows(900, new Random(31));
  private static final Map<ScanSpec, Set<Object>> QUERIES = new LinkedHashMap<>();

  @TempDir static Path directory;
  private static Path sound;

  /** What writers do. */
  @SuppressWarnings("ImmutableEnumChecker") // the functions keep nothing
  private enum Fault {
    NO_STATISTICS(file -> file.chunks((column, chunk) -> chunk.getMeta_data().unsetStatistics())),
    NO_SMALLEST_VALUE(file -> file.statistics(Statistics::unsetMin_value)),
    NO_LARGEST_VALUE(file -> file.statistics(Statistics::unsetMax_value)),
    NO_BOUNDS(file -> file.statistics(FaultyParquetWritersTest::removeBounds)),
    NO_NULL_COUNTS(file -> file.statistics(Statistics::unsetNull_count)),
    REVERSED_BOUNDS(
        file ->
            file.statistics(
                s -> {
                  byte[] smallest = s.getMin_value();
                  s.setMin_value(s.getMax_value());
                  s.setMax_value(smallest);
                })),
    SHORT_BOUNDS(
        file ->
            file.chunks(
                (column, chunk) -> {
                  if (!isBytes(column)) {
                    Statistics statistics = chunk.getMeta_data().getStatistics();
                    statistics.setMin_value(new byte[1]);
                    statistics.setMax_value(new byte[0]);
                  }
                })),
    NAN_BOUNDS(file -> file.chunks(FaultyParquetWritersTest::boundByNan)),
    IMPOSSIBLE_NULL_COUNTS(file -> file.statistics(s -> s.setNull_count(-1))),
    TOO_MANY_NULLS(
        file ->
            file.chunks(
                (column, chunk) ->
                    chunk
                        .getMeta_data()
                        .getStatistics()
                        .setNull_count(chunk.getMeta_data().getNum_values()))),
    OLD_ARROW(file -> uncountNulls(file.by("parquet-cpp-arrow version 5.0.0"))),
    OLD_PARQUET_MR(file -> uncountNulls(file.by("parquet-mr version 1.8.1 (build 4aba4da)"))),
    POLARS(
        file -> {
          file.by("Polars").chunks(FaultyParquetWritersTest::boundDecimalsBySmallest);
          file.statistics(s -> s.setNull_count(s.getNull_count() * 7));
        }),
    OLD_CLICKHOUSE(
        file ->
            file.by("ClickHouse version 25.7.1.3997 (build 1)")
                .chunks(FaultyParquetWritersTest::boundDecimalsBySmallest)),
    PARQUET_GO(
        file ->
            file.by("github.com/parquet-go/parquet-go version 0.32.0(build 1)")
                .chunks(FaultyParquetWritersTest::boundDecimalsBySmallest)),
    OLD_PARQUET_RS(
        file ->
            file.by("parquet-rs version 5.0.0 (build 1)")
                .chunks(
                    (column, chunk) -> {
                      if (column.getType() == Type.BYTE_ARRAY) {
                        boundBySmallest(chunk);
                      }
                    })),
    A_GROUP_WITHOUT_COLUMNS(FaultyParquetWritersTest::addEmptyGroup),
    NO_PAGE_BOUNDS(file -> file.chunks((column, chunk) -> chunk.unsetColumn_index_offset())),
    NO_PAGE_OFFSETS(file -> file.chunks((column, chunk) -> chunk.unsetOffset_index_offset())),
    PAGES_WITHOUT_ORDER(
        file -> file.columnIndexes(index -> index.setBoundary_order(BoundaryOrder.DESCENDING))),
    REVERSED_PAGE_BOUNDS(
        file ->
            file.columnIndexes(
                index -> {
                  List<ByteBuffer> smallest = index.getMin_values();
                  index.setMin_values(index.getMax_values());
                  index.setMax_values(smallest);
                })),
    SHORT_PAGE_BOUNDS(
        file ->
            file.columnIndexes(
                index ->
                    index.setMin_values(
                        Collections.nCopies(
                            index.getNull_pagesSize(), ByteBuffer.wrap(new byte[1]))))),
    PAGES_OF_NULLS_WITHOUT_NULLS(
        file ->
            file.columnIndexes(
                index -> {
                  int pages = index.getNull_pagesSize();
                  index.setNull_pages(Collections.nCopies(pages, true));
                  index.setNull_counts(Collections.nCopies(pages, 0L));
                })),
    AN_INDEX_OF_MORE_PAGES(file -> file.columnIndexes(FaultyParquetWritersTest::addPage)),
    AN_INDEX_OF_NO_PAGES(file -> file.offsetIndexes(index -> index.setPage_locations(List.of()))),
    A_MISSING_FIRST_PAGE(
        file ->
            file.offsetIndexes(index -> index.getPage_locations().get(0).setFirst_row_index(1))),
    A_ROW_GROUP_WITHOUT_BLOOM_FILTERS(
        file ->
            file.footer
                .getRow_groups()
                .get(0)
                .getColumns()
                .forEach(chunk -> chunk.getMeta_data().unsetBloom_filter_offset())),
    BLOOM_FILTERS_OF_NO_BYTES(file -> file.bloomFilterHeaders(header -> header.setNumBytes(0))),
    BLOOM_FILTERS_OF_LESS_THAN_A_BLOCK(
        file -> file.bloomFilterHeaders(header -> header.setNumBytes(16))),
    BLOOM_FILTERS_OF_A_NEGATIVE_SIZE(
        file -> file.bloomFilterHeaders(header -> header.setNumBytes(-32))),
    BLOOM_FILTERS_LARGER_THAN_THE_FILE(
        file -> file.bloomFilterHeaders(header -> header.setNumBytes(64 << 20))),
    BLOOM_FILTERS_BEYOND_THE_END(
        file ->
            file.chunks((column, chunk) -> chunk.getMeta_data().setBloom_filter_offset(1L << 40))),
    BLOOM_FILTERS_THAT_ARE_NONE(
        file -> file.chunks((column, chunk) -> chunk.getMeta_data().setBloom_filter_offset(4)));

    private final Consumer<EditedParquetFile> change;

    Fault(Consumer<EditedParquetFile> change) {
      this.change = change;
    }
  }

  private static void addEmptyGroup(EditedParquetFile file) {
    SchemaElement group = new SchemaElement("empty");
    group.setRepetition_type(FieldRepetitionType.OPTIONAL);
    group.setNum_children(0);
    SchemaElement root = file.footer.getSchema().get(0);
    root.setNum_children(root.getNum_children() + 1);
    file.footer.getSchema().add(1, group);
  }

  private static boolean isBytes(SchemaElement column) {
    return column.getType() == Type.BYTE_ARRAY || column.getType() == Type.FIXED_LEN_BYTE_ARRAY;
  }

  private static void removeBounds(Statistics statistics) {
    statistics.unsetMin_value();
    statistics.unsetMax_value();
  }

  private static void uncountNulls(EditedParquetFile file) {
    file.statistics(s -> s.setNull_count(0));
    file.columnIndexes(
        index -> index.setNull_counts(Collections.nCopies(index.getNull_pagesSize(), 0L)));
  }

  private static void boundByNan(SchemaElement column, ColumnChunk chunk) {
    byte[] nan =
        switch (column.getType()) {
          case FLOAT -> little(4).putFloat(Float.NaN).array();
          case DOUBLE -> little(8).putDouble(Double.NaN).array();
          default -> null;
        };
    if (nan != null) {
      chunk.getMeta_data().getStatistics().setMin_value(nan);
      chunk.getMeta_data().getStatistics().setMax_value(nan);
    }
  }

  private static ByteBuffer little(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  private static void boundDecimalsBySmallest(SchemaElement column, ColumnChunk chunk) {
    if (column.getType() == Type.FIXED_LEN_BYTE_ARRAY) {
      boundBySmallest(chunk);
    }
  }

  /** Bounds that are in order, and leave most values out. */
  private static void boundBySmallest(ColumnChunk chunk) {
    Statistics statistics = chunk.getMeta_data().getStatistics();
    statistics.setMax_value(statistics.getMin_value());
  }

  private static void addPage(ColumnIndex index) {
    index.setNull_pages(withFirstAgain(index.getNull_pages()));
    index.setMin_values(withFirstAgain(index.getMin_values()));
    index.setMax_values(withFirstAgain(index.getMax_values()));
    index.setNull_counts(withFirstAgain(index.getNull_counts()));
  }

  private static <T> List<T> withFirstAgain(List<T> values) {
    List<T> longer = new ArrayList<>(values);
    longer.add(0, values.get(0));
    return longer;
  }

  @BeforeAll
  static void writeSoundFile() throws IOException {
    sound = directory.resolve("sound.parquet");
    ParquetFixture.write(
        sound,
        ParquetFixture.COLUMNS,
        ROWS,
        Map.of(
            "parquet.block.size", "50000",
            "parquet.page.size", "1000",
            "parquet.bloom.filter.enabled", "true"));
    Random random = new Random(5);
    Set<String> asked = Set.of("id", "i", "d", "w", "str", "day", "ts");
    for (int i = 0; i < ParquetFixture.COLUMNS.size(); i++) {
      if (asked.contains(ParquetFixture.COLUMNS.get(i).name())) {
        addQueries(i, random);
      }
    }
  }

  /** Asks for rows by one column in all ways by which rows can be skipped. */
  private static void addQueries(int index, Random random) {
    List<Column> columns =
        index == 0
            ? List.of(ParquetFixture.COLUMNS.get(0))
            : List.of(ParquetFixture.COLUMNS.get(0), ParquetFixture.COLUMNS.get(index));
    int asked = columns.size() - 1;
    DataType type = columns.get(asked).type();
    ColumnReference column = new ColumnReference(asked, type);
    List<List<Object>> rows =
        ROWS.stream()
            .map(row -> Arrays.asList(row.get(0), row.get(index)).subList(0, columns.size()))
            .toList();
    List<Object> values =
        rows.stream().map(row -> row.get(asked)).filter(Objects::nonNull).toList();
    Literal value = new Literal(type, values.get(random.nextInt(values.size())));
    for (Expression condition :
        List.of(
            new Call("=", DataType.BOOLEAN, List.of(column, value)),
            new Call("<", DataType.BOOLEAN, List.of(column, value)),
            new Call(">=", DataType.BOOLEAN, List.of(column, value)),
            new Special(Form.IN, DataType.BOOLEAN, List.of(column, value, value)),
            new Special(Form.IS_NULL, DataType.BOOLEAN, List.of(column)),
            new Special(Form.IS_NOT_NULL, DataType.BOOLEAN, List.of(column)))) {
      QUERIES.put(
          scan(columns, Map.of(), condition),
          ParquetSkippingTest.matching(columns, rows, condition));
    }
  }

  /** Returns how many rows were skipped, after it has found none that a query asks for. */
  private static long skippedRows(Path file) {
    long skipped = 0;
    for (var query : QUERIES.entrySet()) {
      Set<Object> ids = new HashSet<>();
      read(config(), query.getKey(), whole(file, ParquetFixture.PARQUET), 1_000)
          .forEach(row -> ids.add(row.get(0)));
      assertThat(query.getValue().stream().filter(id -> !ids.contains(id)))
          .as(query.getKey().pushedConditions().toString())
          .isEmpty();
      skipped += ROWS.size() - ids.size();
    }
    return skipped;
  }

  @ParameterizedTest
  @EnumSource(Fault.class)
  @Tag("ci")
  void noRowIsLost(Fault fault) throws IOException {
    Path faulty = directory.resolve(fault + ".parquet");
    EditedParquetFile.write(sound, faulty, fault.change);
    assertThat(skippedRows(faulty)).isNotNegative();
  }

  /** Rows are skipped by the statistics of writers that are known to be right. */
  @Test
  void soundStatisticsAreUsed() throws IOException {
    long skipped = skippedRows(sound);
    assertThat(skipped).isGreaterThan(1_500);
    for (String writer :
        List.of(
            "parquet-cpp-arrow version 21.0.0",
            "DuckDB version v1.4.3 (build d1dc88f950)",
            "impala version 4.4.1-RELEASE (build 7b44fa3)")) {
      Path file = directory.resolve("by.parquet");
      EditedParquetFile.write(sound, file, edited -> edited.by(writer));
      assertThat(skippedRows(file)).as(writer).isEqualTo(skipped);
    }
  }

  @Test
  void writersAreKnownByTheirVersions() {
    WriterStatisticsBugs none = new WriterStatisticsBugs(false, false, false, false);
    assertThat(WriterStatisticsBugs.of(null)).isEqualTo(none);
    assertThat(WriterStatisticsBugs.of("")).isEqualTo(none);
    assertThat(WriterStatisticsBugs.of("parquet-mr version 1.10.0 (build 1)")).isEqualTo(none);
    assertThat(WriterStatisticsBugs.of("parquet-mr version 1.9.0").nullCountsTooLow()).isTrue();
    assertThat(WriterStatisticsBugs.of("parquet-mr").nullCountsTooLow()).isTrue();
    assertThat(WriterStatisticsBugs.of("parquet-cpp version 1.5.1-SNAPSHOT").wrongDecimalBounds())
        .isTrue();
    assertThat(WriterStatisticsBugs.of("parquet-go version latest").wrongDecimalBounds()).isTrue();
    assertThat(
            WriterStatisticsBugs.of("parquet-rs version 99999999999.0 (build 1)")
                .wrongStringBounds())
        .isTrue();
  }
}
