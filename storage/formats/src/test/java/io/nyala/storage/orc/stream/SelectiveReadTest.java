package io.nyala.storage.orc.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.orc.CompressionCodec;
import org.apache.orc.CompressionKind;
import org.apache.orc.PhysicalWriter;
import org.apache.orc.impl.BitFieldWriter;
import org.apache.orc.impl.IntegerWriter;
import org.apache.orc.impl.OrcCodecPool;
import org.apache.orc.impl.OutStream;
import org.apache.orc.impl.RunLengthIntegerWriter;
import org.apache.orc.impl.RunLengthIntegerWriterV2;
import org.apache.orc.impl.SerializationUtils;
import org.apache.orc.impl.writer.StreamOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Mixes seeks, skips, full reads and selective reads of streams that orc-core wrote. */
class SelectiveReadTest {
  private static final int GROUP_ROWS = 1_003;
  private static final int GROUPS = 20;

  private final Random random = new Random(3);
  private final List<Long> values = new ArrayList<>();
  private final List<List<Long>> rowIndex = new ArrayList<>();
  private final WrittenStream present = new WrittenStream();
  private final WrittenStream integers = new WrittenStream();
  private final WrittenStream digits = new WrittenStream();

  private static final class WrittenStream implements PhysicalWriter.OutputReceiver {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    @Override
    public void output(ByteBuffer buffer) {
      while (buffer.hasRemaining()) {
        bytes.write(buffer.get());
      }
    }

    @Override
    public void suppress() {}

    /**
     * Returns the ORC stream as a slice of a larger byte array. The reader gets such slices when
     * one file read covers several streams.
     */
    RawStream toRawStream() {
      RawStream stream = new RawStream(bytes.size());
      stream.addPart(
          0,
          ByteBuffer.allocate(bytes.size() + 20)
              .put(9, bytes.toByteArray())
              .slice(9, bytes.size()));
      return stream;
    }
  }

  @ParameterizedTest
  @CsvSource({
    "NONE,700,true,false",
    "ZLIB,300,true,false",
    "ZSTD,65536,true,false",
    "SNAPPY,6000,true,false",
    "LZ4,6000,false,false",
    "ZSTD,20000,true,true",
    "LZO,300,false,true"
  })
  void readsReturnTheWrittenValues(
      CompressionKind kind, int chunkSize, boolean version2, boolean isDecimal) throws IOException {
    try (CompressionCodec codec = OrcCodecPool.getCodec(kind);
        ChunkDecompressor decompressor =
            codec == null ? null : ChunkDecompressor.of(kind, chunkSize)) {
      StreamOptions options = new StreamOptions(chunkSize);
      write(
          codec == null ? options : options.withCodec(codec, codec.getDefaultOptions()),
          version2,
          isDecimal);
      IntegerRunDecoder runs =
          IntegerRunDecoder.of(
              new ByteWindow(integers.toRawStream(), decompressor, chunkSize), version2, true);
      NullableColumnDecoder decoder =
          new NullableColumnDecoder(
              new BitDecoder(new ByteWindow(present.toRawStream(), decompressor, chunkSize)),
              isDecimal
                  ? new DecimalDecoder(
                      new ByteWindow(digits.toRawStream(), decompressor, chunkSize), runs, 18, 2)
                  : new NumberDecoders.IntegerDecoder(runs, null),
              group -> new RowIndexPositions(rowIndex.get(group)));
      readRandomly(decoder);
      assertThatThrownBy(() -> runs.skip(Long.MAX_VALUE))
          .isInstanceOf(CorruptStreamException.class);
    }
  }

  @Test
  void damagedRunsAreDecodedOrReportedAsDamage() {
    for (int round = 0; round < 1_000; round++) {
      byte[] bytes = new byte[random.nextInt(400)];
      random.nextBytes(bytes);
      RawStream stream = new RawStream(bytes.length);
      stream.addPart(0, ByteBuffer.wrap(bytes));
      IntegerRunDecoder runs = IntegerRunDecoder.of(new ByteWindow(stream, null, 64), true, true);
      ValueSelection beyondTheEnd = ValueSelection.of(1 << 20, new int[] {0, 9, 200}, 3);
      assertThatThrownBy(() -> runs.read(beyondTheEnd, new long[3]))
          .isInstanceOf(CorruptStreamException.class);
    }
  }

  private void write(StreamOptions options, boolean version2, boolean isDecimal)
      throws IOException {
    BitFieldWriter bits = new BitFieldWriter(new OutStream("present", options, present), 1);
    OutStream varints = new OutStream("digits", options, digits);
    OutStream out = new OutStream("integers", options, integers);
    IntegerWriter runs =
        version2
            ? new RunLengthIntegerWriterV2(out, true, false)
            : new RunLengthIntegerWriter(out, true);
    long value = 0;
    for (int group = 0; group < GROUPS; group++) {
      List<Long> positions = new ArrayList<>();
      bits.getPosition(positions::add);
      if (isDecimal) {
        varints.getPosition(positions::add);
      }
      runs.getPosition(positions::add);
      rowIndex.add(positions);
      int meanRunLength = new int[] {1, 3, 6, 15, 300}[group % 5];
      int nullPercent = new int[] {0, 5, 60, 100}[group % 4];
      for (int row = 0; row < GROUP_ROWS; row++) {
        if (random.nextInt(meanRunLength) == 0) {
          value = random.nextLong() >> random.nextInt(isDecimal ? 5 : 0, 64);
        }
        boolean isNull = random.nextInt(100) < nullPercent;
        values.add(isNull ? null : value);
        bits.write(isNull ? 0 : 1);
        if (!isNull) {
          int scale = value % 10 == 0 ? 1 : 2;
          SerializationUtils.writeBigInteger(
              varints, BigInteger.valueOf(scale == 1 ? value / 10 : value));
          runs.write(isDecimal ? scale : value);
        }
      }
    }
    bits.flush();
    varints.flush();
    runs.flush();
  }

  private void readRandomly(NullableColumnDecoder decoder) {
    int row = 0;
    for (int step = 0; step < 600; step++) {
      if (row == values.size() || random.nextInt(4) == 0) {
        int group = random.nextInt(GROUPS);
        decoder.seek(group);
        row = group * GROUP_ROWS;
      }
      int count = Math.min(values.size() - row, 1 + random.nextInt(1 << random.nextInt(12)));
      List<Long> expected = values.subList(row, row + count);
      switch (random.nextInt(4)) {
        case 0 -> decoder.skip(count);
        case 1 -> assertThat(toList(decoder.read(count))).isEqualTo(expected);
        default -> {
          int[] rows = random.ints(1 + random.nextInt(60), 0, count).sorted().distinct().toArray();
          assertThat(toList(decoder.read(count, Arrays.copyOf(rows, count), rows.length)))
              .isEqualTo(Arrays.stream(rows).mapToObj(expected::get).toList());
        }
      }
      row += count;
    }
  }

  private static List<Long> toList(Vector vector) {
    long[] numbers = ((LongVector) vector).values();
    return IntStream.range(0, vector.size())
        .mapToObj(i -> vector.isNull(i) ? null : Long.valueOf(numbers[i]))
        .toList();
  }
}
