package io.nyala.storage.orc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.ArrayVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.storage.hdfs.testing.TestMemory;
import io.nyala.storage.orc.stream.CorruptStreamException;
import io.nyala.storage.orc.stream.OrcColumnDecoder;
import io.nyala.storage.orc.stream.OrcDecodingContext;
import io.nyala.storage.orc.stream.RawStream;
import io.nyala.storage.orc.stream.StoredColumn;
import io.nyala.storage.orc.stream.StripeColumn;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import org.apache.orc.OrcProto.ColumnEncoding;
import org.apache.orc.OrcProto.Stream.Kind;
import org.apache.orc.TypeDescription;
import org.junit.jupiter.api.Test;

/** Lists that are longer than any batch should have, or say so. */
class LongListsTest {
  private static final int ROWS = 128;

  /** Runs of the first version: 128 numbers that ascend by a step. */
  private static void run(ByteArrayOutputStream out, int step, long first) {
    out.write(128 - 3);
    out.write(step);
    long left = first;
    for (; left > 0x7f; left >>>= 7) {
      out.write((int) left & 0x7f | 0x80);
    }
    out.write((int) left);
  }

  private static StripeColumn column(
      StoredColumn column,
      Kind kind,
      ByteArrayOutputStream bytes,
      List<StripeColumn> children,
      TestMemory memory) {
    RawStream stream = new RawStream(bytes.size());
    stream.addPart(0, ByteBuffer.wrap(bytes.toByteArray()));
    return new StripeColumn(
        column,
        ColumnEncoding.newBuilder().setKind(ColumnEncoding.Kind.DIRECT).build(),
        Map.of(kind, stream),
        null,
        children,
        TimeZone.getTimeZone("UTC"),
        ROWS,
        new OrcDecodingContext(null, 1 << 16, 0, false, ROWS, memory));
  }

  /**
   * Lists of one length.
   *
   * @param there number of elements: 0, 2, 4 and so on to 254, and again
   */
  private static OrcColumnDecoder lists(long length, long there, TestMemory memory) {
    ByteArrayOutputStream lengths = new ByteArrayOutputStream();
    run(lengths, 0, length);
    ByteArrayOutputStream elements = new ByteArrayOutputStream();
    for (long i = 0; i < there; i += 128) {
      run(elements, 2, 0);
    }
    TypeDescription type = TypeDescription.fromString("array<bigint>");
    StoredColumn element =
        new StoredColumn(DataType.BIGINT, type.getChildren().get(0), 0, List.of());
    StoredColumn list =
        new StoredColumn(new DataType.ArrayType(DataType.BIGINT), type, -1, List.of(element));
    StripeColumn below = column(element, Kind.DATA, elements, List.of(), memory);
    return column(list, Kind.LENGTH, lengths, List.of(below), memory).newDecoder();
  }

  @Test
  void elementsThatAreNotThereTakeNoMemory() {
    TestMemory memory = new TestMemory(64 << 20);
    for (long length : new long[] {16_000_000, 1L << 30, Long.MAX_VALUE >>> 8}) {
      assertThatThrownBy(() -> lists(length, 10_000, memory).read(0, ROWS))
          .isInstanceOf(CorruptStreamException.class);
    }
    assertThat(memory.reservedBytes()).isZero();
  }

  @Test
  void manyElementsAreChargedWhileTheyAreRead() {
    int length = 25_000; // 3.2 million in all
    TestMemory little = new TestMemory(30 << 20);
    assertThatThrownBy(() -> lists(length, (long) ROWS * length, little).read(0, ROWS))
        .isInstanceOfSatisfying(
            NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.MEMORY_LIMIT));
    assertThat(little.reservedBytes()).isZero();

    TestMemory enough = new TestMemory(80 << 20);
    ArrayVector lists = (ArrayVector) lists(length, (long) ROWS * length, enough).read(0, ROWS);
    long[] values = ((LongVector) lists.elements()).values();
    for (int row = 0; row < ROWS; row++) {
      assertThat(lists.starts()[row]).isEqualTo(row * length);
      assertThat(lists.lengths()[row]).isEqualTo(length);
    }
    for (int i = 0; i < values.length; i++) {
      if (values[i] != 2L * (i % 128)) {
        assertThat(values[i]).as("element %d", i).isEqualTo(2L * (i % 128));
      }
    }
    assertThat(enough.peak()).isPositive();
    assertThat(enough.reservedBytes()).isZero();
  }
}
