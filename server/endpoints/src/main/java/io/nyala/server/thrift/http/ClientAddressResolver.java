package io.nyala.server.thrift.http;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.hadoop.util.MachineList;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;

/**
 * Finds the address of the client that sent a request. Each proxy appends to the HTTP header {@code
 * X-Forwarded-For} the address from which the proxy received the request. This class reads that
 * list from the end, and returns the first address that is not a trusted proxy. The header is
 * ignored if the TCP peer is not a trusted proxy. Immutable.
 */
final class ClientAddressResolver {
  /**
   * Matches one part of an IPv4 address, a number from 0 to 255. With a larger number, Java would
   * treat the address as a host name and look it up in DNS.
   */
  private static final String IPV4_PART = "(?:25[0-5]|2[0-4]\\d|[01]?\\d?\\d)";

  private static final Pattern IP_LITERAL =
      Pattern.compile(IPV4_PART + "(?:\\." + IPV4_PART + "){3}|[0-9a-fA-F]*:[0-9a-fA-F:.]*");

  private final MachineList trustedProxies;

  /**
   * @param trustedProxies trusted proxies as addresses, networks and hosts, comma-separated
   */
  ClientAddressResolver(String trustedProxies) {
    this.trustedProxies = new MachineList(trustedProxies);
  }

  /** Returns the address of a request's client; empty if the address is invalid. */
  Optional<String> resolve(Request request) {
    if (!(request.getConnectionMetaData().getRemoteSocketAddress()
        instanceof InetSocketAddress remote)) {
      return Optional.empty();
    }
    List<String> forwarded =
        request.getHeaders().getValuesList(HttpHeader.X_FORWARDED_FOR.asString());
    return resolve(remote.getAddress(), forwarded);
  }

  /**
   * Returns the client's address as text; empty if a trusted proxy sent an invalid address.
   *
   * @param peerAddress the remote address of the TCP connection
   * @param forwardedFor the values of all {@code X-Forwarded-For} headers, in their order
   */
  Optional<String> resolve(InetAddress peerAddress, List<String> forwardedFor) {
    List<String> hops = new ArrayList<>();
    for (String value : forwardedFor) {
      hops.addAll(List.of(value.split(",", -1)));
    }
    InetAddress address = peerAddress;
    for (int i = hops.size() - 1; i >= 0 && trustedProxies.includes(address); i--) {
      String hop = hops.get(i).strip();
      if (!IP_LITERAL.matcher(hop).matches()) {
        return Optional.empty();
      }
      try {
        address = InetAddress.getByName(hop);
      } catch (UnknownHostException e) {
        return Optional.empty();
      }
    }
    return Optional.of(address.getHostAddress());
  }
}
