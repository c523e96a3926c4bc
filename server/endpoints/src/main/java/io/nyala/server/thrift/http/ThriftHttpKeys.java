package io.nyala.server.thrift.http;

import io.nyala.spi.config.ConfigKey;
import java.util.List;

/** Configuration keys of HiveServer2's protocol over HTTP. */
public final class ThriftHttpKeys {
  public static final ConfigKey<Integer> PORT =
      ConfigKey.integer(
          "nyala.thrift.http.port",
          -1,
          -1,
          65_535,
          "port",
          "Port of HiveServer2's protocol over HTTP (transportMode=http); 0 selects a free port, -1"
              + " disables the port.");

  public static final ConfigKey<String> PATH =
      ConfigKey.string(
          "nyala.thrift.http.path",
          "cliservice",
          "URL path of the Thrift service over HTTP. Drivers must use the same value for httpPath.");

  public static final ConfigKey<String> DISCOVERY_NAMESPACE =
      ConfigKey.string(
          "nyala.thrift.http.zookeeper.namespace",
          "",
          "ZooKeeper node under which the coordinator publishes its Thrift HTTP port. The node must"
              + " differ from nyala.thrift.zookeeper.namespace, the node for the binary Thrift port.");

  public static final ConfigKey<String> HA_DISCOVERY_NAMESPACE =
      ConfigKey.string(
          "nyala.thrift.http.zookeeper.ha.namespace",
          "",
          "Namespace under which the coordinator publishes its Thrift HTTP port for"
              + " serviceDiscoveryMode=zooKeeperHA. It must differ from"
              + " nyala.thrift.zookeeper.ha.namespace.");

  public static final ConfigKey<String> AUTHENTICATION =
      ConfigKey.string(
          "nyala.thrift.http.authentication",
          "kerberos",
          "How clients may authenticate over HTTP, comma-separated: kerberos (SPNEGO), ldap (name"
              + " and password, see nyala.ldap.url), jwt (see nyala.jwt.jwks).");

  public static final ConfigKey<Long> COOKIE_MAX_AGE =
      ConfigKey.longInteger(
          "nyala.thrift.http.cookie.age",
          3_600_000,
          0,
          7L * 24 * 3_600_000,
          "ms",
          "Lifetime of the cookie hive.server2.auth; 0 disables the cookie. With the cookie, an"
              + " authenticated client need not log in again as long as it keeps its address.");

  public static final ConfigKey<String> TRUSTED_PROXIES =
      ConfigKey.string(
          "nyala.thrift.http.forwarders",
          "",
          "Addresses, networks (10.0.3.0/24) or hosts of trusted proxies, comma-separated. The"
              + " address of a client is taken from the X-Forwarded-For header only if the request"
              + " comes from a trusted proxy.");

  public static final ConfigKey<String> CLEARTEXT =
      ConfigKey.choice(
          "nyala.thrift.http.cleartext",
          "loopback",
          List.of("loopback", "any"),
          "Where the service may run without TLS: loopback (only on a loopback address) or any (on"
              + " every address). Without TLS, an eavesdropper can read results and take over"
              + " sessions.");

  public static final List<ConfigKey<?>> KEYS =
      List.of(
          PORT,
          PATH,
          DISCOVERY_NAMESPACE,
          HA_DISCOVERY_NAMESPACE,
          AUTHENTICATION,
          COOKIE_MAX_AGE,
          TRUSTED_PROXIES,
          CLEARTEXT);

  private ThriftHttpKeys() {}
}
