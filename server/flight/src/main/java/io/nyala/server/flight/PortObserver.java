package io.nyala.server.flight;

import java.util.List;
import org.apache.arrow.flight.grpc.ServerInterceptorAdapter.KeyFactory;

/** A producer implements this interface to learn what Arrow's interface does not tell it. */
public interface PortObserver {
  /**
   * Called once after a connection that had logged in has ended, on a thread that may block. Calls
   * of the connection may still be running.
   */
  default void onConnectionClosed(long connectionId) {}

  /**
   * Returns middleware that runs after the login of each call, including Handshake. It can use
   * {@link FlightCaller#current}.
   */
  default List<KeyFactory<?>> middleware() {
    return List.of();
  }
}
