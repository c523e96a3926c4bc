package io.nyala.semantics.split;

import static io.nyala.spi.type.DataType.STRING;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.compile.BatchProcessor;
import io.nyala.semantics.compile.ExpressionCompiler;
import io.nyala.semantics.function.ColumnCall;
import io.nyala.semantics.function.ColumnKernel;
import io.nyala.semantics.interpret.ConstantFolder;
import io.nyala.semantics.interpret.Interpreter;
import io.nyala.semantics.support.ExpressionParser;
import io.nyala.semantics.support.RandomTexts;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.vector.FlatVectorBuilder;
import io.nyala.semantics.vector.Literals;
import io.nyala.semantics.vector.ValueComparison;
import io.nyala.semantics.vector.ValueSizeEstimates;
import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.vector.ArrayVector;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.Selection;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares split and str_to_map with {@link String#split}. */
final class SplitKernelsTest {
  private static final EvaluationContext CONTEXT =
      new EvaluationContext(Instant.EPOCH, ZoneOffset.UTC, "u", 1);
  private static final List<String> SIMPLE =
      List.of(
          ",",
          ":",
          "\\|",
          "\\.",
          "[|]",
          "[.]",
          "::",
          "a,",
          "，",
          "😀",
          "\t",
          "\\t",
          "\\001",
          "\0",
          "\\u0001",
          "\\x2c",
          "[,;]",
          ",|;",
          "\\s+",
          "\\s",
          " +",
          "[\\s,-]+",
          "[&=]");
  private static final List<String> OTHER =
      List.of("", "|", ".", "a*", "\\W+", "(?=,)", "^a", "[^a]");

  private final Random random = new Random(1);

  @Test
  void splitAgreesWithJava() {
    ColumnKernel kernel = SplitKernels.split();
    for (int round = 0; round < 600; round++) {
      Vector texts = randomTexts();
      Vector patterns = randomPatterns(texts.size());
      VectorView result = VectorView.of(kernel.evaluate(call(texts, patterns)));
      for (int row = 0; row < texts.size(); row++) {
        String text = text(texts, row);
        String pattern = text(patterns, row);
        assertThat(result.isNull(row)).isEqualTo(text == null || pattern == null);
        if (text != null && pattern != null) {
          assertThat(elements(result, row, 0))
              .as("'%s' at '%s'", text, pattern)
              .isEqualTo(
                  Arrays.stream(text.split(pattern, -1)).map(SplitKernelsTest::encode).toList());
        }
      }
    }
  }

  /** The interpreter always splits the whole text. */
  @Test
  void subscriptsSeeThePartsThatTheyNeed() {
    Map<String, Expression> columns =
        Map.of(
            "t",
            new Expression.ColumnReference(0, STRING),
            "p",
            new Expression.ColumnReference(1, STRING));
    for (String calls : List.of("S0", "S2;S0", "S1;size(S)", "size(S);S1", "concat(S0, S3)")) {
      List<Expression> projections =
          Arrays.stream(
                  calls.replaceAll("S(\\d)", "index(S, $1)").replace("S", "split(t, p)").split(";"))
              .map(call -> ConstantFolder.foldForAllQueries(ExpressionParser.parse(call, columns)))
              .toList();
      BatchProcessor processor =
          ExpressionCompiler.compiling().createProcessor(Optional.empty(), projections, CONTEXT);
      for (int round = 0; round < 200; round++) {
        Vector texts = randomTexts();
        VectorBatch batch = new VectorBatch(texts.size(), texts, randomPatterns(texts.size()));
        VectorBatch result =
            processor.project(batch, Selection.allPositions(batch.size()), batch.size());
        for (int i = 0; i < projections.size(); i++) {
          VectorView expected =
              VectorView.of(Interpreter.evaluate(projections.get(i), batch, CONTEXT));
          for (int row = 0; row < batch.size(); row++) {
            assertThat(
                    ValueComparison.isNotDistinct(
                        expected, row, VectorView.of(result.column(i)), row))
                .as(calls)
                .isTrue();
          }
        }
      }
    }
  }

  @Test
  void aConstantSubscriptEndsTheSplit() {
    // All parts together would exceed the size limit.
    Expression first =
        ExpressionParser.parse(
            "index(split(t, ','), 1)", Map.of("t", new Expression.ColumnReference(0, STRING)));
    VectorBatch result =
        ExpressionCompiler.compiling()
            .createProcessor(
                Optional.empty(), List.of(ConstantFolder.foldForAllQueries(first)), CONTEXT)
            .project(
                new VectorBatch(4096, constant("a,b" + ",".repeat(100_000), 4096)),
                Selection.allPositions(4096),
                4096);
    assertThat(text(result.column(0), 4095)).isEqualTo("b");
  }

  @Test
  void strToMapAgreesWithJava() {
    ColumnKernel kernel = SplitKernels.strToMap();
    for (int round = 0; round < 600; round++) {
      Vector texts = randomTexts();
      Vector outer = randomPatterns(texts.size());
      Vector inner = randomPatterns(texts.size());
      VectorView result = VectorView.of(kernel.evaluate(call(texts, outer, inner)));
      for (int row = 0; row < texts.size(); row++) {
        String text = text(texts, row);
        String first = text(outer, row);
        String second = text(inner, row);
        assertThat(result.isNull(row)).isEqualTo(first == null || second == null);
        if (text != null && first != null && second != null) {
          assertMap(result, row, text, first, second);
        }
      }
    }
  }

  @Test
  void largeMapsKeepTheLastValueOfAKey() {
    String text =
        IntStream.range(0, 2000)
            .mapToObj(i -> random.nextInt(300) + (i % 3 == 0 ? "" : ":" + i))
            .collect(Collectors.joining(","));
    Vector result = SplitKernels.strToMap().evaluate(call(constant(text, 2)));
    assertMap(VectorView.of(result), 1, text, ",", ":");
  }

  @Test
  void simplePatternsMatchLikeJava() {
    SIMPLE.forEach(pattern -> assertThat(SimplePattern.tryParse(range(pattern))).isNotNull());
    String[] tokens = "[ ] [ ] \\ \\ | + - & ^ , . a s t x u 0 1 4 00 2c é * ( { }".split(" ", -1);
    String text = "a,,a-]&&^[\\|+.stxu014 2c\t\013\1\4é*({}\n,a!a\0";
    byte[] bytes = text.getBytes(UTF_8);
    for (int i = 0; i < 100_000; i++) {
      StringBuilder pattern = new StringBuilder(i % 3 == 0 ? "[" : "");
      random.ints(1 + random.nextInt(5), 0, tokens.length).forEach(k -> pattern.append(tokens[k]));
      pattern.append(i % 3 == 0 ? "]" : "");
      SimplePattern simple = SimplePattern.tryParse(range(pattern.toString()));
      if (simple != null) {
        TextParts parts = new TextParts(0);
        simple.split(bytes, 0, bytes.length, Integer.MAX_VALUE, parts);
        VectorView view = VectorView.of(parts.build(bytes));
        assertThat(IntStream.range(0, parts.size()).mapToObj(view::text).toList())
            .as("%s", pattern)
            .isEqualTo(List.of(Pattern.compile(pattern.toString()).split(text, -1)));
      }
    }
  }

  /** The other bytes of the array can belong to rows that a row filter hides. */
  @Test
  void partsShareTheInputButCountOnlyTheirOwnBytes() {
    byte[] data = ("ab,c" + "x".repeat(100_000)).getBytes(UTF_8);
    Vector texts = new BytesVector(1, null, data, new int[1], new int[] {4});
    ArrayVector result = (ArrayVector) SplitKernels.split().evaluate(call(texts, constant(",", 1)));
    assertThat(((BytesVector) result.elements()).data()).isSameAs(data);
    assertThat(ValueSizeEstimates.bytesIfCopied(result)).isBetween(3L, 30L);
  }

  private static void assertMap(VectorView maps, int row, String text, String outer, String inner) {
    String[] entries = text.split(outer, 0);
    Map<String, @Nullable String> expected = new LinkedHashMap<>();
    for (String entry : entries) {
      String[] pair = new String(entry.getBytes(UTF_8), UTF_8).split(inner, 2);
      expected.put(encode(pair[0]), pair.length == 2 ? encode(pair[1]) : null);
    }
    assertThat(List.of(elements(maps, row, 0), elements(maps, row, 1)))
        .as("'%s' at '%s' and '%s'", text, outer, inner)
        .isEqualTo(List.of(new ArrayList<>(expected.keySet()), new ArrayList<>(expected.values())));
  }

  private Vector randomTexts() {
    int size = 1 + random.nextInt(12);
    boolean mayBeMalformed = random.nextInt(3) == 0;
    FlatVectorBuilder texts = new FlatVectorBuilder(STRING, size);
    for (int row = 0; row < size; row++) {
      byte[] text = RandomTexts.bytes(random, random.nextBoolean() ? 8 : 150, mayBeMalformed);
      if (random.nextInt(10) == 0) {
        texts.setNull(row);
      } else {
        texts.setBytes(row, text, 0, text.length);
      }
    }
    return random.nextBoolean()
        ? texts.build()
        : Selection.rows(texts.build(), random.ints(10, 0, size).toArray());
  }

  private Vector randomPatterns(int size) {
    if (random.nextInt(4) > 0) {
      return constant(randomPattern(), size);
    }
    return Literals.toVector(
        STRING,
        IntStream.range(0, size).mapToObj(i -> new Literal(STRING, randomPattern())).toList());
  }

  private @Nullable String randomPattern() {
    List<String> patterns = random.nextInt(4) == 0 ? OTHER : SIMPLE;
    return random.nextInt(30) == 0 ? null : patterns.get(random.nextInt(patterns.size()));
  }

  private static Vector constant(@Nullable String text, int size) {
    return Literals.toVector(new Literal(STRING, text), size);
  }

  private static ColumnCall call(Vector... arguments) {
    return new ColumnCall(
        Collections.nCopies(arguments.length, STRING),
        STRING,
        List.of(arguments),
        arguments[0].size(),
        CONTEXT);
  }

  private static ByteRange range(String text) {
    return ByteRange.ofLiteral(text.getBytes(UTF_8));
  }

  private static @Nullable String text(Vector vector, int row) {
    return (String) Literals.readValue(vector, row, STRING);
  }

  /** Returns one character for each byte, so that a comparison sees malformed bytes. */
  private static String encode(String text) {
    return new String(text.getBytes(UTF_8), ISO_8859_1);
  }

  private static List<@Nullable String> elements(VectorView view, int row, int child) {
    List<@Nullable String> elements = new ArrayList<>();
    ByteRange element = new ByteRange();
    for (int i = view.start(row); i < view.start(row) + view.length(row); i++) {
      view.child(child).read(i, element);
      elements.add(
          view.child(child).isNull(i) ? null : new String(element.toByteArray(), ISO_8859_1));
    }
    return elements;
  }
}
