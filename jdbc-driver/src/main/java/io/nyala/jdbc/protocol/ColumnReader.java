package io.nyala.jdbc.protocol;

import java.util.Arrays;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TField;
import org.apache.thrift.protocol.TList;
import org.apache.thrift.protocol.TProtocol;
import org.apache.thrift.protocol.TProtocolException;
import org.apache.thrift.protocol.TProtocolUtil;
import org.apache.thrift.protocol.TType;

/**
 * Reads one column of a result from Thrift's TColumn structure. A TColumn is a union with one
 * member for each value type. Each member holds a list of values and a bitmap of the NULLs.
 */
@SuppressWarnings("StatementSwitchToExpressionSwitch") // the driver supports Java 11
final class ColumnReader {
  private static final int BOOLEAN_FIELD_ID = 1;
  private static final int DOUBLE_FIELD_ID = 6;
  private static final int BINARY_FIELD_ID = 8;

  /**
   * Maximum initial length of a value array. A corrupt message could declare a huge value count and
   * so cause a huge allocation. An array therefore grows beyond this length only as its values
   * actually arrive.
   */
  private static final int MAX_INITIAL_CAPACITY = 1 << 16;

  /** Maximum total size in bytes of the strings of a column. */
  private static final int MAX_TEXT_BYTES = 1 << 30;

  private final BufferedTransport transport;
  private byte[] nullBitmap = new byte[0];

  /** The values of a numeric or boolean column. A double is stored as its bit pattern. */
  private long[] numbers = new long[0];

  private byte[] textBytes = new byte[0];

  /** The end offset of each string or binary value in {@link #textBytes}. */
  private int[] textEndOffsets = new int[0];

  private int rowCount;

  /** The field id of the TColumn member that was read. The id determines the type of the values. */
  private int unionFieldId;

  /** The column if the server has sent it in the packed form; otherwise null. */
  private ColumnData packedColumn;

  ColumnReader(BufferedTransport transport) {
    this.transport = transport;
  }

  int rowCount() {
    return rowCount;
  }

  /**
   * Reads the values and the NULL bitmap of a member of the TColumn union. Returns false, without
   * reading, if the field is not a known member.
   */
  boolean readUnionMember(TProtocol in, TField member) throws TException {
    if (member.id == PackedColumnReader.FIELD_ID && member.type == TType.STRING) {
      PackedColumnReader reader = new PackedColumnReader(transport.readBytes(transport.readInt()));
      packedColumn = reader.read();
      rowCount = reader.rowCount();
      return true;
    }
    if (member.type != TType.STRUCT
        || member.id < BOOLEAN_FIELD_ID
        || member.id > BINARY_FIELD_ID) {
      return false;
    }
    unionFieldId = member.id;
    in.readStructBegin();
    for (TField field = in.readFieldBegin();
        field.type != TType.STOP;
        field = in.readFieldBegin()) {
      if (field.id == 1 && field.type == TType.LIST) {
        readValues(in.readListBegin());
        in.readListEnd();
      } else if (field.id == 2 && field.type == TType.STRING) {
        nullBitmap = transport.readBytes(transport.readInt());
      } else {
        TProtocolUtil.skip(in, field.type);
      }
      in.readFieldEnd();
    }
    in.readStructEnd();
    return true;
  }

  private void readValues(TList list) throws TException {
    rowCount = list.size;
    if (rowCount < 0) {
      throw new TProtocolException(
          TProtocolException.NEGATIVE_SIZE,
          "the reply contains a column with the negative row count " + rowCount);
    }
    switch (list.elemType) {
      case TType.BOOL:
      case TType.BYTE:
        readNumbers(1);
        break;
      case TType.I16:
        readNumbers(2);
        break;
      case TType.I32:
        readNumbers(4);
        break;
      case TType.I64:
      case TType.DOUBLE:
        readNumbers(8);
        break;
      case TType.STRING:
        readTexts();
        break;
      default:
        throw new TProtocolException(
            TProtocolException.INVALID_DATA,
            "the reply contains a column with the unsupported Thrift type id " + list.elemType);
    }
  }

  private void readNumbers(int width) throws TException {
    long[] values = new long[Math.min(rowCount, MAX_INITIAL_CAPACITY)];
    for (int i = 0; i < rowCount; i++) {
      if (i == values.length) {
        values = Arrays.copyOf(values, (int) Math.min(rowCount, 2L * i));
      }
      values[i] = transport.readNumber(width);
    }
    numbers = values;
  }

  private void readTexts() throws TException {
    int[] offsets = new int[Math.min(rowCount, MAX_INITIAL_CAPACITY)];
    byte[] data = new byte[16 * offsets.length];
    int end = 0;
    for (int i = 0; i < rowCount; i++) {
      if (i == offsets.length) {
        offsets = Arrays.copyOf(offsets, (int) Math.min(rowCount, 2L * i));
      }
      int length = transport.readInt();
      if (length < 0 || length > MAX_TEXT_BYTES - end) {
        throw new TProtocolException(
            TProtocolException.SIZE_LIMIT,
            "the reply contains a string with the invalid length "
                + length
                + "; a length must not be negative, and the strings of a column must fit in 1 GiB");
      }
      if (length > data.length - end) {
        data =
            Arrays.copyOf(data, (int) Math.min(MAX_TEXT_BYTES, Math.max(2L * end, end + length)));
      }
      transport.readAll(data, end, length);
      end += length;
      offsets[i] = end;
    }
    textBytes = data;
    textEndOffsets = offsets;
  }

  ColumnData toColumnData() {
    if (packedColumn != null) {
      return packedColumn;
    }
    if (unionFieldId == BOOLEAN_FIELD_ID) {
      return new ColumnData.Booleans(nullBitmap, numbers);
    }
    if (unionFieldId < DOUBLE_FIELD_ID) {
      return new ColumnData.Longs(nullBitmap, numbers);
    }
    if (unionFieldId == DOUBLE_FIELD_ID) {
      return new ColumnData.Doubles(nullBitmap, numbers);
    }
    return unionFieldId == BINARY_FIELD_ID
        ? new ColumnData.Bytes(nullBitmap, textBytes, textEndOffsets)
        : new ColumnData.Texts(nullBitmap, textBytes, textEndOffsets);
  }
}
