package io.nyala.storage.parquet.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.memory.IdleArrays;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.parquet.bytes.BytesInput;
import org.apache.parquet.bytes.HeapByteBufferAllocator;
import org.apache.parquet.column.values.delta.DeltaBinaryPackingValuesWriterForInteger;
import org.apache.parquet.column.values.deltalengthbytearray.DeltaLengthByteArrayValuesWriter;
import org.apache.parquet.format.Encoding;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.junit.jupiter.api.Test;

/** Pages of the second format that only some writers make. */
class PageDecoderTest {
  private static final PageDecompressor REFUSING =
      (bytes, from, length, target, at, size) -> {
        throw new CorruptPageException("nothing to decompress");
      };

  /** Run lengths of one bit: three times a level. */
  private static final byte[] THREE_ZEROS = {6, 0};

  private static final byte[] LEVELS_AND_SEVEN = {6, 0, 6, 0, 7, 0, 0, 0, 0, 0, 0, 0};

  private final PageArrays arrays = new PageArrays(new IdleArrays());

  private static LeafColumnFormat shape(int maxDefinition) {
    return new LeafColumnFormat(
        PrimitiveTypeName.INT64, 0, 0, maxDefinition, UnaryOperator.identity());
  }

  private static DataPage page(int values, int[] levels, boolean compressed, byte[] bytes) {
    return new DataPage(
        0,
        values,
        values,
        Encoding.PLAIN,
        levels,
        compressed,
        bytes.length,
        Arrays.copyOf(bytes, bytes.length + DataPage.PADDING_BYTES),
        bytes.length);
  }

  @Test
  void aCompressedPageOfNullsHasNothingToDecompress() {
    PageDecoder current = new PageDecoder(shape(1), REFUSING, new PageBuffer(arrays), null);
    current.open(List.of(page(3, new int[] {0, 2}, true, THREE_ZEROS)), 0);
    int[] levels = {9, 9, 9};
    current.definitionLevels().read(levels, 0, 3);
    assertThat(levels).containsOnly(0);
    Vector read = current.read(3, 0, new boolean[] {true, true, true});
    assertThat(read.size()).isEqualTo(3);
  }

  @Test
  void levelsThatAFlatColumnDoesNotNeedArePassedOver() {
    PageDecoder current = new PageDecoder(shape(0), REFUSING, new PageBuffer(arrays), null);
    current.open(List.of(page(1, new int[] {2, 2}, false, LEVELS_AND_SEVEN)), 0);
    assertThat(current.repetitionLevels()).isNull();
    assertThat(current.definitionLevels()).isNull();
    assertThat(((LongVector) current.read(1, 1, null)).values()).startsWith(7);
  }

  /** A page of DELTA_BYTE_ARRAY: the lengths that values share with those before, and the rest. */
  private static DataPage strings(int firstRow, int[] shared, String... rests) throws IOException {
    HeapByteBufferAllocator allocator = new HeapByteBufferAllocator();
    DeltaBinaryPackingValuesWriterForInteger prefixes =
        new DeltaBinaryPackingValuesWriterForInteger(64, 1024, allocator);
    DeltaLengthByteArrayValuesWriter suffixes =
        new DeltaLengthByteArrayValuesWriter(64, 1024, allocator);
    for (int i = 0; i < shared.length; i++) {
      prefixes.writeInteger(shared[i]);
      suffixes.writeBytes(Binary.fromString(rests[i]));
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    BytesInput.concat(prefixes.getBytes(), suffixes.getBytes()).writeAllTo(out);
    byte[] bytes = out.toByteArray();
    return new DataPage(
        firstRow,
        shared.length,
        shared.length,
        Encoding.DELTA_BYTE_ARRAY,
        null,
        false,
        bytes.length,
        Arrays.copyOf(bytes, bytes.length + DataPage.PADDING_BYTES),
        bytes.length);
  }

  /** As Parquet's Java library wrote them before version 1.8. */
  @Test
  void stringsThatGoOnFromThePageBefore() throws IOException {
    LeafColumnFormat shape =
        new LeafColumnFormat(PrimitiveTypeName.BINARY, 0, 0, 0, UnaryOperator.identity());
    List<DataPage> pages =
        List.of(
            strings(0, new int[] {0, 5}, "plane", "t"),
            strings(2, new int[] {6, 3}, "s", "n"),
            strings(4, new int[] {4}, "e"));
    ParquetColumnDecoder all =
        new ParquetColumnDecoder(shape, REFUSING, new PageBuffer(arrays), pages, null);
    assertThat(texts(all.read(0, 3))).containsExactly("plane", "planet", "planets");
    assertThat(texts(all.read(3, 2))).containsExactly("plan", "plane");
    ParquetColumnDecoder last =
        new ParquetColumnDecoder(shape, REFUSING, new PageBuffer(arrays), pages, null);
    assertThat(texts(last.read(4, 1))).containsExactly("plane");
  }

  private static List<String> texts(Vector vector) {
    BytesVector bytes = (BytesVector) vector;
    List<String> texts = new ArrayList<>();
    for (int i = 0; i < bytes.size(); i++) {
      texts.add(
          new String(bytes.data(), bytes.starts()[i], bytes.lengths()[i], StandardCharsets.UTF_8));
    }
    return texts;
  }

  /** Returns a decoder for 5,000 numbers that consist of one repeated byte. */
  private ParquetColumnDecoder numbers(int repeatedByte, PageBuffer buffer) {
    byte[] bytes = arrays.take(40_000);
    Arrays.fill(bytes, 0, 40_000, (byte) repeatedByte);
    return new ParquetColumnDecoder(
        shape(0),
        (source, from, length, target, at, size) ->
            System.arraycopy(source, from, target, at, size),
        buffer,
        List.of(new DataPage(0, 5000, 5000, Encoding.PLAIN, null, true, 40_000, bytes, 40_000)),
        null);
  }

  private static void assertReads(
      ParquetColumnDecoder decoder, int from, int count, int repeatedByte) {
    assertThat(((LongVector) decoder.read(from, count)).values())
        .containsOnly(repeatedByte * Levels.ONE_IN_EACH_BYTE);
  }

  @Test
  void readersThatReuseArraysKeepTheirOwnValues() {
    ParquetColumnDecoder slow = numbers(1, new PageBuffer(arrays));
    for (int i = 0; i < 50; i++) {
      assertReads(slow, 100 * i, 100, 1);
      assertReads(numbers(2 + i, new PageBuffer(arrays)), 0, 5000, 2 + i);
    }
  }

  @Test
  void aReleasedPageCannotBeRead() {
    PageBuffer buffer = new PageBuffer(arrays);
    ParquetColumnDecoder earlier = numbers(1, buffer);
    assertReads(earlier, 0, 100, 1);
    assertReads(numbers(2, buffer), 0, 100, 2);
    assertThatThrownBy(() -> earlier.read(100, 100)).hasMessageContaining("released page");
  }

  @Test
  void aReusedArrayHasOnlyZerosAfterThePage() {
    byte[] used = arrays.take(900_000);
    Arrays.fill(used, (byte) 1);
    arrays.release(used);
    byte[] reused = arrays.take(890_000);
    assertThat(reused == used).isTrue();
    assertThat(Arrays.copyOfRange(reused, 890_000, reused.length)).containsOnly(0);
  }

  @Test
  void anArrayNeverReachesAnotherScan() {
    byte[] used = arrays.take(9_000);
    Arrays.fill(used, (byte) 1);
    arrays.release(used);
    assertThat(new PageArrays(new IdleArrays()).take(9_000)).containsOnly(0);
    assertThat(arrays.take(9_000) == used).isTrue();
  }

  /** The run declares 2^60 + 2^20 groups of eight values. That many values overflow a long. */
  @Test
  void aBitPackedRunEndsWithItsPage() {
    byte[] header = {-127, -128, -128, -127, -128, -128, -128, -128, 0x20};
    RleBitPackedDecoder runs =
        new RleBitPackedDecoder(new PageCursor(Arrays.copyOf(header, 1000), 0, 100), 8);
    runs.read(new int[91], 0, 91);
    assertThatThrownBy(() -> runs.read(new int[1], 0, 1))
        .isInstanceOf(CorruptPageException.class)
        .hasMessageContaining("ends too early");
  }
}
