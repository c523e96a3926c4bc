package io.nyala.server.thrift;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.PhysicalKind;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LongVector;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The visible values of a column. Each value is a Long, a String or null. */
record ColumnSample(DataType type, List<@Nullable Object> values) {
  /** Returns columns with numbers of each width, and with few and many distinct texts. */
  static List<ColumnSample> createAll(int rowCount, Random random) {
    List<Supplier<Object>> texts =
        List.of(
            () -> "a\0".repeat(random.nextInt(3)),
            () -> "grün ".repeat(random.nextInt(9)),
            () -> "text " + random.nextInt(rowCount / 16 + 1),
            () -> "ü".repeat(random.nextInt(200)));
    List<ColumnSample> samples = new ArrayList<>();
    texts.forEach(text -> samples.add(create(DataType.STRING, rowCount, random, text)));
    IntStream.range(0, Long.BYTES)
        .forEach(
            unusedBytes ->
                samples.add(
                    create(
                        DataType.BIGINT,
                        rowCount,
                        random,
                        () -> random.nextLong() >> (8 * unusedBytes))));
    return samples;
  }

  /** Returns a column in which about every eighth value is NULL. */
  static ColumnSample create(DataType type, int rowCount, Random random, Supplier<Object> next) {
    return new ColumnSample(
        type,
        Stream.generate(() -> random.nextInt(8) == 0 ? null : next.get()).limit(rowCount).toList());
  }

  ColumnSample range(int from, int to) {
    return new ColumnSample(type, values.subList(from, to));
  }

  /** Returns the values as a vector, with random bytes in NULL slots and between strings. */
  FlatVector toVector(Random random) {
    int size = values.size();
    boolean[] nulls = new boolean[size];
    long[] numbers = new long[size];
    int[] starts = new int[size];
    int[] lengths = new int[size];
    ByteArrayOutputStream data = new ByteArrayOutputStream();
    for (int i = 0; i < size; i++) {
      Object value = values.get(i);
      nulls[i] = value == null;
      numbers[i] = value instanceof Long number ? number : random.nextLong();
      byte[] bytes =
          (value instanceof String text ? text : "?".repeat(random.nextInt(12))).getBytes(UTF_8);
      if (random.nextBoolean()) {
        data.write(random.nextInt());
      }
      starts[i] = data.size();
      lengths[i] = bytes.length;
      data.writeBytes(bytes);
    }
    return type.physical() == PhysicalKind.LONG
        ? new LongVector(size, nulls, numbers)
        : new BytesVector(size, nulls, data.toByteArray(), starts, lengths);
  }
}
