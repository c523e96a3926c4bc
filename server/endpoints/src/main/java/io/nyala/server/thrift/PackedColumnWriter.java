package io.nyala.server.thrift;

import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.hash.GroupTable;
import io.nyala.server.operation.ResultPage;
import io.nyala.server.operation.ResultPage.Slice;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.PhysicalKind;
import io.nyala.spi.type.TypeKind;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.LongVector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.thrift.protocol.TType;

/**
 * Writes one column of a result page in the packed form that Nyala's driver asks for. It is about a
 * quarter of the size of Hive's form, and decimals and dates need no conversion to text. The column
 * is a member of the union TColumn with the id {@value #FIELD_ID}, and holds these big-endian
 * bytes:
 *
 * <pre>
 * column  = kind:byte scale:byte rowCount:int bitmapLength:int nullBitmap values
 * values  = numbers                        for integers, unscaled decimals, and days since 1970
 *         | texts                          one text per row
 *         | entryCount:int texts numbers   the distinct texts, and the entry of each row
 * texts   = numbers bytes                  the lengths, then all texts in UTF-8
 * numbers = width:byte base:long (value - base):width bytes ...
 * </pre>
 *
 * <p>The bytes depend on the values of the page's rows alone. Dictionaries, batch sizes and the
 * array elements behind NULLs can come from rows that a policy hides, so none of them is sent.
 */
final class PackedColumnWriter {
  /** Thrift field id. It requests the packed format in FetchResults, and holds it in TColumn. */
  static final short FIELD_ID = 30_002;

  private static final int INTEGERS = 0;
  private static final int DECIMALS = 1;
  private static final int DATES = 2;
  private static final int TEXTS = 3;
  private static final int REPEATED_TEXTS = 4;

  private static final int MIN_ROWS_FOR_DICTIONARY = 256;
  private static final int MIN_ROWS_PER_ENTRY = 16;

  /** The search for distinct texts can give up after each run of this many rows. */
  private static final int ROWS_PER_RUN = 1024;

  private final DataType type;
  private final int rowCount;
  private final ReplyBuffer reply;
  private final List<DecodedColumn> runs = new ArrayList<>();

  PackedColumnWriter(DataType type, ResultPage page, int columnIndex, ReplyBuffer reply) {
    this.type = type;
    this.rowCount = page.rowCount();
    this.reply = reply;
    int[] rows = new int[Math.min(rowCount, ROWS_PER_RUN)];
    for (Slice slice : page.slices()) {
      DecodedColumn column = DecodedColumn.of(slice.batch().column(columnIndex));
      for (int from = slice.from(); from < slice.to(); from += ROWS_PER_RUN) {
        int count = Math.min(ROWS_PER_RUN, slice.to() - from);
        for (int i = 0; i < count; i++) {
          rows[i] = from + i;
        }
        runs.add(column.select(rows, count));
      }
    }
  }

  /** Returns whether a column of a page has a packed form. */
  static boolean supports(DataType type, ResultPage page, int columnIndex) {
    for (Slice slice : page.slices()) {
      if (slice.batch().column(columnIndex).kind() != type.physical()) {
        return false;
      }
    }
    return switch (type.kind()) {
      case TINYINT, SMALLINT, INT, BIGINT, DATE, STRING, VARCHAR -> true;
      case DECIMAL -> type.physical() == PhysicalKind.LONG;
      default -> false;
    };
  }

  /** Writes nothing and returns false if a date needs more than the driver's 32 bits. */
  boolean tryWrite() {
    long[] numbers = type.physical() == PhysicalKind.LONG ? collectLongs() : new long[0];
    if (type.kind() == TypeKind.DATE && !areInts(numbers)) {
      return false;
    }
    reply.putByte(TType.STRING);
    reply.putShort(FIELD_ID);
    int lengthPosition = reply.length();
    reply.putInt(0);
    if (type.physical() == PhysicalKind.BYTES) {
      if (rowCount < MIN_ROWS_FOR_DICTIONARY || !tryWriteRepeatedTexts()) {
        writeHeader(TEXTS, 0);
        writeTexts(runs, rowCount);
      }
    } else if (type instanceof DataType.DecimalType decimal) {
      writeHeader(DECIMALS, decimal.scale());
      writeNumbers(numbers);
    } else {
      writeHeader(type.kind() == TypeKind.DATE ? DATES : INTEGERS, 0);
      writeNumbers(numbers);
    }
    reply.setInt(lengthPosition, reply.length() - lengthPosition - Integer.BYTES);
    reply.putByte(TType.STOP);
    return true;
  }

  private static boolean areInts(long[] numbers) {
    long bits = 0;
    for (long number : numbers) {
      bits |= number - Integer.MIN_VALUE;
    }
    return bits >>> Integer.SIZE == 0;
  }

  private void writeHeader(int kind, int scale) {
    reply.putByte(kind);
    reply.putByte(scale);
    reply.putInt(rowCount);
    byte[] bitmap = new byte[(rowCount + 7) / 8];
    int usedBytes = 0;
    int firstRow = 0;
    for (DecodedColumn run : runs) {
      for (int i = 0; run.nulls() != null && i < run.size(); i++) {
        if (run.isNull(i)) {
          int row = firstRow + i;
          bitmap[row >> 3] |= (byte) (1 << (row & 7));
          usedBytes = (row >> 3) + 1;
        }
      }
      firstRow += run.size();
    }
    reply.putInt(usedBytes);
    reply.putBytes(bitmap, 0, usedBytes);
  }

  private long[] collectLongs() {
    long[] numbers = new long[rowCount];
    int firstRow = 0;
    // A NULL repeats the value before it, which keeps the range of the numbers small.
    long value = 0;
    for (DecodedColumn run : runs) {
      long[] values = ((LongVector) run.base()).values();
      for (int i = 0; i < run.size(); i++) {
        value = run.isNull(i) ? value : values[run.basePosition(i)];
        numbers[firstRow + i] = value;
      }
      firstRow += run.size();
    }
    return numbers;
  }

  /** Writes nothing and returns false if the column has too many distinct texts. */
  private boolean tryWriteRepeatedTexts() {
    GroupTable entries = GroupTable.create(List.of(type));
    long[] entryOfRow = new long[rowCount];
    int[] groups = new int[ROWS_PER_RUN];
    int firstRow = 0;
    for (DecodedColumn run : runs) {
      entries.findOrAddGroups(new DecodedColumn[] {run}, run.size(), groups);
      if (entries.size() > rowCount / MIN_ROWS_PER_ENTRY) {
        return false;
      }
      for (int i = 0; i < run.size(); i++) {
        entryOfRow[firstRow + i] = groups[i];
      }
      firstRow += run.size();
    }
    int[] groupOfEntry = renumberByFirstRow(entryOfRow, entries.size());
    writeHeader(REPEATED_TEXTS, 0);
    reply.putInt(entries.size());
    writeTexts(
        List.of(DecodedColumn.of(entries.keysOfGroups(groupOfEntry, entries.size())[0])),
        entries.size());
    writeNumbers(entryOfRow);
    return true;
  }

  /**
   * Numbers the groups in the order of their first rows, and returns the old number for each new
   * number. GroupTable departs from this order if two texts have the same hash. Its numbers then
   * reveal where a batch ends.
   */
  private static int[] renumberByFirstRow(long[] groupOfRow, int groupCount) {
    int[] oldNumbers = new int[groupCount];
    int[] newNumbers = new int[groupCount];
    Arrays.fill(newNumbers, -1);
    boolean isOrdered = true;
    int next = 0;
    for (int row = 0; next < groupCount; row++) {
      int group = (int) groupOfRow[row];
      if (newNumbers[group] < 0) {
        isOrdered &= group == next;
        oldNumbers[next] = group;
        newNumbers[group] = next++;
      }
    }
    if (!isOrdered) {
      Arrays.setAll(groupOfRow, row -> newNumbers[(int) groupOfRow[row]]);
    }
    return oldNumbers;
  }

  private void writeTexts(List<DecodedColumn> parts, int count) {
    long[] lengths = new long[count];
    long totalBytes = 0;
    int row = 0;
    for (DecodedColumn part : parts) {
      int[] sourceLengths = ((BytesVector) part.base()).lengths();
      for (int i = 0; i < part.size(); i++, row++) {
        lengths[row] = part.isNull(i) ? 0 : sourceLengths[part.basePosition(i)];
        totalBytes += lengths[row];
      }
    }
    writeNumbers(lengths);
    reply.ensureCapacity(Math.toIntExact(totalBytes));
    for (DecodedColumn part : parts) {
      writeTextBytes(part);
    }
  }

  /** Copies texts that follow each other in their array at once. */
  private void writeTextBytes(DecodedColumn part) {
    BytesVector texts = (BytesVector) part.base();
    int start = 0;
    int end = 0;
    for (int i = 0; i < part.size(); i++) {
      int position = part.basePosition(i);
      if (!part.isNull(i)) {
        if (texts.starts()[position] != end) {
          reply.putBytes(texts.data(), start, end - start);
          start = texts.starts()[position];
        }
        end = texts.starts()[position] + texts.lengths()[position];
      }
    }
    reply.putBytes(texts.data(), start, end - start);
  }

  private void writeNumbers(long[] numbers) {
    long min = numbers.length == 0 ? 0 : numbers[0];
    long max = min;
    for (long number : numbers) {
      min = Math.min(min, number);
      max = Math.max(max, number);
    }
    int width = Long.BYTES - Long.numberOfLeadingZeros((max - min) | 1) / Byte.SIZE;
    reply.putByte(width);
    reply.putLong(min);
    reply.putDifferences(numbers, min, width);
  }
}
