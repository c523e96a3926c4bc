package io.nyala.storage.statistics;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.ByteString;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TimestampValue;
import io.nyala.spi.type.TypeKind;
import java.lang.foreign.MemorySegment;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.datasketches.kll.KllFloatsSketch;
import org.apache.hadoop.hive.metastore.api.AggrStats;
import org.apache.hadoop.hive.metastore.api.BinaryColumnStatsData;
import org.apache.hadoop.hive.metastore.api.BooleanColumnStatsData;
import org.apache.hadoop.hive.metastore.api.ColumnStatisticsData;
import org.apache.hadoop.hive.metastore.api.ColumnStatisticsObj;
import org.apache.hadoop.hive.metastore.api.Date;
import org.apache.hadoop.hive.metastore.api.DateColumnStatsData;
import org.apache.hadoop.hive.metastore.api.Decimal;
import org.apache.hadoop.hive.metastore.api.DecimalColumnStatsData;
import org.apache.hadoop.hive.metastore.api.DoubleColumnStatsData;
import org.apache.hadoop.hive.metastore.api.LongColumnStatsData;
import org.apache.hadoop.hive.metastore.api.LongColumnStatsData._Fields;
import org.apache.hadoop.hive.metastore.api.StringColumnStatsData;
import org.apache.hadoop.hive.metastore.api.Timestamp;
import org.apache.hadoop.hive.metastore.api.TimestampColumnStatsData;
import org.apache.thrift.TBase;
import org.apache.thrift.TDeserializer;
import org.apache.thrift.TException;
import org.apache.thrift.TFieldIdEnum;
import org.apache.thrift.TSerializer;
import org.apache.thrift.protocol.TCompactProtocol;
import org.jspecify.annotations.Nullable;

/**
 * Converts between {@link ColumnSummary} and the metastore's statistics objects, which have a
 * separate Thrift struct for each kind of column type.
 */
public final class HiveColumnStatistics {
  private HiveColumnStatistics() {}

  /** Returns whether Hive keeps statistics for columns of the given type. */
  public static boolean hasStatisticsForType(DataType type) {
    return ColumnGatherer.of(type, 0) != null;
  }

  /** Encodes the statistics of columns, to send them from a task to the coordinator. */
  public static ByteString encode(Map<Column, ColumnSummary> columns) {
    List<ColumnStatisticsObj> objects = new ArrayList<>();
    columns.forEach((column, summary) -> objects.add(toHive(column, summary)));
    try {
      return new ByteString(
          new TSerializer(new TCompactProtocol.Factory()).serialize(new AggrStats(objects, 1)));
    } catch (TException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Decodes the result of {@link #encode}. Returns the statistics by column name.
   *
   * @param rows number of rows that the statistics cover, 0 if unknown
   */
  public static Map<String, ColumnSummary> decode(ByteString bytes, long rows) {
    AggrStats statistics = new AggrStats();
    try {
      new TDeserializer(new TCompactProtocol.Factory())
          .deserialize(statistics, bytes.toByteArray());
    } catch (TException e) {
      throw new NyalaException(
          ErrorCode.PROTOCOL_ERROR,
          "Column statistics cannot be read: their serialized form is invalid",
          e);
    }
    Map<String, ColumnSummary> summaries = new HashMap<>();
    for (ColumnStatisticsObj object : statistics.getColStats()) {
      summaries.put(object.getColName(), fromHive(object.getStatsData(), rows));
    }
    return summaries;
  }

  /**
   * Converts the statistics of a table or partition, without those that a column had before its
   * type changed. Not every metastore deletes them.
   */
  public static Map<String, ColumnSummary> fromHive(
      List<Column> columns, List<ColumnStatisticsObj> objects, long rows) {
    Map<String, DataType> types = new HashMap<>();
    columns.forEach(column -> types.put(column.name(), column.type()));
    Map<String, ColumnSummary> summaries = new HashMap<>();
    for (ColumnStatisticsObj object : objects) {
      DataType type = types.get(object.getColName());
      ColumnStatisticsData data = object.getStatsData();
      if (type != null && fits(data, type)) {
        boolean hasSeconds = data.isSetLongStats() && !type.isInteger();
        summaries.put(
            object.getColName(),
            fromHive(hasSeconds ? toTimestamps(data.getLongStats()) : data, rows));
      }
    }
    return summaries;
  }

  private static ColumnStatisticsData toTimestamps(LongColumnStatsData seconds) {
    var times = new TimestampColumnStatsData(seconds.getNumNulls(), seconds.getNumDVs());
    if (seconds.isSetLowValue() && seconds.isSetHighValue()) {
      times.setLowValue(new Timestamp(seconds.getLowValue()));
      times.setHighValue(new Timestamp(seconds.getHighValue()));
    }
    times.setBitVectors(seconds.getBitVectors());
    return ColumnStatisticsData.timestampStats(times);
  }

  /** Returns a column's statistics in the form that a metastore before Hive 4 can store. */
  public static ColumnStatisticsObj withTimestampsAsSeconds(ColumnStatisticsObj column) {
    if (!column.getStatsData().isSetTimestampStats()) {
      return column;
    }
    TimestampColumnStatsData times = column.getStatsData().getTimestampStats();
    var seconds = new LongColumnStatsData(times.getNumNulls(), times.getNumDVs());
    if (times.isSetLowValue() && times.isSetHighValue()) {
      seconds.setLowValue(times.getLowValue().getSecondsSinceEpoch());
      seconds.setHighValue(times.getHighValue().getSecondsSinceEpoch());
    }
    seconds.setBitVectors(times.getBitVectors());
    return new ColumnStatisticsObj(
        column.getColName(), column.getColType(), ColumnStatisticsData.longStats(seconds));
  }

  private static boolean fits(ColumnStatisticsData data, DataType type) {
    TypeKind kind = type.kind();
    boolean isTime = kind == TypeKind.TIMESTAMP || kind == TypeKind.TIMESTAMPLOCALTZ;
    return switch (data.getSetField()) {
      case LONG_STATS -> type.isInteger() || isTime; // Hive 3 stores the seconds of timestamps.
      case DOUBLE_STATS -> kind == TypeKind.FLOAT || kind == TypeKind.DOUBLE;
      case DATE_STATS -> kind == TypeKind.DATE;
      case TIMESTAMP_STATS -> isTime;
      case DECIMAL_STATS -> kind == TypeKind.DECIMAL;
      case STRING_STATS -> type.isCharacter();
      case BINARY_STATS -> kind == TypeKind.BINARY;
      case BOOLEAN_STATS -> kind == TypeKind.BOOLEAN;
    };
  }

  private static ColumnSummary fromHive(ColumnStatisticsData data, long rows) {
    return switch (data.getSetField()) {
      case LONG_STATS, DOUBLE_STATS, DATE_STATS, TIMESTAMP_STATS, DECIMAL_STATS ->
          numericSummary((TBase<?, ?>) data.getFieldValue(), rows);
      case STRING_STATS -> {
        StringColumnStatsData stats = data.getStringStats();
        yield ColumnSummary.ofBytes(
            rowCountOrLowerBound(rows, stats.getNumNulls(), stats.getNumDVs()),
            stats.getNumNulls(),
            stats.getNumDVs(),
            DistinctSketchCodec.decode(stats.getBitVectors()),
            stats.getAvgColLen(),
            stats.getMaxColLen());
      }
      case BINARY_STATS -> {
        BinaryColumnStatsData stats = data.getBinaryStats();
        yield ColumnSummary.ofBytes(
            rows, stats.getNumNulls(), -1, null, stats.getAvgColLen(), stats.getMaxColLen());
      }
      case BOOLEAN_STATS -> {
        BooleanColumnStatsData stats = data.getBooleanStats();
        if (stats.getNumFalses() < 0
            && rows > 0) { // Older releases of Impala count only the NULLs.
          yield new ColumnSummary(rows, stats.getNumNulls(), 2, null, null, null, null, 0, 0, -1);
        }
        yield ColumnSummary.ofBooleans(
            stats.getNumTrues(), stats.getNumFalses(), stats.getNumNulls());
      }
    };
  }

  /**
   * Returns the number of rows. If {@code rows} is 0 (unknown), returns a lower bound: the number
   * of NULLs plus the number of distinct values.
   */
  private static long rowCountOrLowerBound(long rows, long nulls, long distinct) {
    return rows > 0 ? rows : nulls + distinct;
  }

  private static ColumnSummary numericSummary(TBase<?, ?> stats, long rows) {
    long nulls = get(stats, _Fields.NUM_NULLS) instanceof Long count ? count : 0;
    long distinct = get(stats, _Fields.NUM_DVS) instanceof Long count ? count : 0;
    return new ColumnSummary(
        rowCountOrLowerBound(rows, nulls, distinct),
        nulls,
        distinct,
        DistinctSketchCodec.decode((byte[]) get(stats, _Fields.BIT_VECTORS)),
        decodeHistogram((byte[]) get(stats, _Fields.HISTOGRAM)),
        fromHiveBound(get(stats, _Fields.LOW_VALUE)),
        fromHiveBound(get(stats, _Fields.HIGH_VALUE)),
        0,
        0,
        0);
  }

  /** Returns null unless the bytes are a KLL sketch whose items account for all of its values. */
  static @Nullable KllFloatsSketch decodeHistogram(byte @Nullable [] bytes) {
    if (bytes == null) {
      return null;
    }
    try {
      KllFloatsSketch sketch = KllFloatsSketch.heapify(MemorySegment.ofArray(bytes));
      long weight = 0;
      // Damaged offsets of levels can span billions of items.
      int left = sketch.getNumRetained();
      for (var items = sketch.iterator(); left >= 0 && items.next(); left--) {
        weight += items.getWeight();
      }
      return left == 0 && weight == sketch.getN() ? sketch : null;
    } catch (RuntimeException | AssertionError e) {
      return null; // The library reports damage in many ways, also by assertions.
    }
  }

  /** The structs for numbers, dates and timestamps all have the fields of the one for integers. */
  private static <F extends TFieldIdEnum> @Nullable Object get(TBase<?, F> stats, _Fields like) {
    F field = stats.fieldForId(like.getThriftFieldId());
    return stats.isSet(field) ? stats.getFieldValue(field) : null;
  }

  private static <F extends TFieldIdEnum> void set(
      TBase<?, F> stats, _Fields like, @Nullable Object value) {
    stats.setFieldValue(stats.fieldForId(like.getThriftFieldId()), value);
  }

  private static @Nullable Object fromHiveBound(@Nullable Object bound) {
    if (bound instanceof Decimal decimal) {
      return new BigDecimal(new BigInteger(decimal.getUnscaled()), decimal.getScale());
    } else if (bound instanceof Timestamp time) {
      return new TimestampValue(time.getSecondsSinceEpoch(), 0);
    }
    return bound instanceof Date date ? Long.valueOf(date.getDaysSinceEpoch()) : bound;
  }

  /**
   * Converts the statistics of a column to the metastore's form. The metastore drops the statistics
   * of TIMESTAMP WITH LOCAL TIME ZONE columns, so this method reports their type as TIMESTAMP.
   */
  public static ColumnStatisticsObj toHive(Column column, ColumnSummary summary) {
    boolean isLocalTimeZone = column.type().kind() == TypeKind.TIMESTAMPLOCALTZ;
    DataType metastoreType = isLocalTimeZone ? DataType.TIMESTAMP : column.type();
    return new ColumnStatisticsObj(
        column.name(), metastoreType.hiveName(), toHiveData(metastoreType, summary));
  }

  private static ColumnStatisticsData toHiveData(DataType type, ColumnSummary summary) {
    long nulls = summary.nullCount();
    long distinct = Math.max(0, summary.distinctCount());
    return switch (type.kind()) {
      case BOOLEAN ->
          ColumnStatisticsData.booleanStats(
              new BooleanColumnStatsData(
                  summary.trueCount(), summary.rowCount() - nulls - summary.trueCount(), nulls));
      case TINYINT, SMALLINT, INT, BIGINT ->
          ColumnStatisticsData.longStats(
              fill(new LongColumnStatsData(), summary, Long.class, bound -> bound));
      case FLOAT, DOUBLE ->
          ColumnStatisticsData.doubleStats(
              fill(new DoubleColumnStatsData(), summary, Double.class, bound -> bound));
      case DECIMAL ->
          ColumnStatisticsData.decimalStats(
              fill(
                  new DecimalColumnStatsData(),
                  summary,
                  BigDecimal.class,
                  HiveColumnStatistics::convertDecimal));
      case DATE ->
          ColumnStatisticsData.dateStats(
              fill(new DateColumnStatsData(), summary, Long.class, Date::new));
      case TIMESTAMP, TIMESTAMPLOCALTZ ->
          ColumnStatisticsData.timestampStats(
              fill(
                  new TimestampColumnStatsData(),
                  summary,
                  TimestampValue.class,
                  bound -> new Timestamp(bound.seconds())));
      case STRING, VARCHAR, CHAR -> {
        StringColumnStatsData stats =
            new StringColumnStatsData(
                summary.maxLength(), summary.averageLength(), nulls, distinct);
        stats.setBitVectors(encodeDistinctSketch(summary));
        yield ColumnStatisticsData.stringStats(stats);
      }
      case BINARY ->
          ColumnStatisticsData.binaryStats(
              new BinaryColumnStatsData(summary.maxLength(), summary.averageLength(), nulls));
      case VOID, INTERVAL_YEAR_MONTH, INTERVAL_DAY_TIME, ARRAY, MAP, STRUCT, UNION, UNSUPPORTED ->
          throw new IllegalArgumentException(
              "column statistics are not supported for the type " + type);
    };
  }

  /**
   * Returns the encoded sketch of distinct values, which Hive calls "bit vectors". Like Hive,
   * returns null if the column has only NULLs.
   */
  private static byte @Nullable [] encodeDistinctSketch(ColumnSummary summary) {
    DistinctSketch sketch = summary.distinctSketch();
    return sketch == null || summary.nullCount() == summary.rowCount()
        ? null
        : DistinctSketchCodec.encode(sketch);
  }

  private static <S extends TBase<?, ?>, B> S fill(
      S stats, ColumnSummary summary, Class<B> boundType, Function<B, Object> toHive) {
    TBase<?, ?> fields = stats;
    set(fields, _Fields.NUM_NULLS, summary.nullCount());
    set(fields, _Fields.NUM_DVS, Math.max(0, summary.distinctCount()));
    if (boundType.isInstance(summary.low()) && boundType.isInstance(summary.high())) {
      set(fields, _Fields.LOW_VALUE, toHive.apply(boundType.cast(summary.low())));
      set(fields, _Fields.HIGH_VALUE, toHive.apply(boundType.cast(summary.high())));
    }
    set(fields, _Fields.BIT_VECTORS, encodeDistinctSketch(summary));
    KllFloatsSketch histogram = summary.histogram();
    if (histogram != null && !histogram.isEmpty()) {
      set(fields, _Fields.HISTOGRAM, histogram.toByteArray());
    }
    return stats;
  }

  private static Decimal convertDecimal(BigDecimal value) {
    return new Decimal((short) value.scale(), ByteBuffer.wrap(value.unscaledValue().toByteArray()));
  }
}
