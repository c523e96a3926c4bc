package io.nyala.inprocess.failover;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.spi.process.DaemonThreads;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A loopback port that passes Thrift calls on to a test's metastore, and so stands for one of
 * several metastore servers. It can lose a request or a reply, and it can hang.
 */
final class MetastoreRelay implements AutoCloseable {
  /** What happens to the chosen call. */
  enum Fault {
    /** The connection ends before the metastore gets the request. */
    LOSE_REQUEST,
    /** The connection ends after the metastore has run the call. */
    LOSE_REPLY,
    /** The relay hangs before the metastore gets the request. */
    HANG_BEFORE,
    /** The relay hangs after the metastore has run the call. */
    HANG_AFTER
  }

  static final String REAL_METASTORE_KEY = "nyala.test.metastore";

  private record Plan(String call, Fault fault, CompletableFuture<Boolean> reached) {}

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final AtomicReference<@Nullable Plan> plan = new AtomicReference<>();
  private volatile int metastorePort;

  /** Completes with whether the relay passes on what it has held back. */
  private volatile CompletableFuture<Boolean> awake = CompletableFuture.completedFuture(true);

  MetastoreRelay() throws IOException {
    DaemonThreads.create(this::accept, "relay").start();
  }

  String uri() {
    return "thrift://localhost:" + listener.getLocalPort();
  }

  /**
   * Connects to a test's metastore, or to the real one on this host that the system property names.
   */
  String connectTo(LocalServer server) {
    String uri = System.getProperty(REAL_METASTORE_KEY, server.metastore().uri());
    metastorePort = URI.create(uri).getPort();
    return uri;
  }

  /** Injects a fault into the next call of this name. The future completes when it happens. */
  CompletableFuture<Boolean> inject(String call, Fault fault) {
    Plan next = new Plan(call, fault, new CompletableFuture<>());
    plan.set(next);
    return next.reached();
  }

  void hang() {
    awake = new CompletableFuture<>();
  }

  /**
   * Ends a hang.
   *
   * @param deliversHeldCalls false closes the connections that were waiting
   */
  void wake(boolean deliversHeldCalls) {
    CompletableFuture<Boolean> hang = awake;
    plan.set(null);
    awake = CompletableFuture.completedFuture(true);
    hang.complete(deliversHeldCalls);
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        Socket server = new Socket(InetAddress.getLoopbackAddress(), metastorePort);
        sockets.addAll(List.of(client, server));
        DaemonThreads.create(() -> copy(client, server, true), "relay-requests").start();
        DaemonThreads.create(() -> copy(server, client, false), "relay-replies").start();
      }
    } catch (IOException e) {
      // The relay was closed.
    }
  }

  private void copy(Socket from, Socket to, boolean carriesRequests) {
    byte[] buffer = new byte[1 << 16];
    try (from;
        to) {
      to.setTcpNoDelay(true);
      InputStream in = from.getInputStream();
      for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
        if (!survives(new String(buffer, 0, count, ISO_8859_1), carriesRequests)) {
          return;
        }
        to.getOutputStream().write(buffer, 0, count);
      }
    } catch (IOException e) {
      // The other direction has closed both sockets.
    }
  }

  /**
   * A request and its reply both have the length and the name of the call, perhaps after a read.
   */
  private boolean survives(String bytes, boolean isRequest) {
    Plan due = plan.get();
    if (due != null
        && bytes.contains((char) due.call().length() + due.call())
        && isRequest == (due.fault() == Fault.LOSE_REQUEST || due.fault() == Fault.HANG_BEFORE)
        && plan.compareAndSet(due, null)) {
      if (due.fault() == Fault.LOSE_REQUEST || due.fault() == Fault.LOSE_REPLY) {
        due.reached().complete(true);
        return false;
      }
      hang();
      CompletableFuture<Boolean> hang = awake;
      due.reached().complete(true);
      return hang.join();
    }
    return awake.join();
  }

  @Override
  public void close() throws IOException {
    listener.close();
    wake(false);
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
