package io.nyala.security.authentication;

import java.net.InetAddress;
import java.net.UnknownHostException;

/** Determines whether traffic to a host stays on this machine. Such traffic needs no TLS. */
public final class Loopback {
  private Loopback() {}

  /**
   * Returns whether all addresses of a host are loopback addresses.
   *
   * @param host a host name or an address; the result is false if the name cannot be resolved
   */
  public static boolean isLoopbackHost(String host) {
    try {
      for (InetAddress address : InetAddress.getAllByName(host)) {
        if (!address.isLoopbackAddress()) {
          return false;
        }
      }
      return true;
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
