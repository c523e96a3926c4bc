package io.nyala.semantics.compile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.support.ExpressionParser;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.vector.Literals;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.PhysicalKind;
import io.nyala.spi.vector.ByteCodes;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.ConstantVector;
import io.nyala.spi.vector.DictionaryVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Expressions on dictionary-encoded columns give the results of a row-by-row evaluation. */
class DictionaryInputsTest {
  private static final EvaluationContext CONTEXT =
      new EvaluationContext(Instant.EPOCH, ZoneOffset.UTC, "alice", 1);
  private static final Map<String, Expression> COLUMNS =
      Map.of(
          "a",
          new ColumnReference(0, DataType.STRING),
          "b",
          new ColumnReference(1, DataType.STRING),
          "c",
          new ColumnReference(2, DataType.STRING));
  private final Random random = new Random(1);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a = 'x'",
        "a = b or c is null",
        "concat(a, b) < concat(c, a)",
        "assert_true(instr(concat_ws('', a, c), 'hidden') = 0) is null"
      })
  void filtersAndProjectionsSeeOnlyUsedEntries(String filter) {
    String[] projections = {
      "substr(a, 2)",
      "repeat(b, 100)",
      "concat_ws('-', split(c, 'y'))",
      "assert_true(coalesce(c, '') <> 'hidden') is null"
    };
    BatchProcessor compiled = processor(ExpressionCompiler.compiling(), filter, projections);
    BatchProcessor interpreted = processor(ExpressionCompiler.interpreting(), filter, projections);
    FlatVector[] dictionaries = {randomDictionary(), randomDictionary(), randomDictionary()};
    FlatVector[] constants = {
      dictionary(List.of("x")),
      dictionary(List.of("xyz")),
      dictionary(Collections.singletonList(null))
    };
    for (int round = 0; round < 200; round++) {
      if (random.nextInt(4) == 0) {
        dictionaries[random.nextInt(3)] = randomDictionary();
      }
      int size = 1 + random.nextInt(400);
      VectorBatch batch =
          new VectorBatch(
              size,
              Arrays.stream(dictionaries)
                  .map(entries ->
                      random.nextInt(3) == 0
                          ? new ConstantVector(
                              size, constants[random.nextInt(3) / 2 * random.nextInt(3)])
                          : new DictionaryVector(
                              size, entries, random.ints(size, 1, entries.size()).toArray()))
                  .toArray(Vector[]::new));
      assertThat(run(compiled, batch)).isEqualTo(run(interpreted, batch));
    }
  }

  @Test
  void aConditionOnConstantsIsEvaluatedOnceAndOnlyForASelectedRow() {
    List<Integer> evaluatedRows = new ArrayList<>();
    DictionaryFilter filter =
        new DictionaryFilter(
            List.of(0, 1),
            (batch, rows, count, selected) -> {
              Arrays.stream(rows, 0, count).forEach(evaluatedRows::add);
              return count;
            });
    for (int split = 1; split <= 3; split++) {
      FlatVector year = dictionary(List.of("2024"));
      FlatVector month = dictionary(List.of("0" + split));
      VectorBatch batch =
          new VectorBatch(9, new ConstantVector(9, year), new ConstantVector(9, month));
      for (int count : new int[] {0, 1, 3, 2}) {
        int[] rows = {4, 6, 8};
        assertThat(filter.filter(batch, rows, count, rows)).isEqualTo(count);
        assertThat(evaluatedRows).hasSize(count == 0 ? split - 1 : split);
      }
    }
    assertThat(evaluatedRows).containsOnly(4);
  }

  @Test
  void cachedCodesAreDecodedOnlyForANewCodeOfASelectedRow() {
    BatchProcessor processor =
        processor(
            ExpressionCompiler.compiling(),
            "b = 'open' and assert_true(a <> 'hidden') is null and a = 'x'",
            "b");
    FlatVector entries = dictionary(List.of("x", "y", "hidden"));
    int[] ids = IntStream.range(0, 300).map(row -> row % 3).toArray();
    byte[] codes = new byte[ids.length];
    IntStream.range(0, ids.length).forEach(row -> codes[row] = (byte) ids[row]);
    Vector guard = new DictionaryVector(300, dictionary(List.of("open", "open", "closed")), ids);
    for (boolean isFirst : List.of(true, false)) {
      LazyVector column =
          new LazyVector(
              300,
              entries.kind(),
              () -> new DictionaryVector(300, entries, ids),
              null,
              new ByteCodes(entries, codes, 0));
      assertThat(run(processor, new VectorBatch(300, column, guard))).hasSize(100);
      assertThat(column.isLoaded()).isEqualTo(isFirst);
    }
  }

  @Test
  void aFailedFilterLeavesNoResultsBehind() {
    BatchProcessor processor =
        processor(ExpressionCompiler.compiling(), "assert_true(a = b) is null", "a");
    FlatVector entries = dictionary(List.of("x", "y"));
    Vector onlyX = new DictionaryVector(8, entries, new int[8]);
    Vector withY = new DictionaryVector(8, entries, new int[] {0, 0, 0, 0, 0, 0, 0, 1});
    assertThatThrownBy(() -> run(processor, new VectorBatch(8, onlyX, withY)))
        .isInstanceOf(NyalaException.class);
    assertThat(run(processor, new VectorBatch(8, onlyX, onlyX))).hasSize(8).containsOnly("x");
  }

  @ParameterizedTest
  @ValueSource(ints = {40, 3000, 70_000})
  void dictionariesThatSpanBatchesGiveTheResultsOfRows(int entryCount) {
    String filter =
        "assert_true(coalesce(a, '') <> 'v0') is null and substr(coalesce(a, ''), -1) <> '3'";
    String[] projections = {
      "nullif(upper(a), 'V1')",
      "repeat(a, 200)",
      "length(a) > 3",
      "assert_true(substr(coalesce(a, ''), -1) <> '3') is null"
    };
    BatchProcessor compiled = processor(ExpressionCompiler.compiling(), filter, projections);
    BatchProcessor interpreted = processor(ExpressionCompiler.interpreting(), filter, projections);
    for (int file = 0; file < 2; file++) {
      int step = 1 + file;
      FlatVector entries =
          dictionary(
              IntStream.range(0, entryCount)
                  .mapToObj(i -> i == 7 ? null : "v" + step * i)
                  .toList());
      for (int round = 0; round < 20; round++) {
        int size = 1 + random.nextInt(400);
        VectorBatch batch =
            new VectorBatch(
                size,
                new DictionaryVector(size, entries, random.ints(size, 1, entryCount).toArray()));
        assertThat(run(compiled, batch)).isEqualTo(run(interpreted, batch));
      }
    }
  }

  @Test
  void manyExpressionsKeepNoResultsForALargeDictionary() {
    String[] projections =
        IntStream.range(0, 200).mapToObj(i -> "instr(a, '" + i + "') > 0").toArray(String[]::new);
    BatchProcessor processor =
        processor(ExpressionCompiler.compilingAfter(100), "true", projections);
    FlatVector entries = dictionary(Collections.nCopies(DictionaryProjection.MAX_ENTRIES, "7"));
    VectorBatch batch = new VectorBatch(1, new DictionaryVector(1, entries, new int[1]));
    List<Object> first = run(processor, batch);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    List<Object> second = run(processor, batch);
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(16 << 20);
    assertThat(second).isEqualTo(first);
  }

  @Test
  void sharedResultsOfColumnFunctionsRespectTheSizeLimit() {
    int length = 200_000;
    int size = BytesBuilder.MAX_BYTES / length + 1;
    BatchProcessor processor =
        processor(
            ExpressionCompiler.compiling(),
            "true",
            "array_join(split(a, ''), '" + "-".repeat(length / 400) + "')");
    FlatVector entries = dictionary(List.of("x".repeat(400)));
    VectorBatch batch = new VectorBatch(size, new DictionaryVector(size, entries, new int[size]));
    assertThatThrownBy(() -> processor.project(batch, IntStream.range(0, size).toArray(), size))
        .hasMessageContaining("too large");
  }

  @Test
  void aFailedProjectionLeavesNoResultsBehind() {
    BatchProcessor processor =
        processor(
            ExpressionCompiler.compiling(), "true", "if(assert_true(a <> 'y') is null, a, '')");
    FlatVector entries = dictionary(List.of("x", "y"));
    Vector withY = new DictionaryVector(8, entries, new int[] {1, 0, 0, 0, 0, 0, 0, 0});
    assertThatThrownBy(() -> run(processor, new VectorBatch(8, withY)))
        .isInstanceOf(NyalaException.class);
    assertThat(run(processor, new VectorBatch(8, new DictionaryVector(8, entries, new int[8]))))
        .hasSize(8)
        .containsOnly("x");
  }

  @Test
  void rowsShareShortResultsOnly() {
    VectorBatch batch =
        new VectorBatch(4, new DictionaryVector(4, dictionary(List.of("x", "y")), new int[4]));
    VectorBatch result =
        processor(ExpressionCompiler.compiling(), "true", "repeat(a, 256)", "repeat(a, 257)")
            .project(batch, new int[] {0, 1, 2, 3}, 4);
    assertThat(result.column(0)).isInstanceOf(DictionaryVector.class);
    assertThat(result.column(1)).isInstanceOf(BytesVector.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"upper(a)", "coalesce(a, '')"})
  void rowsShareAtMost32KibPerColumn(String projection) {
    assertThat(projectEntriesOf256Bytes(projection, 128)).isInstanceOf(DictionaryVector.class);
    assertThat(projectEntriesOf256Bytes(projection, 129)).isInstanceOf(BytesVector.class);
  }

  private static Vector projectEntriesOf256Bytes(String projection, int entryCount) {
    FlatVector entries =
        dictionary(IntStream.range(0, entryCount).mapToObj("%256s"::formatted).toList());
    int[] rows = IntStream.range(0, 2 * entryCount).toArray();
    int[] ids = Arrays.stream(rows).map(row -> row % entryCount).toArray();
    VectorBatch batch =
        new VectorBatch(rows.length, new DictionaryVector(rows.length, entries, ids));
    return processor(ExpressionCompiler.compiling(), "true", projection)
        .project(batch, rows, rows.length)
        .column(0);
  }

  /** Entry 0 stands for a value of rows that a policy has removed. */
  private FlatVector randomDictionary() {
    List<String> values = Arrays.asList("hidden", "x", "y", "xyz", "", null);
    Collections.shuffle(values.subList(1, values.size()), random);
    return dictionary(values.subList(0, random.nextInt(2, values.size() + 1)));
  }

  private static FlatVector dictionary(List<String> values) {
    return Literals.toVector(
        DataType.STRING,
        values.stream().map(value -> new Literal(DataType.STRING, value)).toList());
  }

  private static BatchProcessor processor(
      ExpressionCompiler compiler, String filter, String... projections) {
    return compiler.createProcessor(
        Optional.of(ExpressionParser.parse(filter, COLUMNS)),
        Arrays.stream(projections).map(text -> ExpressionParser.parse(text, COLUMNS)).toList(),
        CONTEXT);
  }

  private static List<Object> run(BatchProcessor processor, VectorBatch batch) {
    int[] rows = new int[batch.size()];
    VectorBatch result = processor.project(batch, rows, processor.filter(batch, rows));
    List<Object> values = new ArrayList<>();
    for (int i = 0; i < result.columnCount(); i++) {
      Vector column = result.column(i);
      for (int row = 0; row < result.size(); row++) {
        values.add(
            Literals.readValue(
                column,
                row,
                column.kind() == PhysicalKind.BYTES ? DataType.STRING : DataType.BOOLEAN));
      }
    }
    return values;
  }
}
