package io.nyala.jdbc.protocol;

import java.util.ArrayList;
import java.util.List;
import org.apache.hive.service.rpc.thrift.TFetchResultsResp;
import org.apache.hive.service.rpc.thrift.TStatus;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TField;
import org.apache.thrift.protocol.TProtocol;
import org.apache.thrift.protocol.TProtocolUtil;
import org.apache.thrift.protocol.TType;

/**
 * The answer to the Thrift call FetchResults. The values are read directly into the arrays that a
 * result set uses. The generated Thrift classes would instead create an object for each value.
 *
 * <p>On the wire, the answer is wrapped in the structure {@code FetchResults_result}. {@link #read}
 * reads that wrapper as well, so this class takes the place of both {@code FetchResults_result} and
 * {@code TFetchResultsResp}.
 */
final class FetchResultsReply extends TFetchResultsResp {
  private static final long serialVersionUID = 1L;
  private static final int STATUS_FIELD_ID = 1;

  /** The id of the field {@code results} in {@code TFetchResultsResp}. */
  private static final int RESULTS_FIELD_ID = 3;

  /** The id of the field {@code columns} in {@code TRowSet}. */
  private static final int COLUMNS_FIELD_ID = 3;

  private final transient BufferedTransport transport;
  private transient List<ColumnData> columns = List.of();
  private transient int rowCount;

  FetchResultsReply(BufferedTransport transport) {
    this.transport = transport;
  }

  List<ColumnData> columns() {
    return columns;
  }

  /**
   * Returns the number of rows; -1 if the reply is malformed because its columns differ in length.
   */
  int rowCount() {
    return rowCount;
  }

  /** Reads one field of a structure or skips it. */
  @FunctionalInterface
  private interface FieldReader {
    /** Returns false if the field was not read, so that the caller skips it. */
    boolean read(TField field) throws TException;
  }

  private static void readStruct(TProtocol in, FieldReader reader) throws TException {
    in.readStructBegin();
    for (TField field = in.readFieldBegin();
        field.type != TType.STOP;
        field = in.readFieldBegin()) {
      if (!reader.read(field)) {
        TProtocolUtil.skip(in, field.type);
      }
      in.readFieldEnd();
    }
    in.readStructEnd();
  }

  @Override
  public void read(TProtocol in) throws TException {
    readStruct(
        in,
        successField ->
            successField.id == 0 && successField.type == TType.STRUCT && readResponse(in));
  }

  private boolean readResponse(TProtocol in) throws TException {
    readStruct(
        in,
        field -> {
          if (field.id == STATUS_FIELD_ID && field.type == TType.STRUCT) {
            TStatus status = new TStatus();
            status.read(in);
            setStatus(status);
            return true;
          }
          return field.id == RESULTS_FIELD_ID && field.type == TType.STRUCT && readRows(in);
        });
    return true;
  }

  private boolean readRows(TProtocol in) throws TException {
    readStruct(
        in,
        field -> {
          if (field.id != COLUMNS_FIELD_ID || field.type != TType.LIST) {
            return false;
          }
          int count = in.readListBegin().size;
          List<ColumnData> parsedColumns = new ArrayList<>();
          for (int i = 0; i < count; i++) {
            ColumnReader columnReader = new ColumnReader(transport);
            readStruct(in, unionMember -> columnReader.readUnionMember(in, unionMember));
            rowCount = i == 0 || rowCount == columnReader.rowCount() ? columnReader.rowCount() : -1;
            parsedColumns.add(columnReader.toColumnData());
          }
          in.readListEnd();
          columns = parsedColumns;
          return true;
        });
    return true;
  }
}
