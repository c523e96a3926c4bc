package io.nyala.server.web.connect;

import io.nyala.server.web.connect.ClientListener.LoginMethod;
import io.nyala.server.web.connect.ClusterAddresses.AcceptedPrincipals;
import io.nyala.server.web.connect.ClusterAddresses.CoordinatorNames;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.transport.sasl.QualityOfProtection;
import io.nyala.transport.sasl.ServicePrincipal;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The configuration of the coordinator c1 in a cluster with the coordinators c1, c2 and c3. */
public final class ConnectSample {
  private static final String COORDINATORS =
      "nyala/c2.example.com@EX,nyala/c1.example.com@EX,nyala/c3.example.com@EX,other/c4@EX";

  private ConnectSample() {}

  /** Returns the three ports. Without TLS, the Kerberos port demands encryption. */
  static List<ClientListener> listeners(boolean usesTls, String httpPath) {
    Set<QualityOfProtection> protections =
        usesTls ? EnumSet.allOf(QualityOfProtection.class) : Set.of(QualityOfProtection.PRIVACY);
    return List.of(
        new ClientListener(
            "thrift",
            10000,
            usesTls,
            Optional.empty(),
            Set.of(LoginMethod.KERBEROS),
            protections,
            Optional.of("nyala/binary")),
        new ClientListener(
            "thrift-ldap",
            10002,
            usesTls,
            Optional.empty(),
            Set.of(LoginMethod.PASSWORD),
            Set.of(),
            Optional.empty()),
        new ClientListener(
            "thrift-http",
            10001,
            usesTls,
            Optional.of(httpPath),
            EnumSet.allOf(LoginMethod.class),
            Set.of(),
            Optional.of("nyala/http")));
  }

  /** Returns the three ports with TLS, and the port of Flight SQL. */
  public static List<ClientListener> listenersWithFlight(String httpPath, LoginMethod... logins) {
    ClientListener flight =
        new ClientListener(
            "flight", 10003, true, Optional.empty(), Set.of(logins), Set.of(), Optional.empty());
    return Stream.concat(listeners(true, httpPath).stream(), Stream.of(flight)).toList();
  }

  /** Returns the addresses while c2 runs with another port than c1, and c3 is down. */
  public static ClusterAddresses addresses(
      List<ClientListener> listeners, String balancerAddresses, String... balancerPrincipals) {
    return new ClusterAddresses(
        new SiteConfiguration(
            Map.of(
                "nyala.zookeeper.quorum",
                "z1:2181, z2:2181",
                "nyala.internal.allowed.principals",
                COORDINATORS + ",nyala/executor@EX",
                "nyala.internal.coordinator.principals",
                COORDINATORS,
                "nyala.http.connect.balancer",
                balancerAddresses)),
        listeners,
        new AcceptedPrincipals(
            ServicePrincipal.parse("nyala/c1.example.com@EX"),
            ServicePrincipal.parse("HTTP/c1.example.com@EX"),
            Stream.of(balancerPrincipals).map(ServicePrincipal::parse).toList()),
        new CoordinatorNames("c1:10000", () -> List.of("c1:10000", "c2:10500", "c3:process-7")));
  }
}
