package io.nyala.jdbc.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.thrift.protocol.TProtocolException;
import org.junit.jupiter.api.Test;

final class PackedColumnReaderTest {
  private static final byte[] REPEATED_TEXTS = {
    4,
    0,
    0,
    0,
    0,
    3, // kind, scale, row count
    0,
    0,
    0,
    1,
    2, // the second row is NULL
    0,
    0,
    0,
    2, // entry count
    1,
    0,
    0,
    0,
    0,
    0,
    0,
    0,
    1,
    0,
    1, // lengths
    'a',
    'b',
    'c', // texts
    1,
    0,
    0,
    0,
    0,
    0,
    0,
    0,
    0,
    1,
    0,
    0 // entry of each row
  };
  private static final byte[] DECIMALS = {
    1,
    2,
    0,
    0,
    0,
    2, // kind, scale, row count
    0,
    0,
    0,
    0, // no NULLs
    2,
    0,
    0,
    0,
    0,
    0,
    0,
    0,
    5,
    0,
    0,
    1,
    0 // unscaled values
  };

  @Test
  void readsTheDocumentedForm() throws TProtocolException {
    assertThat(read(REPEATED_TEXTS)).containsExactly("bc", null, "a");
    assertThat(read(DECIMALS)).containsExactly("0.05", "2.61");
  }

  @Test
  void rejectsMissingAndAdditionalBytes() {
    for (byte[] column : List.of(REPEATED_TEXTS, DECIMALS)) {
      for (int length = 0; length < column.length; length++) {
        assertRejected(Arrays.copyOf(column, length), "packed column");
      }
      assertRejected(Arrays.copyOf(column, column.length + 1), "after its last value");
    }
  }

  @Test
  void rejectsFieldsOutOfRange() {
    assertRejected(withByte(REPEATED_TEXTS, 0, 5), "kind");
    assertRejected(withByte(REPEATED_TEXTS, REPEATED_TEXTS.length - 1, 2), "a number");
    assertRejected(withByte(DECIMALS, 1, 19), "scale");
    assertRejected(withByte(DECIMALS, 2, 127), "length");
    assertRejected(withByte(DECIMALS, 10, 0), "width");
  }

  @Test
  void aChangedByteGivesReadableRowsOrAProtocolError() {
    for (byte[] column : List.of(REPEATED_TEXTS, DECIMALS)) {
      for (int position = 0; position < column.length; position++) {
        for (int value : new int[] {0, 1, 2, 3, 4, 8, 9, 127, 128, 255}) {
          try {
            assertThat(read(withByte(column, position, value))).hasSizeBetween(2, 3);
          } catch (TProtocolException e) {
            assertThat(e.getType()).isEqualTo(TProtocolException.INVALID_DATA);
          }
        }
      }
    }
  }

  private static byte[] withByte(byte[] column, int position, int value) {
    byte[] changed = column.clone();
    changed[position] = (byte) value;
    return changed;
  }

  private static void assertRejected(byte[] column, String problem) {
    assertThatThrownBy(() -> read(column))
        .isInstanceOf(TProtocolException.class)
        .hasMessageContaining(problem);
  }

  private static List<String> read(byte[] bytes) throws TProtocolException {
    PackedColumnReader reader = new PackedColumnReader(bytes);
    ColumnData column = reader.read();
    List<String> texts = new ArrayList<>();
    for (int row = 0; row < reader.rowCount(); row++) {
      texts.add(column.isNull(row) ? null : column.text(row));
    }
    return texts;
  }
}
