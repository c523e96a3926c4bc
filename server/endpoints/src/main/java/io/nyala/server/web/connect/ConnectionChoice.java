package io.nyala.server.web.connect;

import io.nyala.server.web.connect.ClientListener.LoginMethod;
import io.nyala.transport.sasl.ServicePrincipal;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * One way to connect to the cluster: a route (how the client finds a coordinator), a port and a
 * login method.
 *
 * @param servers the load balancer, or the coordinators with this coordinator first
 * @param zooKeeperQuorum used only by the route {@link Route#ZOOKEEPER}
 * @param principal the service principal of the first server
 * @param httpPrincipal the principal {@code HTTP/<host>} of the first server; empty if a load
 *     balancer has none
 */
record ConnectionChoice(
    Route route,
    ClientListener listener,
    LoginMethod login,
    List<HostPort> servers,
    String zooKeeperQuorum,
    ServicePrincipal principal,
    Optional<ServicePrincipal> httpPrincipal) {

  /** How a client finds a coordinator. The web page "Connect" offers the routes in this order. */
  enum Route {
    BALANCER("Load balancer"),
    DIRECT("Direct"),
    ZOOKEEPER("ZooKeeper");

    private final String title;

    Route(String title) {
      this.title = title;
    }
  }

  ConnectionChoice {
    servers = List.copyOf(servers);
  }

  /** Returns a stable name such as {@code direct-binary-kerberos}, for links to the page. */
  String id() {
    return (route + "-" + transport() + "-" + login).toLowerCase(Locale.ROOT);
  }

  String title() {
    return "%s, %s, %s%s"
        .formatted(
            route.title,
            usesKerberos() ? "Kerberos" : "LDAP password",
            transport(),
            listener.usesTls() ? " with TLS" : "");
  }

  private String transport() {
    return listener.usesHttp() ? "HTTP" : "binary";
  }

  boolean usesKerberos() {
    return login == LoginMethod.KERBEROS;
  }

  boolean usesZooKeeper() {
    return route == Route.ZOOKEEPER;
  }

  /** Returns the server for a client tool that accepts only one address. */
  HostPort firstServer() {
    return servers.get(0);
  }

  /**
   * Returns the principal for which clients other than JDBC drivers request a ticket. Over HTTP,
   * such clients need {@code HTTP/<host>}.
   */
  Optional<ServicePrincipal> principalForNativeClients() {
    return listener.usesHttp() ? httpPrincipal : Optional.of(principal);
  }
}
