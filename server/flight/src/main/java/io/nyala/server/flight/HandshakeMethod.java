package io.nyala.server.flight;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import org.apache.arrow.flight.impl.Flight.HandshakeResponse;

/**
 * Answers Handshake, whose login is in its headers. Unlike Arrow's method, it ends the call only
 * after the client has, because the C++ client treats an earlier end as a failure.
 */
final class HandshakeMethod implements ServerInterceptor {
  static boolean isHandshake(ServerCall<?, ?> call) {
    return "Handshake".equals(call.getMethodDescriptor().getBareMethodName());
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!isHandshake(call)) {
      return next.startCall(call, headers);
    }
    call.sendHeaders(new Metadata());
    call.request(2);
    return new ServerCall.Listener<>() {
      private boolean hasAnswered;

      @Override
      @SuppressWarnings("unchecked") // the method's type of response
      public void onMessage(Q message) {
        if (hasAnswered) {
          call.close(
              Status.INVALID_ARGUMENT.withDescription("A handshake has one message."),
              new Metadata());
        } else {
          hasAnswered = true;
          call.sendMessage((A) HandshakeResponse.getDefaultInstance());
        }
      }

      @Override
      public void onHalfClose() {
        call.close(Status.OK, new Metadata());
      }
    };
  }
}
