package io.nyala.storage.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.semantics.kernel.IcebergKernels;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.Int128;
import io.nyala.semantics.value.TimestampHolder;
import io.nyala.storage.format.IcebergField;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.apache.iceberg.transforms.Transforms;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Test;

/** Compares the kernels that partition new rows with the transforms by which the library prunes. */
final class PartitionTransformsTest {
  private static final int VALUES = 5_000;

  private final Random random = new Random(1);

  private static long bucket(Type type, int buckets, Object value) {
    return Transforms.bucket(buckets).bind(type).apply(value);
  }

  private static Object truncate(Type type, int width, Object value) {
    return Transforms.truncate(width).bind(type).apply(value);
  }

  private int size() {
    return 1 + random.nextInt(1 << (1 + random.nextInt(29)));
  }

  @Test
  void integers() {
    for (int i = 0; i < VALUES; i++) {
      long value = i == 0 ? Long.MIN_VALUE : random.nextLong() >> random.nextInt(64);
      int narrow = i == 0 ? Integer.MIN_VALUE : (int) value;
      int size = size();
      assertThat(IcebergKernels.bucket(value, size))
          .isEqualTo(bucket(Types.LongType.get(), size, value));
      assertThat(IcebergKernels.bucket(narrow, size))
          .isEqualTo(bucket(Types.IntegerType.get(), size, narrow));
      assertThat(IcebergKernels.truncate(value, size))
          .isEqualTo(truncate(Types.LongType.get(), size, value));
      assertThat((int) IcebergKernels.truncateInt(narrow, size))
          .isEqualTo(truncate(Types.IntegerType.get(), size, narrow));
    }
  }

  @Test
  void decimals() {
    Type type = Types.DecimalType.of(38, 2);
    for (int i = 0; i < VALUES; i++) {
      BigInteger magnitude = new BigInteger(random.nextInt(125), random);
      BigDecimal value = new BigDecimal(random.nextBoolean() ? magnitude : magnitude.negate(), 2);
      Int128 unscaled = new Int128();
      unscaled.set(value.unscaledValue());
      int size = size();
      assertThat(IcebergKernels.bucketOfDecimal(unscaled, size, new IcebergKernels.DecimalBytes()))
          .isEqualTo(bucket(type, size, value));
      Int128 truncated = new Int128();
      IcebergKernels.truncateDecimal(unscaled, size, 38, truncated);
      assertThat(new BigDecimal(truncated.toBigInteger(), 2))
          .isEqualTo(truncate(type, size, value));
    }
  }

  @Test
  void strings() {
    int[] characters = "az \u00e9\u20ac\ud83d\ude00".codePoints().toArray();
    for (int i = 0; i < VALUES; i++) {
      StringBuilder text = new StringBuilder();
      random
          .ints(random.nextInt(12), 0, characters.length)
          .forEach(k -> text.appendCodePoint(characters[k]));
      byte[] padded = ("#" + text + "#").getBytes(StandardCharsets.UTF_8);
      ByteRange value = new ByteRange();
      value.set(padded, 1, padded.length - 2);
      int size = 1 + random.nextInt(10);
      assertThat(IcebergKernels.bucket(value, size * 1_000L))
          .isEqualTo(bucket(Types.StringType.get(), size * 1_000, text.toString()));
      ByteRange truncated = new ByteRange();
      IcebergKernels.truncateString(value, size, truncated);
      assertThat(new String(truncated.toByteArray(), StandardCharsets.UTF_8))
          .isEqualTo(truncate(Types.StringType.get(), size, text.toString()).toString());
    }
  }

  @Test
  void timestampsOfAllYears() {
    Type type = Types.TimestampType.withoutZone();
    for (int i = 0; i < VALUES; i++) {
      TimestampHolder time = new TimestampHolder();
      long day = random.nextLong(-719_162, 2_932_896);
      time.set(
          day * 86_400 + (i % 2 == 0 ? random.nextInt(86_400) : -(i % 3)),
          i % 5 == 0 ? 0 : random.nextInt(1_000_000_000));
      Object micros = IcebergField.toEpochMicrosOrNanos(time.seconds, time.nanos, false);
      assertThat(IcebergKernels.bucket(time, 64)).isEqualTo(bucket(type, 64, micros));
      assertThat(IcebergKernels.year(time))
          .isEqualTo((long) Transforms.year().bind(type).apply(micros));
      assertThat(IcebergKernels.month(time))
          .isEqualTo((long) Transforms.month().bind(type).apply(micros));
      assertThat(IcebergKernels.day(time))
          .isEqualTo((long) Transforms.day().bind(type).apply(micros));
      assertThat(IcebergKernels.hour(time))
          .isEqualTo((long) Transforms.hour().bind(type).apply(micros));
    }
  }
}
