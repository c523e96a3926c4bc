package io.nyala.jdbc.protocol;

import java.net.SocketException;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.hive.service.rpc.thrift.TOpenSessionReq;
import org.apache.hive.service.rpc.thrift.TOpenSessionResp;
import org.apache.hive.service.rpc.thrift.TProtocolVersion;
import org.apache.hive.service.rpc.thrift.TSessionHandle;
import org.apache.thrift.TException;

/**
 * The connection, handle and settings of a newly opened session. {@link #open} opens the session at
 * the first server that accepts it.
 */
final class OpenedSession {
  /**
   * The driver sends this configuration key in its OpenSession request to ask for a session that
   * another coordinator can take over, that is, continue after the first coordinator is lost. A
   * server that returns the key promises to recognize each call that the driver repeats.
   */
  private static final String TAKEOVER_KEY = "nyala.session.takeover";

  final SessionChannel channel;
  final TSessionHandle handle;

  /** The settings that the server returned. */
  final Map<String, String> serverConfiguration;

  private OpenedSession(
      ConnectionOptions options,
      List<ConnectionOptions> servers,
      ServerLink link,
      TOpenSessionResp response)
      throws SQLException {
    this.handle = response.getSessionHandle();
    this.serverConfiguration =
        response.getConfiguration() == null ? Map.of() : Map.copyOf(response.getConfiguration());
    boolean canFailOver =
        options.asksForFailover() && "true".equals(serverConfiguration.get(TAKEOVER_KEY));
    this.channel = new SessionChannel(options, servers, link, canFailOver);
  }

  /**
   * Opens a session, trying each server once. With failover enabled, tries again until the connect
   * timeout, because coordinators may be restarting.
   */
  static OpenedSession open(ConnectionOptions options) throws SQLException {
    int limitMillis = options.asksForFailover() ? options.connectTimeoutMillis() : 0;
    ServerSearch search = new ServerSearch(options, options.servers(), limitMillis);
    for (ServerLink link = search.connectToNextServer(() -> false);
        link != null;
        link = search.connectToNextServer(() -> false)) {
      try {
        TOpenSessionResp response = link.runWithLivenessWatch(OpenedSession::openSession);
        link.transport.setTimeout(options.socketTimeoutMillis());
        return new OpenedSession(options, search.servers(), link, response);
      } catch (SQLException e) {
        link.abort();
        if (!ServerErrors.asksForOtherCoordinator(e)) {
          throw e;
        }
        search.recordErrorReply(link.serverOptions, e);
      } catch (TException | SocketException | RuntimeException e) {
        link.abort();
        search.recordLoginFailure(link.serverOptions, loginError(link, e));
      }
    }
    SQLException lastError = search.lastError();
    throw search.servers().size() == 1
        ? lastError
        : new SQLException(
            "No coordinator accepted the connection. " + search.describeFailures(),
            lastError.getSQLState(),
            lastError);
  }

  private static SQLException loginError(ServerLink link, Exception failure) {
    return HttpMessageTransport.isLoginRefusal(failure)
        ? new SQLException(failure.getMessage(), "28000", failure)
        : new SQLException(
            "Cannot open a session at " + link.describeFailure(failure), "08001", failure);
  }

  private static TOpenSessionResp openSession(ServerLink link) throws TException, SQLException {
    TOpenSessionReq request = createOpenRequest(link.serverOptions);
    if (link.serverOptions.asksForFailover()) {
      request.putToConfiguration(TAKEOVER_KEY, "true");
    }
    TOpenSessionResp response = link.client.OpenSession(request);
    String error = response.getStatus().getErrorMessage();
    if (link.serverOptions.asksForFailover() && error != null && error.contains(TAKEOVER_KEY)) {
      // Older versions of Nyala refuse the key, and so does a HiveServer2 that restricts settings.
      response = link.client.OpenSession(createOpenRequest(link.serverOptions));
    }
    ServerErrors.requireSuccess(response.getStatus());
    return response;
  }

  private static TOpenSessionReq createOpenRequest(ConnectionOptions options) {
    Map<String, String> settings = new HashMap<>();
    settings.put("use:database", options.database());
    options.settings().forEach((name, value) -> settings.put("set:hiveconf:" + name, value));
    String proxyUser = options.proxyUser();
    if (proxyUser != null) {
      settings.put("hive.server2.proxy.user", proxyUser);
    }
    TOpenSessionReq request = new TOpenSessionReq(TProtocolVersion.HIVE_CLI_SERVICE_PROTOCOL_V10);
    if (options.authenticationMethod().equals("none")) {
      request.setUsername(System.getProperty("user.name", "anonymous"));
    }
    request.setConfiguration(settings);
    return request;
  }
}
