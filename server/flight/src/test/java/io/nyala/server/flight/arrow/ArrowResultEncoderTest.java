package io.nyala.server.flight.arrow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.semantics.vector.Literals;
import io.nyala.server.operation.ResultPage;
import io.nyala.server.operation.ResultPage.Slice;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.statement.ResultSchema.ResultColumn;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.ArrayType;
import io.nyala.spi.type.DataType.CharType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.DataType.MapType;
import io.nyala.spi.type.TimestampValue;
import io.nyala.spi.vector.ArrayVector;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.ConstantVector;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.arrow.flight.sql.FlightSqlColumnMetadata;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.OutOfMemoryException;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ArrowStreamWriter;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class ArrowResultEncoderTest {
  private static final int SEEDS = Integer.getInteger("nyala.arrow.seeds", 150);

  private final BufferAllocator allocator = new RootAllocator();

  @AfterEach
  void noMemoryIsLeft() {
    allocator.close();
  }

  @Test
  @Tag("ci")
  void randomValuesArriveAndNothingElseInfluencesTheBytes() throws IOException {
    for (int seed = 0; seed < SEEDS; seed++) {
      RandomColumns source = new RandomColumns(new Random(seed));
      List<DataType> types = Stream.generate(() -> source.type(3)).limit(3).toList();
      List<List<Object>> rows =
          Stream.generate(() -> types.stream().map(source::value).toList())
              .limit(source.random().nextInt(1, 90))
              .toList();
      int limit = 1 << source.random().nextInt(6, 16);
      assertThat(encodeAndCheck(types, rows, limit, 2L * seed))
          .as("seed %d, %s", seed, types)
          .isEqualTo(encodeAndCheck(types, rows, limit, 2L * seed + 1));
    }
  }

  /** Returns the IPC stream of the rows, after it has compared each batch with them. */
  private byte[] encodeAndCheck(List<DataType> types, List<List<Object>> rows, int limit, long seed)
      throws IOException {
    ResultSchema schema = schemaOf(types);
    ArrowResultEncoder encoder = new ArrowResultEncoder(schema, TimestampUnit.MICROS, limit);
    encoder.startPage(new ResultPage(schema, 0, randomSlices(types, rows, seed)));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    int next = 0;
    try (VectorSchemaRoot root = VectorSchemaRoot.create(encoder.schema(), allocator);
        ArrowStreamWriter stream = new ArrowStreamWriter(root, null, bytes)) {
      while (encoder.hasNextBatch()) {
        long size = encoder.nextBatchBytes();
        try (ArrowBuf usedBefore = allocator.buffer(size)) {
          usedBefore.setBytes(0, randomBytes(new Random(seed), (int) size));
        }
        int count = encoder.writeNextBatch(root, allocator);
        assertThat(allocator.getAllocatedMemory())
            .isEqualTo(size == 0 ? 0 : allocator.getRoundingPolicy().getRoundedSize(size));
        assertThat(count == 1 || size <= limit + 32L * layoutCount(types)).isTrue();
        for (int row = 0; row < count; row++, next++) {
          List<Literal> actual = new ArrowParameters().read(root, row);
          for (int i = 0; i < types.size(); i++) {
            assertThat(actual.get(i).value())
                .as("seed %d, row %d, %s", seed / 2, next, types.get(i))
                .isEqualTo(asSent(types.get(i), rows.get(next).get(i)));
          }
        }
        stream.writeBatch();
        root.clear();
      }
    }
    assertThat(next).isEqualTo(rows.size());
    return bytes.toByteArray();
  }

  private static int layoutCount(List<DataType> types) {
    return types.stream().mapToInt(type -> 1 + layoutCount(type.children())).sum();
  }

  private static byte[] randomBytes(Random random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  /** Cuts the rows into slices. Each slice lies between two other rows of its batch. */
  private static List<Slice> randomSlices(
      List<DataType> types, List<List<Object>> rows, long seed) {
    RandomColumns source = new RandomColumns(new Random(~seed));
    List<Slice> slices = new ArrayList<>();
    for (int from = 0; from < rows.size(); ) {
      int count = Math.min(source.random().nextInt(40), rows.size() - from);
      int margin = source.random().nextInt(2);
      Vector[] columns = new Vector[types.size()];
      for (int i = 0; i < columns.length; i++) {
        List<Object> values = new ArrayList<>();
        for (int row = -margin; row < count + margin; row++) {
          boolean isSelected = row >= 0 && row < count;
          values.add(isSelected ? rows.get(from + row).get(i) : source.value(types.get(i)));
        }
        Vector vector = source.vector(types.get(i), values);
        columns[i] = i == 0 ? new LazyVector(vector.size(), vector.kind(), () -> vector) : vector;
      }
      slices.add(new Slice(new VectorBatch(count + 2 * margin, columns), margin, margin + count));
      from += count;
    }
    return slices;
  }

  private static Object asSent(DataType type, Object value) {
    List<DataType> children = type.children();
    if (value instanceof String text && type instanceof CharType chars) {
      return text + " ".repeat(Math.max(0, chars.length() - (int) text.codePoints().count()));
    } else if (value instanceof Long months && type.equals(DataType.INTERVAL_YEAR_MONTH)) {
      return (months < 0 ? "-" : "") + Math.abs(months) / 12 + "-" + Math.abs(months) % 12;
    } else if (value instanceof List<?> list) {
      return IntStream.range(0, list.size())
          .mapToObj(i -> asSent(children.get(type instanceof ArrayType ? 0 : i), list.get(i)))
          .toList();
    } else if (value instanceof Map<?, ?> map) {
      Map<Object, Object> entries = new LinkedHashMap<>();
      map.forEach((k, v) -> entries.put(asSent(children.get(0), k), asSent(children.get(1), v)));
      return entries;
    }
    return value;
  }

  @Test
  void malformedTextBecomesWhatJavaDecodes() {
    Random random = new Random(1);
    int[] alphabet = {'a', 0x80, 0x90, 0xA0, 0xBF, 0xC0, 0xC3, 0xE0, 0xE8, 0xED, 0xF0, 0xF4, 0xFF};
    int size = 5000;
    byte[] data = new byte[size + 5];
    for (int i = 0; i < data.length; i++) {
      data[i] = (byte) alphabet[random.nextInt(alphabet.length)];
    }
    int[] lengths = random.ints(size, 0, 6).toArray();
    Vector texts = new BytesVector(size, null, data, IntStream.range(0, size).toArray(), lengths);
    for (DataType type : List.of(DataType.STRING, new CharType(4))) {
      try (VectorSchemaRoot root = firstBatch(type, texts, TimestampUnit.MICROS)) {
        for (int i = 0; i < size; i++) {
          String expected = (String) asSent(type, new String(data, i, lengths[i], UTF_8));
          assertThat(((VarCharVector) root.getVector(0)).get(i))
              .isEqualTo(expected.getBytes(UTF_8));
        }
      }
    }
  }

  @Test
  void malformedTextIsFoundBetweenBatchesOfAscii() {
    ResultSchema schema = schemaOf(List.of(DataType.STRING));
    List<Slice> slices = new ArrayList<>();
    for (byte value : new byte[] {'a', (byte) 0xE9, 'b'}) {
      BytesVector one = new BytesVector(1, null, new byte[] {value}, new int[1], new int[] {1});
      slices.add(new Slice(new VectorBatch(600, new ConstantVector(600, one)), 0, 600));
    }
    ArrowResultEncoder encoder = new ArrowResultEncoder(schema, TimestampUnit.MICROS);
    encoder.startPage(new ResultPage(schema, 0, slices));
    try (VectorSchemaRoot root = VectorSchemaRoot.create(encoder.schema(), allocator)) {
      assertThat(encoder.writeNextBatch(root, allocator)).isEqualTo(1800);
      assertThat(Stream.of(599, 600, 1799))
          .map(row -> new ArrowParameters().read(root, row).get(0).value())
          .containsExactly("a", "\uFFFD", "b");
    }
  }

  @Test
  void timesFitTheirUnitOrFailWithAWayOut() {
    TimestampValue last = time("9999-12-31T23:59:59.999999Z");
    TimestampValue fine = time("1969-12-31T23:59:59.123456789Z");
    assertThat(sent(DataType.TIMESTAMP, last, TimestampUnit.MICROS)).isEqualTo(last);
    assertThat(sent(DataType.TIMESTAMP, fine, TimestampUnit.NANOS)).isEqualTo(fine);
    assertThat(sent(DataType.TIMESTAMP, fine, TimestampUnit.TRUNCATED))
        .isEqualTo(time("1969-12-31T23:59:59.123456Z"));
    assertThat(sent(DataType.INTERVAL_DAY_TIME, fine, TimestampUnit.TRUNCATED))
        .isEqualTo(new TimestampValue(-1, 123_457_000));
    assertThatThrownBy(() -> sent(DataType.TIMESTAMP, fine, TimestampUnit.MICROS))
        .hasMessageContainingAll("'c0'", "SET nyala.flight.timestamps=nanos");
    for (TimestampValue far : List.of(last, time("1677-09-21T00:12:43Z"))) {
      assertThatThrownBy(() -> sent(DataType.TIMESTAMP, far, TimestampUnit.NANOS))
          .hasMessageContaining("SET nyala.flight.timestamps=micros");
    }
  }

  @Test
  void aNullKeyIsRefusedButAnEmptyMapOfVoidKeysIsNot() {
    for (DataType key : List.of(DataType.INT, DataType.VOID)) {
      MapType type = new MapType(key, DataType.INT);
      assertThat(sent(type, Map.of(), TimestampUnit.MICROS)).isEqualTo(Map.of());
      assertThatThrownBy(() -> sent(type, Collections.singletonMap(null, 1L), TimestampUnit.MICROS))
          .hasMessageContainingAll("NULL key", "map_keys");
    }
  }

  @Test
  void repeatedLargeValuesAreMeasuredBeforeMemoryIsTaken() {
    Literal large = new Literal(DataType.BINARY, "x".repeat(3 << 20));
    ArrowResultEncoder encoder =
        encoderOf(DataType.BINARY, Literals.toVector(large, 4096), TimestampUnit.MICROS);
    assertThat(encoder.nextBatchBytes()).isEqualTo((3 << 20) + 16);
    try (VectorSchemaRoot root = VectorSchemaRoot.create(encoder.schema(), allocator)) {
      allocator.setLimit(1 << 20);
      assertThatThrownBy(() -> encoder.writeNextBatch(root, allocator))
          .isInstanceOf(OutOfMemoryException.class);
      allocator.setLimit(4 << 20);
      assertThat(encoder.writeNextBatch(root, allocator)).isEqualTo(1);
      assertThat(encoder.writeNextBatch(root, allocator)).isEqualTo(1);
    }
    int copies = 100_000_000;
    Vector terabytes =
        new ConstantVector(
            1,
            new ArrayVector(
                1, null, new int[1], new int[] {copies}, Literals.toVector(large, copies)));
    assertThatThrownBy(
            encoderOf(new ArrayType(DataType.BINARY), terabytes, TimestampUnit.MICROS)
                ::nextBatchBytes)
        .hasMessageContaining("more than 1 GiB");
  }

  @Test
  void columnsHaveDistinctNamesAndFlightSqlMetadata() {
    DecimalType type = new DecimalType(12, 2);
    ResultSchema schema =
        new ResultSchema(
            Stream.of("a", "a", "a_1", "a").map(name -> new ResultColumn(name, type, "")).toList());
    List<Field> fields = ArrowSchemas.of(schema, TimestampUnit.MICROS).getFields();
    assertThat(fields).extracting(Field::getName).containsExactly("a", "a_2", "a_1", "a_3");
    FlightSqlColumnMetadata metadata = new FlightSqlColumnMetadata(fields.get(0).getMetadata());
    assertThat(List.of(metadata.getTypeName(), metadata.getPrecision(), metadata.getScale()))
        .isEqualTo(List.of("DECIMAL", 12, 2));
  }

  @Test
  void zonesHaveNamesThatClientsKnow() {
    assertThat(Stream.of("Z", "Europe/Paris", "GMT+2", "-08:00", "UTC+05:30"))
        .map(id ->
            ArrowSchemas.field("t", DataType.TIMESTAMPLOCALTZ, ZoneId.of(id), TimestampUnit.MICROS))
        .map(field -> ((ArrowType.Timestamp) field.getType()).getTimezone())
        .containsExactly("UTC", "Europe/Paris", "Etc/GMT-2", "Etc/GMT+8", "+05:30");
  }

  private static TimestampValue time(String text) {
    Instant instant = Instant.parse(text);
    return new TimestampValue(instant.getEpochSecond(), instant.getNano());
  }

  private Object sent(DataType type, Object value, TimestampUnit unit) {
    try (VectorSchemaRoot root =
        firstBatch(type, Literals.toVector(new Literal(type, value)), unit)) {
      return new ArrowParameters().read(root, 0).get(0).value();
    }
  }

  private VectorSchemaRoot firstBatch(DataType type, Vector column, TimestampUnit unit) {
    ArrowResultEncoder encoder = encoderOf(type, column, unit);
    VectorSchemaRoot root = VectorSchemaRoot.create(encoder.schema(), allocator);
    encoder.writeNextBatch(root, allocator);
    return root;
  }

  private static ArrowResultEncoder encoderOf(DataType type, Vector column, TimestampUnit unit) {
    ResultSchema schema = schemaOf(List.of(type));
    ArrowResultEncoder encoder = new ArrowResultEncoder(schema, unit);
    Slice all = new Slice(new VectorBatch(column.size(), column), 0, column.size());
    encoder.startPage(new ResultPage(schema, 0, List.of(all)));
    return encoder;
  }

  static ResultSchema schemaOf(List<DataType> types) {
    return new ResultSchema(
        IntStream.range(0, types.size())
            .mapToObj(i -> new ResultColumn("c" + i, types.get(i), ""))
            .toList());
  }
}
