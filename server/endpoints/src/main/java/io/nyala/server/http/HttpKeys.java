package io.nyala.server.http;

import io.nyala.engine.config.Pools;
import io.nyala.spi.config.ConfigKey;
import java.util.List;

/**
 * Configuration keys of the coordinator's HTTP port, which serves the web interface and the status
 * interface. The Kerberos principal and keytab of this port are configured with the other security
 * settings, not here.
 */
public final class HttpKeys {
  public static final ConfigKey<Integer> PORT =
      ConfigKey.integer(
          "nyala.http.port",
          21051,
          0,
          65_535,
          "port",
          "Port of the web interface and the HTTP status interface; 0 selects a free port.");

  public static final ConfigKey<String> ADMINISTRATORS = Pools.ADMINISTRATORS;

  public static final ConfigKey<String> CLEARTEXT =
      ConfigKey.choice(
          "nyala.http.cleartext",
          "loopback",
          List.of("loopback", "any"),
          "Where the status interface may run without TLS: loopback (only on a loopback address) or"
              + " any (on every address). Without TLS, an eavesdropper can read the texts of"
              + " statements, and can replay intercepted logins to other services that use the"
              + " Kerberos principal HTTP/host.");

  public static final ConfigKey<String> SQL =
      ConfigKey.choice(
          "nyala.http.sql",
          "secure",
          List.of("secure", "any", "off"),
          "Where users may run SQL and read sample rows in the web interface: secure (if the port uses"
              + " TLS or is on a loopback address), any (also if rows and logins cross the network"
              + " unencrypted) or off.");

  public static final ConfigKey<String> METRICS_TOKEN_FILE =
      ConfigKey.string(
          "nyala.http.metrics.token.file",
          "",
          "File with the bearer token that lets Prometheus read /metrics: 64 hexadecimal digits."
              + " Only its owner may have access to the file. If empty, only administrators can"
              + " read the metrics, with Kerberos.");

  public static final ConfigKey<Long> LOGIN_LIFETIME =
      ConfigKey.longInteger(
          "nyala.http.login.lifetime",
          8 * 3_600_000L,
          0,
          7 * 24 * 3_600_000L,
          "ms",
          "How long a browser stays logged in to the web interface after a login by link or"
              + " password. 0 disables both, so that only browsers with Kerberos can log in.");

  public static final ConfigKey<String> BALANCER_ADDRESSES =
      ConfigKey.string(
          "nyala.http.connect.balancer",
          "",
          "Addresses of the load balancer that the page Connect shows, comma-separated, such as"
              + " thrift=sql.example.com:10000,thrift-http=sql.example.com:443. The ports are named"
              + " thrift, thrift-ldap, thrift-http and flight. If empty, the page shows the host of the first"
              + " principal in nyala.kerberos.balancer.principals with this coordinator's ports.");

  public static final List<ConfigKey<?>> KEYS =
      List.of(
          PORT,
          ADMINISTRATORS,
          CLEARTEXT,
          SQL,
          METRICS_TOKEN_FILE,
          LOGIN_LIFETIME,
          BALANCER_ADDRESSES);

  private HttpKeys() {}
}
