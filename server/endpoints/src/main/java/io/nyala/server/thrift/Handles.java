package io.nyala.server.thrift;

import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationKind;
import io.nyala.server.session.HandleId;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.UUID;
import org.apache.hive.service.rpc.thrift.THandleIdentifier;
import org.apache.hive.service.rpc.thrift.TOperationHandle;
import org.apache.hive.service.rpc.thrift.TOperationType;
import org.apache.hive.service.rpc.thrift.TSessionHandle;
import org.jspecify.annotations.Nullable;

/** Converts session handles and operation handles to and from their Thrift form. */
final class Handles {
  /** Length in bytes of each of the two parts of a handle: the public id and the secret. */
  private static final int PART_BYTES = 16;

  private static final byte[] ZERO_BYTES = new byte[PART_BYTES];

  private Handles() {}

  /**
   * The parts of a handle as a client sent them. The server has not verified these parts yet.
   *
   * @param encryptedTakeoverData the bytes that follow the secret of an operation handle: encrypted
   *     data from which another coordinator can continue the operation. See {@link
   *     io.nyala.server.operation.TakeoverData}
   */
  @SuppressWarnings("ArrayRecordComponent") // equals() is never called on this record
  record UnverifiedHandle(UUID guid, byte[] secret, byte[] encryptedTakeoverData) {}

  static TSessionHandle toSessionHandle(HandleId id) {
    return new TSessionHandle(toHandleIdentifier(id));
  }

  static TOperationHandle toOperationHandle(Operation operation) {
    THandleIdentifier identifier = toHandleIdentifier(operation.id());
    identifier.setSecret(operation.secretForClient());
    return new TOperationHandle(
        identifier, toOperationType(operation.kind()), operation.hasResultSet());
  }

  /**
   * Returns whether a handle is all zeros. Nyala's own driver sends such a handle to refer to the
   * most recent operation of the connection.
   */
  static boolean refersToLastOperation(@Nullable TOperationHandle handle) {
    THandleIdentifier identifier = handle == null ? null : handle.getOperationId();
    return identifier != null
        && Arrays.equals(identifier.getGuid(), ZERO_BYTES)
        && Arrays.equals(identifier.getSecret(), ZERO_BYTES);
  }

  private static THandleIdentifier toHandleIdentifier(HandleId id) {
    THandleIdentifier identifier = new THandleIdentifier();
    identifier.setGuid(id.guidBytes());
    identifier.setSecret(id.secretBytes());
    return identifier;
  }

  /** Returns the handle of an operation as its client would send it. */
  static UnverifiedHandle of(Operation operation) {
    return parse(toOperationHandle(operation));
  }

  static UnverifiedHandle parse(@Nullable TSessionHandle handle) {
    return parse(handle == null ? null : handle.getSessionId(), "SessionHandle");
  }

  static UnverifiedHandle parse(@Nullable TOperationHandle handle) {
    UnverifiedHandle whole =
        parse(handle == null ? null : handle.getOperationId(), "OperationHandle");
    byte[] secret = whole.secret();
    return secret.length <= PART_BYTES
        ? whole
        : new UnverifiedHandle(
            whole.guid(),
            Arrays.copyOf(secret, PART_BYTES),
            Arrays.copyOfRange(secret, PART_BYTES, secret.length));
  }

  private static UnverifiedHandle parse(@Nullable THandleIdentifier identifier, String handleType) {
    if (identifier == null
        || identifier.getGuid() == null
        || identifier.getSecret() == null
        || identifier.getGuid().length != PART_BYTES) {
      throw new NyalaException(
          ErrorCode.INVALID_HANDLE,
          "Invalid " + handleType + ": a handle must consist of a 16-byte id and a 16-byte secret");
    }
    ByteBuffer guid = ByteBuffer.wrap(identifier.getGuid());
    return new UnverifiedHandle(
        new UUID(guid.getLong(), guid.getLong()), identifier.getSecret(), new byte[0]);
  }

  private static TOperationType toOperationType(OperationKind kind) {
    return switch (kind) {
      case STATEMENT -> TOperationType.EXECUTE_STATEMENT;
      case TYPE_INFO -> TOperationType.GET_TYPE_INFO;
      case CATALOGS -> TOperationType.GET_CATALOGS;
      case SCHEMAS -> TOperationType.GET_SCHEMAS;
      case TABLES -> TOperationType.GET_TABLES;
      case TABLE_TYPES -> TOperationType.GET_TABLE_TYPES;
      case COLUMNS -> TOperationType.GET_COLUMNS;
      case FUNCTIONS, PRIMARY_KEYS, CROSS_REFERENCE -> TOperationType.GET_FUNCTIONS;
    };
  }
}
