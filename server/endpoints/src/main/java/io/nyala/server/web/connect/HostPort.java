package io.nyala.server.web.connect;

/** The address of a server as clients write it. The host name is never resolved. */
record HostPort(String host, int port) {
  @Override
  public String toString() {
    return host + ":" + port;
  }
}
