package io.nyala.jdbc;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The properties of a connection. Users write the properties after the database in {@code
 * jdbc:nyala://host:port/database;name=value;…}, or pass them as Properties to {@code connect}. If
 * a property is given in both places, the value in the URL is used. Names are compared without
 * regard to case.
 */
public enum DriverProperty {
  AUTHENTICATION(
      "auth",
      "kerberos",
      "how to log in: kerberos, password (LDAP), jwt (needs transport=http) or none (test"
          + " servers)"),
  TRANSPORT(
      "transport",
      "binary",
      "binary (Thrift over TCP) or http (Thrift over HTTP, on the server's HTTP port)"),
  HTTP_PATH("httpPath", "cliservice", "URL path of the Thrift service, for transport=http"),
  SSL("ssl", "false", "whether to connect with TLS"),
  TRUST_STORE(
      "trustStore",
      null,
      "PKCS12, JKS or PEM file of trusted certificates; default: the JVM's trust store"),
  TRUST_STORE_PASSWORD("trustStorePassword", null, "password of a PKCS12 or JKS trustStore"),
  USER("user", null, "user name for auth=password"),
  PASSWORD(
      "password",
      null,
      "password for auth=password; pass it in the Properties, because URLs are often logged"),
  TOKEN("token", null, "JSON web token for auth=jwt"),
  TOKEN_FILE("tokenFile", null, "file with the JSON web token; read again for every login"),
  PRINCIPAL(
      "principal",
      null,
      "server's Kerberos principal, such as nyala/host@REALM; _HOST stands for each server's host"),
  KEYTAB(
      "keytab",
      null,
      "keytab file to log in with; without it the ticket cache is used (kinit, KRB5CCNAME)"),
  USER_PRINCIPAL("user.principal", null, "user's Kerberos principal; required if keytab is set"),
  TICKET_CACHE(
      "ticketCache", null, "Kerberos ticket cache file to use instead of the default cache"),
  SASL_QOP(
      "saslQop",
      "auth-conf",
      "SASL protection of the traffic: auth (none), auth-int (signed) or auth-conf (encrypted)"),
  CONNECT_TIMEOUT(
      "connectTimeout",
      "10",
      "seconds to wait for the connection; DriverManager.setLoginTimeout changes this default"),
  SOCKET_TIMEOUT(
      "socketTimeout", "0", "seconds to wait for each reply of the server, 0 for no limit"),
  SERVICE_DISCOVERY_MODE(
      "serviceDiscoveryMode",
      "none",
      "none (the URL lists coordinators) or zooKeeper (the URL lists ZooKeeper servers)"),
  ZOOKEEPER_NAMESPACE(
      "zooKeeperNamespace", "hiveserver2", "ZooKeeper node below which coordinators are published"),
  HOST_ORDER("hostOrder", "random", "order in which coordinators are tried: random or listed"),
  FAILOVER(
      "failover",
      "auto",
      "whether the session may fail over: true, false or auto (with several hosts or ZooKeeper)"),
  FAILOVER_TIMEOUT("failoverTimeout", "60", "seconds that a call searches for another coordinator"),
  LIVENESS_TIMEOUT(
      "livenessTimeout",
      "5",
      "seconds after which a silent coordinator counts as failed, 0 for never"),
  QUERY_TIMEOUT("queryTimeout", "0", "default time limit of statements in seconds, 0 for no limit"),
  FETCH_SIZE("fetchSize", "10000", "default number of rows that are fetched at once"),
  PROXY_USER("proxyUser", null, "user to impersonate, if the server allows it"),
  LOCAL_DIRECTORIES(
      "localDirectories",
      null,
      "directories whose files LOAD DATA LOCAL may send, separated by commas; * for all"),
  APPLICATION_NAME(
      "applicationName", null, "name of the application, as `getClientInfo` returns it");

  /**
   * Prefix of properties that are session settings: {@code set.hive.exec.dynamic.partition=true}.
   */
  static final String SETTING_PREFIX = "set.";

  private final String key;
  private final String defaultValue;
  private final String description;

  DriverProperty(String key, String defaultValue, String description) {
    this.key = key;
    this.defaultValue = defaultValue;
    this.description = description;
  }

  /** Returns the name of the property in URLs and Properties. */
  public String key() {
    return key;
  }

  /** Returns the default value; null if there is none. */
  public String defaultValue() {
    return defaultValue;
  }

  /** Returns a one-line description, which JDBC tools and {@code docs/clients/jdbc.md} show. */
  public String description() {
    return description;
  }

  /** Returns the names of all properties, separated by commas, for error messages. */
  static String commaSeparatedKeys() {
    return Arrays.stream(values()).map(DriverProperty::key).collect(Collectors.joining(", "));
  }

  static Optional<DriverProperty> findByKey(String name) {
    for (DriverProperty property : values()) {
      if (property.key.toLowerCase(Locale.ROOT).equals(name.toLowerCase(Locale.ROOT))) {
        return Optional.of(property);
      }
    }
    return Optional.empty();
  }
}
