package io.nyala.jdbc.protocol;

import org.apache.hive.service.rpc.thrift.TCLIService;
import org.apache.hive.service.rpc.thrift.TFetchResultsReq;
import org.apache.hive.service.rpc.thrift.TStatus;
import org.apache.hive.service.rpc.thrift.TStatusCode;
import org.apache.thrift.TException;
import org.apache.thrift.TServiceClient;
import org.apache.thrift.protocol.TField;
import org.apache.thrift.protocol.TProtocol;
import org.apache.thrift.protocol.TStruct;
import org.apache.thrift.protocol.TType;

/**
 * Fetches rows like the generated Thrift client, but reads the answer as {@link FetchResultsReply}.
 */
final class FetchResultsClient extends TServiceClient {
  private static final String THRIFT_METHOD_NAME = "FetchResults";
  private static final TField REQUEST_FIELD = new TField("req", TType.STRUCT, (short) 1);
  private static final TField POSITION_FIELD = new TField("position", TType.STRING, (short) 30_001);
  private static final TField PACKED_FIELD =
      new TField("packed", TType.BOOL, PackedColumnReader.FIELD_ID);
  private static final String POSITION_PREFIX = "nyala.position=";

  private final BufferedTransport transport;

  FetchResultsClient(BufferedTransport transport, TProtocol protocol) {
    super(protocol);
    this.transport = transport;
  }

  /**
   * Fetches the next rows of a result.
   *
   * @param position the latest token from the server, which records how many rows of this result
   *     the driver has received; null if the server has sent no token. If the call is repeated with
   *     the same token, any coordinator returns the same rows again.
   */
  FetchResultsReply fetch(TFetchResultsReq request, String position) throws TException {
    sendBase(THRIFT_METHOD_NAME, new ExtendedArguments(request, position));
    return receive();
  }

  /**
   * Returns the position token (see {@link #fetch}) from the status of a reply; null if there is
   * none.
   */
  static String positionTokenOf(TStatus status) {
    if (status.getStatusCode() == TStatusCode.SUCCESS_STATUS && status.isSetInfoMessages()) {
      for (String message : status.getInfoMessages()) {
        if (message.startsWith(POSITION_PREFIX)) {
          return message.substring(POSITION_PREFIX.length());
        }
      }
    }
    return null;
  }

  /**
   * The arguments of FetchResults, with additional fields for the position token (see {@link
   * FetchResultsClient#fetch}) and for the request for packed columns. Servers that do not know a
   * field skip it, as all code that Thrift generates does.
   */
  private static final class ExtendedArguments extends TCLIService.FetchResults_args {
    private static final long serialVersionUID = 1L;

    private final String position;

    ExtendedArguments(TFetchResultsReq request, String position) {
      super(request);
      this.position = position;
    }

    @Override
    public void write(TProtocol out) throws TException {
      out.writeStructBegin(new TStruct("FetchResults_args"));
      out.writeFieldBegin(REQUEST_FIELD);
      getReq().write(out);
      out.writeFieldEnd();
      if (position != null) {
        out.writeFieldBegin(POSITION_FIELD);
        out.writeString(position);
        out.writeFieldEnd();
      }
      out.writeFieldBegin(PACKED_FIELD);
      out.writeBool(true);
      out.writeFieldEnd();
      out.writeFieldStop();
      out.writeStructEnd();
    }
  }

  void send(TFetchResultsReq request) throws TException {
    sendBase(THRIFT_METHOD_NAME, new ExtendedArguments(request, null));
  }

  FetchResultsReply receive() throws TException {
    FetchResultsReply reply = new FetchResultsReply(transport);
    receiveBase(reply, THRIFT_METHOD_NAME);
    return reply;
  }
}
