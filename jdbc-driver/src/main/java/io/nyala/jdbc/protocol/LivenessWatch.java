package io.nyala.jdbc.protocol;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.util.concurrent.TimeUnit;

/**
 * Aborts a call if the server's process is paused or its host is gone. The watch puts no time limit
 * on a call to a healthy server.
 *
 * <p>While a call waits, the watch probes the server: it opens a second TCP connection, closes the
 * sending side, and waits until the server closes the other side. The operating system accepts
 * connections for a paused process, but only a running process closes these connections. A probe
 * needs no login, so it also works while the KDC is down. Thread-safe.
 */
final class LivenessWatch {
  /** How long a call waits before the first probe, and between probes. */
  private static final int PROBE_INTERVAL_MILLIS = 2_000;

  private final ConnectionOptions server;
  private final int timeoutMillis;
  private final long intervalNanos;
  private final Runnable abortConnection;

  // The following fields are guarded by this.
  private long callNumber;
  private boolean isCallWaiting;

  /** When the current call began, or when the server last answered a probe during this call. */
  private long lastSignOfLifeNanos;

  /**
   * Whether a run of {@link #probeIfCallIsWaiting} is scheduled. The check stays scheduled when a
   * call ends, so that many short calls can share one check.
   */
  private boolean isCheckScheduled;

  private boolean hasAborted;

  /**
   * @param timeoutMillis how long the server may take to answer a probe; 0 turns the watch off
   * @param abortConnection closes the connection of the call
   */
  LivenessWatch(ConnectionOptions server, int timeoutMillis, Runnable abortConnection) {
    this.server = server;
    this.timeoutMillis = timeoutMillis;
    this.intervalNanos =
        TimeUnit.MILLISECONDS.toNanos(Math.min(PROBE_INTERVAL_MILLIS, timeoutMillis));
    this.abortConnection = abortConnection;
  }

  synchronized void beginCall() {
    callNumber++;
    isCallWaiting = true;
    lastSignOfLifeNanos = System.nanoTime();
    if (timeoutMillis > 0 && !isCheckScheduled) {
      isCheckScheduled = true;
      DriverThreads.schedule(this::probeIfCallIsWaiting, intervalNanos);
    }
  }

  synchronized void endCall() {
    isCallWaiting = false;
  }

  synchronized boolean hasAborted() {
    return hasAborted;
  }

  private void probeIfCallIsWaiting() {
    long probedCall;
    synchronized (this) {
      long remainingNanos = lastSignOfLifeNanos + intervalNanos - System.nanoTime();
      if (!isCallWaiting) {
        isCheckScheduled = false;
        return;
      }
      if (remainingNanos > 0) {
        DriverThreads.schedule(this::probeIfCallIsWaiting, remainingNanos);
        return;
      }
      probedCall = callNumber;
    }
    boolean isAlive = true;
    try {
      probe(server, timeoutMillis);
    } catch (IOException e) {
      isAlive = false;
    }
    synchronized (this) {
      if (isAlive || !isCallWaiting || callNumber != probedCall) {
        lastSignOfLifeNanos = System.nanoTime();
        DriverThreads.schedule(this::probeIfCallIsWaiting, intervalNanos);
        return;
      }
      hasAborted = true;
    }
    abortConnection.run();
  }

  /**
   * Checks that the server's process runs. Does nothing if the JVM reaches the server through an
   * HTTP proxy, because a direct connection may then be impossible.
   *
   * @param timeoutMillis how long to wait; 0 skips the probe
   * @throws IOException if the server cannot be reached or does not react in time
   */
  static void probe(ConnectionOptions server, int timeoutMillis) throws IOException {
    if (timeoutMillis == 0 || usesHttpProxy(server)) {
      return;
    }
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(server.host(), server.port()), timeoutMillis);
      socket.setSoTimeout(timeoutMillis);
      try {
        socket.shutdownOutput();
        socket.getInputStream().read();
      } catch (SocketException ignored) {
        // Some load balancers reset the connection, which also counts as an answer. A timeout is a
        // SocketTimeoutException, which is not caught here.
      }
    }
  }

  private static boolean usesHttpProxy(ConnectionOptions server) {
    ProxySelector selector = ProxySelector.getDefault();
    if (!server.usesHttp() || selector == null) {
      return false;
    }
    try {
      URI uri = URI.create((server.usesTls() ? "https://" : "http://") + server.address());
      return selector.select(uri).stream().anyMatch(proxy -> proxy.type() == Proxy.Type.HTTP);
    } catch (IllegalArgumentException e) {
      return false; // A host name with an underscore is valid for sockets, but not in a URI.
    }
  }
}
