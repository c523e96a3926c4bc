package io.nyala.server.thrift;

import io.nyala.server.metadata.MetadataService;
import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationKind;
import io.nyala.server.operation.OperationService;
import io.nyala.server.session.Session;
import io.nyala.server.takeover.read.MetadataRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.hive.service.rpc.thrift.TCLIService;
import org.apache.hive.service.rpc.thrift.TGetCatalogsReq;
import org.apache.hive.service.rpc.thrift.TGetCatalogsResp;
import org.apache.hive.service.rpc.thrift.TGetColumnsReq;
import org.apache.hive.service.rpc.thrift.TGetColumnsResp;
import org.apache.hive.service.rpc.thrift.TGetCrossReferenceReq;
import org.apache.hive.service.rpc.thrift.TGetCrossReferenceResp;
import org.apache.hive.service.rpc.thrift.TGetFunctionsReq;
import org.apache.hive.service.rpc.thrift.TGetFunctionsResp;
import org.apache.hive.service.rpc.thrift.TGetPrimaryKeysReq;
import org.apache.hive.service.rpc.thrift.TGetPrimaryKeysResp;
import org.apache.hive.service.rpc.thrift.TGetSchemasReq;
import org.apache.hive.service.rpc.thrift.TGetSchemasResp;
import org.apache.hive.service.rpc.thrift.TGetTableTypesReq;
import org.apache.hive.service.rpc.thrift.TGetTableTypesResp;
import org.apache.hive.service.rpc.thrift.TGetTablesReq;
import org.apache.hive.service.rpc.thrift.TGetTablesResp;
import org.apache.hive.service.rpc.thrift.TGetTypeInfoReq;
import org.apache.hive.service.rpc.thrift.TGetTypeInfoResp;
import org.apache.hive.service.rpc.thrift.TOperationHandle;
import org.apache.hive.service.rpc.thrift.TProtocolVersion;
import org.apache.hive.service.rpc.thrift.TSessionHandle;
import org.apache.hive.service.rpc.thrift.TStatus;
import org.jspecify.annotations.Nullable;

/**
 * Implements the Thrift calls that list databases, tables, columns, keys and functions. The
 * subclass {@link ClientCalls} implements the other calls. Also has the methods in which {@link
 * ImpalaPortCalls} departs from Hive.
 */
@SuppressWarnings("MethodName") // Thrift's interface defines the method names
abstract class MetadataCalls implements TCLIService.Iface {
  private final OperationService operations;
  private final MetadataService metadata;
  private final FetchPositionExchange fetchPositionExchange;
  private volatile boolean hasFieldOfAdbcDriver;
  private volatile String userAgent = "";

  MetadataCalls(OperationService operations, MetadataService metadata) {
    this.operations = operations;
    this.metadata = metadata;
    this.fetchPositionExchange = new FetchPositionExchange(operations);
  }

  /** Returns the object that tracks how many rows of each result this client has received. */
  FetchPositionExchange fetchPositions() {
    return fetchPositionExchange;
  }

  /** Returns the session of a handle, after checking that it belongs to the caller. */
  abstract Session requireSession(@Nullable TSessionHandle handle);

  /** Suspends a failed call if it is to run again. Otherwise returns the error for the client. */
  abstract RuntimeException repeatOrGiveUp(RuntimeException failure);

  /** Returns the settings with which sessions of this port begin. They override the tenant's. */
  Map<String, String> settingsOfPort() {
    return Map.of();
  }

  /** Returns the settings of one statement, given those that the client has sent with it. */
  Map<String, String> statementSettings(Session session, Map<String, String> overlay) {
    return overlay;
  }

  /** Records whether the current call has {@link AdbcDriverPages#DRIVER_FIELD_ID}. */
  void setHasFieldOfAdbcDriver(boolean hasField) {
    hasFieldOfAdbcDriver = hasField;
  }

  /** Records the User-Agent header of a message that has arrived over HTTP. */
  void setUserAgent(String header) {
    userAgent = header;
  }

  /** Returns the settings that the port and the kind of client give a new session. */
  Map<String, String> initialSettings(TProtocolVersion protocol) {
    return hasFieldOfAdbcDriver
        ? AdbcDriverPages.mark(settingsOfPort(), protocol, userAgent)
        : settingsOfPort();
  }

  /** Returns the answer to GetLog: the next lines of the log, as FetchResults would send them. */
  String logText(Operation operation) {
    return String.join("\n", operation.fetchLog(false, Integer.MAX_VALUE));
  }

  /** Runs a call and returns its Thrift status: success, or an error status if the call throws. */
  TStatus runForStatus(Runnable call) {
    try {
      call.run();
      return Statuses.success();
    } catch (RuntimeException e) {
      return Statuses.error(repeatOrGiveUp(e));
    }
  }

  /** Runs a metadata call and passes the handle of the resulting operation to {@code answer}. */
  private TStatus runMetadataCall(
      TSessionHandle handle, MetadataRequest call, Consumer<TOperationHandle> answer) {
    return runForStatus(
        () -> {
          Session session = requireSession(handle);
          Operation operation =
              operations.runMetadataCall(session, call.kind(), () -> call.run(metadata, session));
          fetchPositionExchange.prepareForTakeover(operation, call);
          answer.accept(Handles.toOperationHandle(operation));
        });
  }

  @Override
  public TGetTypeInfoResp GetTypeInfo(TGetTypeInfoReq request) {
    TGetTypeInfoResp response = new TGetTypeInfoResp();
    response.setStatus(
        runMetadataCall(
            request.getSessionHandle(),
            MetadataRequest.of(OperationKind.TYPE_INFO),
            response::setOperationHandle));
    return response;
  }

  @Override
  public TGetCatalogsResp GetCatalogs(TGetCatalogsReq request) {
    TGetCatalogsResp response = new TGetCatalogsResp();
    response.setStatus(
        runMetadataCall(
            request.getSessionHandle(),
            MetadataRequest.of(OperationKind.CATALOGS),
            response::setOperationHandle));
    return response;
  }

  @Override
  public TGetSchemasResp GetSchemas(TGetSchemasReq request) {
    TGetSchemasResp response = new TGetSchemasResp();
    response.setStatus(
        runMetadataCall(
            request.getSessionHandle(),
            MetadataRequest.of(OperationKind.SCHEMAS, request.getSchemaName()),
            response::setOperationHandle));
    return response;
  }

  @Override
  public TGetTablesResp GetTables(TGetTablesReq request) {
    TGetTablesResp response = new TGetTablesResp();
    List<String> arguments = new ArrayList<>();
    arguments.add(request.getSchemaName());
    arguments.add(request.getTableName());
    arguments.addAll(request.isSetTableTypes() ? request.getTableTypes() : List.of());
    response.setStatus(
        runMetadataCall(
            request.getSessionHandle(),
            MetadataRequest.of(OperationKind.TABLES, arguments.toArray(String[]::new)),
            response::setOperationHandle));
    return response;
  }

  @Override
  public TGetTableTypesResp GetTableTypes(TGetTableTypesReq request) {
    TGetTableTypesResp response = new TGetTableTypesResp();
    response.setStatus(
        runMetadataCall(
            request.getSessionHandle(),
            MetadataRequest.of(OperationKind.TABLE_TYPES),
            response::setOperationHandle));
    return response;
  }

  @Override
  public TGetColumnsResp GetColumns(TGetColumnsReq request) {
    TGetColumnsResp response = new TGetColumnsResp();
    response.setStatus(
        runMetadataCall(
            request.getSessionHandle(),
            MetadataRequest.of(
                OperationKind.COLUMNS,
                request.getSchemaName(),
                request.getTableName(),
                request.getColumnName()),
            response::setOperationHandle));
    return response;
  }

  @Override
  public TGetFunctionsResp GetFunctions(TGetFunctionsReq request) {
    TGetFunctionsResp response = new TGetFunctionsResp();
    response.setStatus(
        runMetadataCall(
            request.getSessionHandle(),
            MetadataRequest.of(OperationKind.FUNCTIONS, request.getFunctionName()),
            response::setOperationHandle));
    return response;
  }

  @Override
  public TGetPrimaryKeysResp GetPrimaryKeys(TGetPrimaryKeysReq request) {
    TGetPrimaryKeysResp response = new TGetPrimaryKeysResp();
    response.setStatus(
        runMetadataCall(
            request.getSessionHandle(),
            MetadataRequest.of(
                OperationKind.PRIMARY_KEYS, request.getSchemaName(), request.getTableName()),
            response::setOperationHandle));
    return response;
  }

  @Override
  public TGetCrossReferenceResp GetCrossReference(TGetCrossReferenceReq request) {
    TGetCrossReferenceResp response = new TGetCrossReferenceResp();
    response.setStatus(
        runMetadataCall(
            request.getSessionHandle(),
            MetadataRequest.of(
                OperationKind.CROSS_REFERENCE,
                request.getParentSchemaName(),
                request.getParentTableName(),
                request.getForeignSchemaName(),
                request.getForeignTableName()),
            response::setOperationHandle));
    return response;
  }
}
