package io.nyala.server.setup.check;

import java.io.IOException;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;

/** Tries TCP connections to the servers of one service. */
final class ServerProbe {
  private static final int CONNECT_TIMEOUT_MILLIS = 3_000;

  private ServerProbe() {}

  /**
   * Tries to connect to each server. Returns a failure if no server accepts a connection, and a
   * warning if only some servers do.
   *
   * @param servers the servers as {@code host:port}; the port may be missing
   * @param setting the configuration key that lists the servers; the advice to the operator names
   *     this key
   */
  static Finding checkReachable(List<String> servers, int defaultPort, String setting) {
    if (servers.isEmpty()) {
      return Finding.failure("No server is configured.", "Set " + setting + ".");
    }
    List<String> problems = describeUnreachableServers(servers, defaultPort);
    if (problems.isEmpty()) {
      return Finding.ok("Connections are accepted at " + String.join(", ", servers) + ".");
    }
    String text = "No connection is possible to " + String.join(", ", problems) + ".";
    String remedy = "Start the server, open its port in the firewall, or correct " + setting + ".";
    return problems.size() == servers.size()
        ? Finding.failure(text, remedy)
        : Finding.warning(text, remedy);
  }

  /** Returns the address and the error of each server that accepts no connection. */
  private static List<String> describeUnreachableServers(List<String> servers, int defaultPort) {
    return servers.parallelStream()
        .flatMap(
            server ->
                tryConnect(server, defaultPort).map(why -> server + " (" + why + ")").stream())
        .toList();
  }

  private static Optional<String> tryConnect(String server, int defaultPort) {
    try (Socket socket = new Socket()) {
      socket.connect(
          org.apache.hadoop.net.NetUtils.createSocketAddr(server, defaultPort),
          CONNECT_TIMEOUT_MILLIS);
      return Optional.empty();
    } catch (UnknownHostException e) {
      return Optional.of("the name is not in DNS");
    } catch (IOException | IllegalArgumentException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }
}
