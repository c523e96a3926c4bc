package io.nyala.jdbc.protocol;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/**
 * The server's address and the login options of a connection. A method returns null if the user has
 * not set the option and the option has no default value. {@code DriverProperty} describes the
 * options.
 */
public interface ConnectionOptions {
  String host();

  int port();

  /** Returns {@code host:port}. */
  String address();

  /**
   * Returns the options for each server that the connection may use, in the order of preference. If
   * the URL lists ZooKeeper servers, the SQL servers are looked up in ZooKeeper. The returned list
   * is never empty.
   */
  List<ConnectionOptions> servers() throws SQLException;

  /**
   * Returns whether the driver asks for a session that can continue on another coordinator if the
   * session's current coordinator fails.
   */
  boolean asksForFailover();

  /**
   * Returns how long the driver may search for another coordinator after a failure, in
   * milliseconds.
   */
  int failoverTimeoutMillis() throws SQLException;

  /**
   * Returns how long a server may take to answer a liveness probe, in milliseconds; 0 means that
   * the driver sends no probes.
   */
  int livenessTimeoutMillis() throws SQLException;

  String database();

  /** Returns the URL without its properties, for use in messages. */
  String displayUrl();

  /**
   * Returns true if messages are sent over HTTP, and false if they are sent over a plain TCP or
   * SASL connection.
   */
  boolean usesHttp();

  String httpPath();

  boolean usesTls();

  String trustStore();

  String trustStorePassword();

  /** Returns {@code kerberos}, {@code password}, {@code jwt} or {@code none}. */
  String authenticationMethod();

  boolean usesKerberos();

  String user();

  String password();

  String token();

  String tokenFile();

  /**
   * Returns the Kerberos principal of the server, with {@code _HOST} replaced by the server's host
   * name.
   */
  String serverPrincipal() throws SQLException;

  String userPrincipal();

  String keytab();

  String ticketCache();

  /**
   * Returns the SASL quality of protection: {@code auth}, {@code auth-int} or {@code auth-conf}.
   */
  String saslQop();

  String proxyUser();

  /** Returns how long to wait for the connection, in milliseconds. */
  int connectTimeoutMillis() throws SQLException;

  /** Returns how long to wait for an answer, in milliseconds; 0 waits forever. */
  int socketTimeoutMillis() throws SQLException;

  /**
   * Returns the settings that the server applies when it opens the session. The map key is the name
   * of a setting, such as {@code hive.exec.dynamic.partition}.
   */
  Map<String, String> settings();
}
