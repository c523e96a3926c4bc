package io.nyala.semantics.compile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.support.ExpressionParser;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.vector.Literals;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.VectorBatch;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Texts that are short enough each, but not all together. */
class LargeTextsTest {
  private static final EvaluationContext CONTEXT =
      new EvaluationContext(Instant.EPOCH, ZoneOffset.UTC, "u", 1);

  private static VectorBatch lengths(long... lengths) {
    return new VectorBatch(lengths.length, new LongVector(lengths.length, null, lengths));
  }

  private static String last(BatchProcessor processor, VectorBatch batch) {
    int[] rows = new int[batch.size()];
    for (int i = 0; i < rows.length; i++) {
      rows[i] = i;
    }
    VectorBatch result = processor.project(batch, rows, rows.length);
    return String.valueOf(Literals.readValue(result.column(0), rows.length - 1, DataType.STRING));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "true  | greatest(repeat('a', n), repeat('b', n), repeat('c', n), repeat('d', n))",
        "false | greatest(repeat('a', n), repeat('b', n), repeat('c', n), repeat('d', n))",
        "true  | greatest('d', repeat('a', n), lower(greatest(repeat('b', n), repeat('c', n))))",
        "false | greatest('d', repeat('a', n), lower(greatest(repeat('b', n), repeat('c', n))))",
      })
  @Tag("ci")
  void areRefusedAndLeaveRoom(boolean compiled, String text) {
    ExpressionCompiler compiler =
        compiled ? ExpressionCompiler.compiling() : ExpressionCompiler.interpreting();
    BatchProcessor processor =
        compiler.createProcessor(
            Optional.empty(),
            List.of(
                ExpressionParser.parse(text, Map.of("n", new ColumnReference(0, DataType.INT)))),
            CONTEXT);
    for (int time = 0; time < 3; time++) {
      assertThatThrownBy(() -> last(processor, lengths(BytesBuilder.MAX_BYTES)))
          .isInstanceOfSatisfying(
              NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.BATCH_TOO_LARGE))
          .hasMessageContaining("texts that expressions create");
      assertThat(last(processor, lengths(BytesBuilder.MAX_BYTES / 8, 1))).isEqualTo("d");
    }
  }

  /** In one row, of which each value is short enough. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void columnsCountTogether(boolean compiled) {
    ExpressionCompiler compiler =
        compiled ? ExpressionCompiler.compiling() : ExpressionCompiler.interpreting();
    Map<String, Expression> columns = Map.of("n", new ColumnReference(0, DataType.INT));
    List<Expression> texts =
        IntStream.range(0, 5)
            .mapToObj(i -> ExpressionParser.parse("repeat('" + i + "', n)", columns))
            .toList();
    BatchProcessor processor = compiler.createProcessor(Optional.empty(), texts, CONTEXT);
    assertThatThrownBy(() -> last(processor, lengths(BytesBuilder.MAX_BYTES / 2)))
        .hasMessageContaining("texts that expressions create");
    assertThat(last(processor, lengths(2))).isEqualTo("00");
  }

  /** The third text is the last that is built, so the error of the fourth does not occur. */
  @Test
  void columnsThatShareWorkCountTogetherBeforeTheyAreCompiled() {
    Map<String, Expression> columns = Map.of("n", new ColumnReference(0, DataType.INT));
    List<Expression> texts =
        Stream.of("'a'", "'b'", "'c'", "'too long'")
            .map(text -> ExpressionParser.parse("repeat(" + text + ", abs(n))", columns))
            .toList();
    BatchProcessor processor =
        ExpressionCompiler.compilingAfter(1000).createProcessor(Optional.empty(), texts, CONTEXT);
    assertThatThrownBy(() -> last(processor, lengths(BytesBuilder.MAX_BYTES * 3L / 4)))
        .hasMessageContaining("texts that expressions create");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void conditionsGuardAgainstThem(boolean compiled) {
    ExpressionCompiler compiler =
        compiled ? ExpressionCompiler.compiling() : ExpressionCompiler.interpreting();
    Expression guarded =
        ExpressionParser.parse(
            "if(n < 10, concat_ws('-', split(repeat(',', n), ',')), 'many')",
            Map.of("n", new ColumnReference(0, DataType.INT)));
    BatchProcessor processor =
        compiler.createProcessor(Optional.empty(), List.of(guarded), CONTEXT);
    assertThat(last(processor, lengths(BytesBuilder.MAX_BYTES / 2))).isEqualTo("many");
    assertThat(last(processor, lengths(2))).isEqualTo("--");
  }

  private static BatchProcessor processorOfText(String projection) {
    Map<String, Expression> columns = Map.of("t", new ColumnReference(0, DataType.STRING));
    return ExpressionCompiler.compiling()
        .createProcessor(
            Optional.empty(), List.of(ExpressionParser.parse(projection, columns)), CONTEXT);
  }

  private static VectorBatch texts(int rows, String text) {
    return new VectorBatch(rows, Literals.toVector(new Literal(DataType.STRING, text), rows));
  }

  /** An operator that waits for its turn has reserved nothing for its expressions. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "true  | repeat(t, 2)",
        "false | repeat(t, 2)",
        "true  | substr(if(length(t) > 0, upper(t), t), 2)",
        "false | substr(if(length(t) > 0, upper(t), t), 2)",
      })
  void noLargeTextOutlivesItsBatch(boolean compiled, String text) throws Exception {
    ExpressionCompiler compiler =
        compiled ? ExpressionCompiler.compiling() : ExpressionCompiler.interpreting();
    BatchProcessor processor =
        compiler.createProcessor(
            Optional.empty(),
            List.of(
                ExpressionParser.parse(text, Map.of("t", new ColumnReference(0, DataType.STRING)))),
            CONTEXT);
    int length = 2 << 20;
    assertThat(last(processor, texts(1, "a".repeat(length))).length()).isGreaterThan(length / 2);
    assertThat(reachableBytes(processor, Collections.newSetFromMap(new IdentityHashMap<>())))
        .isLessThan(length);
  }

  /** Adds up the byte arrays that an object reaches through collections and Nyala's classes. */
  private static long reachableBytes(@Nullable Object object, Set<Object> seen) throws Exception {
    if (object == null || !seen.add(object)) {
      return 0;
    }
    if (object instanceof byte[] array) {
      return array.length;
    }
    List<@Nullable Object> children = new ArrayList<>();
    if (object instanceof Object[] array) {
      Collections.addAll(children, array);
    } else if (object instanceof Collection<?> collection) {
      children.addAll(collection);
    } else if (object instanceof Map<?, ?> map) {
      children.addAll(map.values());
    }
    for (Class<?> type = object.getClass();
        type.getName().startsWith("io.nyala.");
        type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers())) {
          field.setAccessible(true);
          children.add(field.get(object));
        }
      }
    }
    long bytes = 0;
    for (Object child : children) {
      bytes += reachableBytes(child, seen);
    }
    return bytes;
  }

  @Test
  void aPartThatIsMentionedOftenCountsOnce() {
    String mentions = String.join(", ", Collections.nCopies(40, "index(split(t, ','), 1)"));
    BatchProcessor processor = processorOfText("length(coalesce(" + mentions + "))");
    int length = BytesBuilder.MAX_BYTES / 32;
    VectorBatch result =
        processor.project(texts(2, "a," + "b".repeat(length)), new int[] {0, 1}, 2);
    assertThat(Literals.readValue(result.column(0), 1, DataType.INT)).hasToString("" + length);
  }

  @Test
  void valuesOfJsonPathsNeedNotFitTogether() {
    String document = "{\"a\":\"" + "x".repeat(BytesBuilder.MAX_BYTES / 100) + "\",\"b\":\"y\"}";
    BatchProcessor processor =
        processorOfText(
            "concat(substr(get_json_object(t, '$.a'), 1, 1), get_json_object(t, '$.b'))");
    assertThat(last(processor, texts(101, document))).isEqualTo("xy");
    assertThat(last(processor, texts(2, "{\"a\":1,\"b\":2}"))).isEqualTo("12");
  }

  @Test
  void aRefusedListOfCharactersIsRefusedAgain() {
    BatchProcessor processor = processorOfText("translate('abc', t, 'x')");
    assertThat(last(processor, texts(1, "b"))).isEqualTo("axc");
    VectorBatch batch = texts(1, "a".repeat(BytesBuilder.MAX_BYTES / Integer.BYTES + 1));
    for (int time = 0; time < 2; time++) {
      assertThatThrownBy(() -> last(processor, batch)).hasMessageContaining("too large");
    }
  }
}
