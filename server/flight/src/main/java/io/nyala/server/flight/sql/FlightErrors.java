package io.nyala.server.flight.sql;

import io.nyala.server.operation.ClientErrors;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import org.apache.arrow.flight.CallStatus;
import org.apache.arrow.flight.ErrorFlightMetadata;
import org.apache.arrow.flight.FlightRuntimeException;

/**
 * Converts errors to the status of a call. The description ends with the SQLSTATE and the vendor
 * code, because the JDBC driver and pyarrow show nothing else. Both are also sent as trailers.
 */
final class FlightErrors {
  /** A status travels in a header. Clients accept 8 KB, and encode one byte in up to three. */
  private static final int MAX_MESSAGE_BYTES = 2_000;

  private FlightErrors() {}

  static FlightRuntimeException toStatus(Throwable failure) {
    if (failure instanceof FlightRuntimeException status) {
      return status;
    }
    NyalaException error = ClientErrors.callError(failure);
    ErrorCode code = error.code();
    ErrorFlightMetadata trailers = new ErrorFlightMetadata();
    trailers.insert("sqlstate", code.sqlState());
    trailers.insert("vendor-code", Integer.toString(code.vendorCode()));
    return statusOf(code)
        .withDescription(
            "%s [SQLSTATE %s, code %s]"
                .formatted(
                    shorten(String.valueOf(error.getMessage())),
                    code.sqlState(),
                    code.vendorCode()))
        .withMetadata(trailers)
        .toRuntimeException();
  }

  private static CallStatus statusOf(ErrorCode code) {
    return switch (code) {
      case TABLE_NOT_FOUND, DATABASE_NOT_FOUND, VIEW_NOT_FOUND, INVALID_HANDLE ->
          CallStatus.NOT_FOUND;
      case TABLE_EXISTS, DATABASE_EXISTS, VIEW_EXISTS, PARTITION_EXISTS ->
          CallStatus.ALREADY_EXISTS;
      case CANCELED -> CallStatus.CANCELLED;
      case TIMED_OUT -> CallStatus.TIMED_OUT;
      case NOT_SUPPORTED -> CallStatus.UNIMPLEMENTED;
      case AUTHENTICATION_FAILED -> CallStatus.UNAUTHENTICATED;
      case PROTOCOL_ERROR -> CallStatus.INVALID_ARGUMENT;
      // Clients and proxies may repeat a call with this status.
      case TRY_ANOTHER_COORDINATOR, NO_EXECUTORS -> CallStatus.UNAVAILABLE;
      default ->
          switch (code.kind()) {
            case USER -> CallStatus.INVALID_ARGUMENT;
            case ACCESS -> CallStatus.UNAUTHORIZED;
            case RESOURCE -> CallStatus.RESOURCE_EXHAUSTED;
            case EXTERNAL, INTERNAL -> CallStatus.INTERNAL;
          };
    };
  }

  private static String shorten(String message) {
    CharBuffer text = CharBuffer.wrap(message);
    var unused =
        StandardCharsets.UTF_8
            .newEncoder()
            .onMalformedInput(CodingErrorAction.REPLACE)
            .encode(text, ByteBuffer.allocate(MAX_MESSAGE_BYTES), true);
    return text.hasRemaining() ? message.substring(0, text.position()) + "..." : message;
  }

  /** Runs the work of a call, and converts its failure. */
  static <T> T translating(Supplier<T> work) {
    try {
      return work.get();
    } catch (RuntimeException e) {
      throw toStatus(e);
    }
  }

  static NyalaException malformed(String message) {
    return new NyalaException(ErrorCode.PROTOCOL_ERROR, message);
  }

  static NyalaException notSupported(String feature, String advice) {
    return new NyalaException(ErrorCode.NOT_SUPPORTED, "Not supported: " + feature + ". " + advice);
  }

  static NyalaException noTransactions() {
    return notSupported("transactions", "Each statement commits by itself. Turn autocommit on.");
  }

  static NyalaException noSubstrait() {
    return notSupported("Substrait plans", "Send the statement as SQL.");
  }
}
