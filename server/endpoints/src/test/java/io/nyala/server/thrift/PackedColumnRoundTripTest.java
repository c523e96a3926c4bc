package io.nyala.server.thrift;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.config.Pools;
import io.nyala.semantics.cast.NumberText;
import io.nyala.semantics.text.DateText;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.server.operation.OperationLimits;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.statement.ResultSchema.ResultColumn;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.math.BigInteger;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TimeZone;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Reads packed columns with Nyala's driver. */
final class PackedColumnRoundTripTest {
  private static final List<Getter> GETTERS =
      List.of(
          rows -> rows.getString(1),
          rows -> rows.getObject(1),
          rows -> rows.getBoolean(1),
          rows -> rows.getByte(1),
          rows -> rows.getShort(1),
          rows -> rows.getInt(1),
          rows -> rows.getLong(1),
          rows -> rows.getFloat(1),
          rows -> rows.getDouble(1),
          rows -> rows.getBigDecimal(1),
          rows -> rows.getDate(1),
          rows -> rows.getTime(1),
          rows -> rows.getTimestamp(1),
          rows -> Arrays.toString(rows.getBytes(1)),
          rows ->
              rows.getDate(1, Calendar.getInstance(TimeZone.getTimeZone(ZoneOffset.ofHours(9)))),
          rows -> rows.getObject(1, LocalDate.class),
          rows -> rows.getObject(1, LocalDateTime.class),
          rows -> rows.getObject(1, BigInteger.class),
          ResultSet::wasNull);

  private static volatile OneColumn nextResult;
  private static TestEndpoint endpoint;
  private static OwnDriver driver;
  private static Connection connection;

  private final Random random = new Random(11);

  private interface Getter {
    @Nullable Object get(ResultSet rows) throws SQLException;
  }

  private record OneColumn(DataType type, Vector vector) implements CompiledStatement {
    @Override
    public Optional<ResultSchema> schema() {
      return Optional.of(new ResultSchema(List.of(new ResultColumn("c", type, ""))));
    }

    @Override
    public long run(ResultConsumer consumer, CancellationToken cancellation) {
      consumer.accept(new VectorBatch(vector.size(), new Vector[] {vector}));
      return -1;
    }
  }

  @BeforeAll
  static void start() throws Exception {
    endpoint =
        new TestEndpoint(
            (session, queryId, text, listener) -> nextResult,
            new TestEndpoint.SmallCatalog(),
            new OperationLimits(
                1 << 20, 256 << 10, 10, 10, 1_000, Duration.ofDays(1), Pools.ONE_PER_USER));
    driver = new OwnDriver();
    connection =
        driver.connect(
            "jdbc:nyala://localhost:%d/;principal=%s@NYALA.TEST;user.principal=alice;keytab=%s"
                .formatted(
                    endpoint.port(), TestEndpoint.SERVICE, TestEndpoint.REALM.keytab("alice")));
  }

  @AfterAll
  static void stop() throws Exception {
    connection.close();
    driver.close();
    endpoint.close();
  }

  @Test
  void integersAndTextsKeepTheirValues() throws SQLException {
    for (int rowCount : new int[] {0, 1, 3000}) {
      for (ColumnSample sample : ColumnSample.createAll(rowCount, random)) {
        assertThat(read(sample.type(), sample, rows -> rows.getObject(1)))
            .isEqualTo(sample.values());
      }
    }
  }

  @Test
  void aTextCanBeLargerThanAPage() throws SQLException {
    String text = "abc".repeat(400_000);
    ColumnSample sample = new ColumnSample(DataType.STRING, List.of(text));
    assertThat(read(DataType.STRING, sample, rows -> text.equals(rows.getString(1))))
        .containsExactly(true);
  }

  @Test
  void gettersReadDecimalsAsInHivesForm() throws SQLException {
    for (int scale : new int[] {0, 2, 18}) {
      assertSameAsHivesForm(
          ColumnSample.create(
              new DataType.DecimalType(18, scale),
              200,
              random,
              () -> random.nextLong() >> random.nextInt(4, 64)));
    }
  }

  @Test
  void gettersReadDatesAsInHivesForm() throws SQLException {
    // The first rows make the driver start its cache of dates.
    List<@Nullable Object> days = new ArrayList<>(Collections.nCopies(500, 1L));
    for (String date :
        List.of(
            "0000-01-01", "0000-02-29", "0001-01-01", "1582-10-10", "1970-01-01", "9999-12-31")) {
      long day = LocalDate.parse(date).toEpochDay();
      days.addAll(Arrays.asList(day - 1, day, day + 1, null));
    }
    days.addAll(List.of((long) Integer.MIN_VALUE, (long) Integer.MAX_VALUE));
    assertSameAsHivesForm(new ColumnSample(DataType.DATE, days));
  }

  /** The sum of a date and an interval can be such a date. */
  @Test
  void datesBeyond32BitsCanBeRead() throws SQLException {
    for (long day : new long[] {Integer.MIN_VALUE - 1L, Integer.MAX_VALUE + 1L, 1L << 40}) {
      assertSameAsHivesForm(new ColumnSample(DataType.DATE, List.of(0L, day)));
    }
  }

  /** The server sends decimals and dates in Hive's form if their vector already holds texts. */
  private void assertSameAsHivesForm(ColumnSample sample) throws SQLException {
    List<@Nullable Object> texts = new ArrayList<>();
    for (Object value : sample.values()) {
      texts.add(value == null ? null : format(sample.type(), (Long) value));
    }
    Getter all = PackedColumnRoundTripTest::callAllGetters;
    assertThat(read(sample.type(), sample, all))
        .hasSameSizeAs(texts)
        .zipSatisfy(
            read(sample.type(), new ColumnSample(DataType.STRING, texts), all),
            (packed, expected) -> assertThat(packed).isEqualTo(expected));
  }

  private static String format(DataType type, long value) {
    BytesBuilder text = new BytesBuilder();
    if (type instanceof DataType.DecimalType decimal) {
      NumberText.appendDecimal(value, decimal.scale(), text);
    } else {
      DateText.appendDate(value, text);
    }
    return new String(text.array(), 0, text.size(), UTF_8);
  }

  private static List<Object> callAllGetters(ResultSet rows) {
    List<Object> outcomes = new ArrayList<>();
    for (Getter getter : GETTERS) {
      try {
        Object value = getter.get(rows);
        outcomes.add(Arrays.asList(value, String.valueOf(value)));
      } catch (SQLException e) {
        outcomes.add(e.getSQLState() + " " + e.getMessage());
      }
    }
    return outcomes;
  }

  private List<@Nullable Object> read(DataType type, ColumnSample sample, Getter getter)
      throws SQLException {
    nextResult = new OneColumn(type, sample.toVector(random));
    List<@Nullable Object> values = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("select c")) {
      while (rows.next()) {
        values.add(getter.get(rows));
      }
    }
    return values;
  }
}
