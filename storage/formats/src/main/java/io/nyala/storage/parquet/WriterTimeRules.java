package io.nyala.storage.parquet;

import io.nyala.spi.source.SplitDetails;
import io.nyala.storage.calendar.CalendarCutoffs;
import io.nyala.storage.calendar.SparkTimeMetadata;
import io.nyala.storage.parquet.page.CorruptPageException;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Optional;
import org.apache.parquet.column.statistics.Statistics;
import org.apache.parquet.hadoop.metadata.ColumnChunkMetaData;
import org.apache.parquet.hadoop.metadata.FileMetaData;
import org.apache.parquet.schema.LogicalTypeAnnotation.DateLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimeUnit;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimestampLogicalTypeAnnotation;
import org.apache.parquet.schema.PrimitiveType;

/**
 * Describes the time zone and the calendar that a file's writer used for dates and timestamps. Both
 * are derived from the file's metadata by Hive's rules.
 *
 * <p>When Hive writes INT96 timestamps, it converts them from local times in its time zone to
 * instants, and stores the name of that zone in the file. To read a file that names no zone, Hive
 * assumes the zone of its server, whereas Nyala assumes UTC. Hive writes timestamps before 1582 in
 * the Julian calendar. Values of type DATE before 1582 are Julian too, unless the file's metadata
 * marks them as proleptic Gregorian. Old versions of Spark also used the Julian calendar, and can
 * be recognized by the file's metadata.
 *
 * @param zone time zone of the writer
 * @param int96Convention how INT96 timestamps were written
 * @param hasJulianDates whether dates before 1582 are in the Julian calendar
 * @param hasLegacyInt64Timestamps whether the 64-bit timestamps that represent instants (Parquet's
 *     {@code isAdjustedToUTC}) were written with the legacy calendar and time zone rules; see
 *     {@link io.nyala.storage.calendar.LegacyTimeConverter}
 * @param widensDates whether a date can be read as the timestamp of its midnight
 */
record WriterTimeRules(
    ZoneId zone,
    Int96Convention int96Convention,
    boolean hasJulianDates,
    boolean hasLegacyInt64Timestamps,
    boolean widensDates) {
  static final String WRITER_ZONE_KEY = "writer.time.zone";
  static final String WRITER_PROLEPTIC_KEY = "writer.date.proleptic";
  static final String WRITER_LEGACY_ZONE_CONVERSION_KEY = "writer.zone.conversion.legacy";

  /**
   * Marks an exported file whose INT96 timestamps are Gregorian. Only a file with both nanoseconds
   * and distant years has it, because no standard type holds these, and Hive has no such key.
   */
  static final String GREGORIAN_INT96_KEY = "nyala.int96.proleptic";

  WriterTimeRules(
      ZoneId zone,
      Int96Convention int96Convention,
      boolean hasJulianDates,
      boolean hasLegacyInt64Timestamps) {
    this(zone, int96Convention, hasJulianDates, hasLegacyInt64Timestamps, false);
  }

  /** The ways in which INT96 timestamps were written. */
  enum Int96Convention {
    /** Instants in the Gregorian calendar. */
    INSTANT,
    /**
     * Instants that use the Julian calendar for dates before 1582. They are read as local times in
     * the writer's zone.
     */
    JULIAN_DAY,
    /**
     * Instants that old Hive versions wrote. The reader converts them to local times in the
     * writer's zone, with the legacy calendar and zone rules of {@link
     * io.nyala.storage.calendar.LegacyTimeConverter}.
     */
    LEGACY_LOCAL,
    /**
     * Instants that old Spark versions wrote with the legacy rules, which are the calendar and zone
     * rules of {@code java.util.Date} (see {@link io.nyala.storage.calendar.LegacyTimeConverter}).
     * The reader first converts each instant to a local time in the writer's zone by the legacy
     * rules. It then converts that local time back to an instant by the rules of {@code java.time}.
     */
    LEGACY_INSTANT
  }

  /** Returns a copy of these rules that treats all dates and 64-bit timestamps as Gregorian. */
  WriterTimeRules withGregorianCalendar() {
    return new WriterTimeRules(zone, int96Convention, false, false);
  }

  /** Returns a copy of these rules that does not convert INT96 timestamps to the writer's zone. */
  WriterTimeRules asInstants() {
    return int96Convention == Int96Convention.LEGACY_INSTANT || hasLegacyInt64Timestamps
        ? this
        : new WriterTimeRules(ZoneOffset.UTC, int96Convention, hasJulianDates, false);
  }

  /**
   * Returns whether applying these rules may change any value of a column chunk. INT96 columns have
   * no statistics, so for them only the writer's time zone is checked.
   */
  boolean mayChangeValuesOf(ColumnChunkMetaData chunk) {
    PrimitiveType type = chunk.getPrimitiveType();
    if (type.getPrimitiveTypeName() == PrimitiveType.PrimitiveTypeName.INT96) {
      return (int96Convention == Int96Convention.JULIAN_DAY
              || int96Convention == Int96Convention.LEGACY_LOCAL)
          && !zone.equals(ZoneOffset.UTC);
    }
    if (type.getLogicalTypeAnnotation() instanceof DateLogicalTypeAnnotation) {
      return hasJulianDates && mayHaveValueBelow(chunk, CalendarCutoffs.FIRST_GREGORIAN_DAY);
    }
    return hasLegacyInt64Timestamps
        && type.getLogicalTypeAnnotation() instanceof TimestampLogicalTypeAnnotation time
        && mayHaveValueBelow(
            chunk,
            CalendarCutoffs.FIRST_SECOND_WITH_AGREED_ZONE_RULES
                * (time.getUnit() == TimeUnit.MILLIS ? 1_000L : 1_000_000L));
  }

  private static boolean mayHaveValueBelow(ColumnChunkMetaData chunk, long limit) {
    Statistics<?> statistics = chunk.getStatistics();
    if (statistics == null) {
      return true;
    }
    return statistics.hasNonNullValue() && statistics.genericGetMin() instanceof Number minimum
        ? minimum.longValue() < limit
        : statistics.getNumNulls() != chunk.getValueCount();
  }

  /** Returns the rules for a file of the kind of table that a split's details describe. */
  static WriterTimeRules of(FileMetaData file, SplitDetails details) {
    WriterTimeRules rules = of(file);
    if (!details.isReadAsInSpark()) {
      return details.usesProlepticGregorianCalendar() ? rules.withGregorianCalendar() : rules;
    }
    return SparkTimeMetadata.of(file.getKeyValueMetaData()::get).isPresent()
        ? new WriterTimeRules(
            rules.zone,
            rules.int96Convention,
            rules.hasJulianDates,
            rules.hasLegacyInt64Timestamps,
            true)
        : new WriterTimeRules(ZoneOffset.UTC, Int96Convention.INSTANT, false, false, true);
  }

  static WriterTimeRules of(FileMetaData file) {
    Map<String, String> metadata = file.getKeyValueMetaData();
    try {
      Optional<SparkTimeMetadata> spark = SparkTimeMetadata.of(metadata::get);
      if (spark.isPresent()) {
        return new WriterTimeRules(
            spark.get().zone(),
            spark.get().hasJulianInt96Timestamps()
                ? Int96Convention.LEGACY_INSTANT
                : Int96Convention.INSTANT,
            spark.get().hasJulianDates(),
            spark.get().hasJulianDates());
      }
      String creator = file.getCreatedBy();
      if (creator == null
          || !creator.startsWith("parquet-mr")
          || Boolean.parseBoolean(metadata.get(GREGORIAN_INT96_KEY))) {
        return new WriterTimeRules(ZoneOffset.UTC, Int96Convention.INSTANT, false, false);
      }
      String zone = metadata.get(WRITER_ZONE_KEY);
      return new WriterTimeRules(
          zone == null ? ZoneOffset.UTC : ZoneId.of(zone).normalized(),
          Boolean.parseBoolean(metadata.get(WRITER_LEGACY_ZONE_CONVERSION_KEY))
              ? Int96Convention.LEGACY_LOCAL
              : Int96Convention.JULIAN_DAY,
          !Boolean.parseBoolean(metadata.get(WRITER_PROLEPTIC_KEY)),
          false);
    } catch (DateTimeException e) {
      throw new CorruptPageException(
          "the time zone in the file's metadata is invalid: " + e.getMessage(), e);
    }
  }
}
