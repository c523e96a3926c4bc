package io.nyala.storage.statistics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.Decimal128Vector;
import io.nyala.storage.metastore.statistics.PlannerStatistics;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Random;
import org.apache.datasketches.kll.KllFloatsSketch;
import org.apache.hive.common.util.Murmur3;
import org.junit.jupiter.api.Test;

/** Sketches count right, and are those that Hive 4.0.1 writes. */
class SketchesTest {
  private static byte[] resource(String name) throws IOException {
    try (InputStream in = SketchesTest.class.getResourceAsStream(name)) {
      return Objects.requireNonNull(in).readAllBytes();
    }
  }

  private static DistinctSketch sevens(long from, long to) {
    DistinctSketch sketch = new DistinctSketch();
    for (long i = from; i < to; i++) {
      sketch.addHash(Murmur3.hash64(i * 7));
    }
    return sketch;
  }

  @Test
  void countsDistinctValues() {
    assertThat(new DistinctSketch().estimate()).isZero();
    for (int count : new int[] {1, 2, 100, 153}) {
      assertThat(sevens(0, count).estimate()).isEqualTo(count);
    }
    for (int count : new int[] {154, 700, 2_000, 5_000, 100_000, 3_000_000}) {
      assertThat((double) sevens(0, count).estimate()).isCloseTo(count, within(0.08 * count));
    }
  }

  @Test
  void mergesToTheSketchOfAllValues() {
    for (int count : new int[] {50, 200, 5_000}) {
      DistinctSketch whole = sevens(0, count);
      DistinctSketch merged = sevens(0, count / 2).merge(sevens(count / 3, count));
      assertThat(DistinctSketchCodec.encode(merged)).isEqualTo(DistinctSketchCodec.encode(whole));
    }
  }

  @Test
  void mergesSketchesOfOtherSizesToTheSmaller() {
    for (int count : new int[] {50, 20_000}) {
      DistinctSketch fine = new DistinctSketch(14);
      for (long i = 0; i < count; i++) {
        fine.addHash(Murmur3.hash64(i * 7));
      }
      DistinctSketch merged = fine.merge(new DistinctSketch());
      assertThat(DistinctSketchCodec.encode(merged))
          .isEqualTo(DistinctSketchCodec.encode(sevens(0, count)));
    }
  }

  @Test
  void bitVectorsAreThoseOfHive() throws IOException {
    assertThat(HexFormat.of().formatHex(DistinctSketchCodec.encode(sevens(0, 1))))
        .isEqualTo("484c4ca00101c1d38e18");
    byte[] hive = resource("hive-bit-vector-1000.bin");
    DistinctSketch read = Objects.requireNonNull(DistinctSketchCodec.decode(hive));
    assertThat(read.registers()).isEqualTo(sevens(0, 1000).registers());
    int estimateEnds = 6; // the estimates differ a little
    assertThat(DistinctSketchCodec.encode(read))
        .endsWith(Arrays.copyOfRange(hive, estimateEnds, 518));
  }

  @Test
  void readsBackWhatItWrites() {
    for (int count : new int[] {0, 1, 153, 154, 100_000}) {
      byte[] bytes = DistinctSketchCodec.encode(sevens(0, count));
      assertThat(
              DistinctSketchCodec.encode(Objects.requireNonNull(DistinctSketchCodec.decode(bytes))))
          .isEqualTo(bytes);
    }
    assertThat(DistinctSketchCodec.decode(new byte[] {'F', 'M', 1, 2, 3, 4})).isNull();
    assertThat(DistinctSketchCodec.decode(new byte[] {'H', 'L', 'L', (byte) 0xa4, 1, 2})).isNull();
  }

  @Test
  void histogramsAreThoseOfHive() throws IOException {
    byte[] stored = resource("hive-histogram-10000.bin");
    KllFloatsSketch hive = Objects.requireNonNull(HiveColumnStatistics.decodeHistogram(stored));
    assertThat(hive.toByteArray()).isEqualTo(stored);
    assertThat(fractionBelow(summaryOf(hive), 5_000)).isCloseTo(0.5, within(0.02));
    KllFloatsSketch more = KllFloatsSketch.newHeapInstance();
    for (int i = -10_000; i < 0; i++) {
      more.update(i);
    }
    ColumnSummary merged = summaryOf(hive).merge(summaryOf(more));
    assertThat(fractionBelow(merged, -10_001)).isZero();
    // The library cannot be seeded. The margin is many times its error.
    assertThat(fractionBelow(merged, 0)).isCloseTo(0.5, within(0.1));
    assertThat(hive.getN()).isEqualTo(10_000);
  }

  @Test
  void damagedHistogramsAreIgnoredOrUsable() throws IOException {
    byte[] stored = resource("hive-histogram-10000.bin");
    for (int length = 0; length < stored.length; length++) {
      assertThat(HiveColumnStatistics.decodeHistogram(Arrays.copyOf(stored, length))).isNull();
    }
    // These bytes hold the header, the offsets of the levels and the first items.
    for (int i = 0; i < 64 * 256; i += 7) {
      byte[] damaged = stored.clone();
      damaged[i / 256] = (byte) i;
      KllFloatsSketch read = HiveColumnStatistics.decodeHistogram(damaged);
      if (read != null && !read.isEmpty()) {
        assertThat(fractionBelow(summaryOf(read).merge(summaryOf(read)), 5_000))
            .isBetween(0.0, 1.0);
      }
    }
  }

  private static ColumnSummary summaryOf(KllFloatsSketch histogram) {
    return new ColumnSummary(histogram.getN(), 0, 1, null, histogram, null, null, 0, 0, 0);
  }

  private static double fractionBelow(ColumnSummary summary, double value) {
    return PlannerStatistics.of(DataType.INT, summary, -1)
        .histogram()
        .orElseThrow()
        .fractionBelow(value, false);
  }

  @Test
  void hashesBytesAsHiveDoes() {
    byte[] data = new byte[64];
    new Random(5).nextBytes(data);
    for (int size = 0; size < 40; size++) {
      assertThat(BytesGatherer.hash(data, 3, size)).isEqualTo(Murmur3.hash64(data, 3, size));
    }
  }

  @Test
  void countsDecimalsByTheirNearestDouble() {
    DistinctSketch expected = new DistinctSketch();
    for (String text : new String[] {"-0.01", "123456789012345678901.25"}) {
      double nearest = new BigDecimal(text).doubleValue();
      expected.addHash(Murmur3.hash64(Double.doubleToLongBits(nearest)));
    }
    DecimalGatherer gatherer = new DecimalGatherer(0, 2);
    BigInteger wide = new BigInteger("12345678901234567890125");
    gatherer.add(
        new Decimal128Vector(
            2,
            null,
            new long[] {-1, wide.shiftRight(64).longValue()},
            new long[] {-1, wide.longValue()}),
        new int[] {0, 1},
        2);
    ColumnSummary summary = gatherer.summary(2);
    assertThat(DistinctSketchCodec.encode(Objects.requireNonNull(summary.distinctSketch())))
        .isEqualTo(DistinctSketchCodec.encode(expected));
    assertThat(summary.low()).isEqualTo(new BigDecimal("-0.01"));
    assertThat(summary.high()).isEqualTo(new BigDecimal("123456789012345678901.25"));
  }

  @Test
  void mergedBoundsAreUnknownIfSomeValuesHaveNoBounds() {
    ColumnSummary finite = new ColumnSummary(2, 0, 2, null, null, 1.0, 2.0, 0, 0, 0);
    ColumnSummary infinite = new ColumnSummary(2, 0, 2, null, null, null, null, 0, 0, 0);
    ColumnSummary onlyNulls = new ColumnSummary(2, 2, 0, null, null, null, null, 0, 0, 0);
    assertThat(finite.merge(infinite).high()).isNull();
    assertThat(infinite.merge(finite).low()).isNull();
    assertThat(finite.merge(onlyNulls).high()).isEqualTo(2.0);
    assertThat(onlyNulls.merge(finite).low()).isEqualTo(1.0);
  }
}
