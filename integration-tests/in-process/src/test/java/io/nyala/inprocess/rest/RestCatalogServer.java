package io.nyala.inprocess.rest;

import io.nyala.transport.testing.TestCertificate;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.jdbc.JdbcCatalog;
import org.apache.iceberg.rest.RESTCatalog;
import org.eclipse.jetty.ee11.servlet.FilterHolder;
import org.eclipse.jetty.ee11.servlet.ServletContextHandler;
import org.eclipse.jetty.ee11.servlet.ServletHolder;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/**
 * Iceberg's REST catalog servlet over a JDBC catalog, on loopback. A filter in front of the servlet
 * checks bearer tokens, serves an OAuth2 token endpoint, and lets tests replace answers.
 */
final class RestCatalogServer {
  static final String TOKEN = "test-token-4711";
  static final String CLIENT_SECRET = "test secret&0815";

  /** Handles an authenticated request. {@code catalog} passes it on to Iceberg's servlet. */
  interface Interceptor {
    Interceptor NONE = (request, response, catalog) -> catalog.doFilter(request, response);

    void handle(HttpServletRequest request, HttpServletResponse response, FilterChain catalog)
        throws IOException, ServletException;
  }

  /** Method, path and query of each request. */
  final List<String> requests = new CopyOnWriteArrayList<>();

  volatile Interceptor interceptor = Interceptor.NONE;
  volatile String acceptedToken = TOKEN;

  private final Path directory;
  private final Configuration hadoop = new Configuration(false);
  private final JdbcCatalog backend = new JdbcCatalog();
  private final Server server = new Server();
  private final ServerConnector connector = new ServerConnector(server, 1, 1);

  RestCatalogServer(Path directory) throws Exception {
    this.directory = directory;
    hadoop.set("fs.file.impl", RawLocalFileSystem.class.getName());
    hadoop.setBoolean("fs.file.impl.disable.cache", true);
    backend.setConf(hadoop);
    backend.initialize(
        "backend",
        Map.of(
            "uri", "jdbc:h2:mem:" + UUID.randomUUID() + ";DATABASE_TO_UPPER=false",
            "warehouse", "file:" + warehouse()));
    ServletContextHandler context = new ServletContextHandler();
    context.addServlet(new ServletHolder(icebergServlet(backend)), "/*");
    context.addFilter(new FilterHolder(new Gateway()), "/*", EnumSet.of(DispatcherType.REQUEST));
    connector.setHost("127.0.0.1");
    server.addConnector(connector);
    server.setHandler(context);
    server.start();
    connector.setPort(connector.getLocalPort()); // keeps the port after stopListening
  }

  /** Creates the servlet of Iceberg's test jar, whose classes are no part of Iceberg's API. */
  private static HttpServlet icebergServlet(Catalog catalog) throws ReflectiveOperationException {
    Class<?> adapter = Class.forName("org.apache.iceberg.rest.RESTCatalogAdapter");
    return Class.forName("org.apache.iceberg.rest.RESTCatalogServlet")
        .asSubclass(HttpServlet.class)
        .getConstructor(adapter)
        .newInstance(adapter.getConstructor(Catalog.class).newInstance(catalog));
  }

  Path warehouse() {
    return directory.resolve("lake");
  }

  String uri() {
    return "http://127.0.0.1:" + connector.getPort();
  }

  /** Returns the keys with which Nyala uses this server as the catalog {@code lake}. */
  Map<String, String> settings() throws IOException {
    Map<String, String> settings = new HashMap<>();
    settings.put("nyala.iceberg.rest.lake.uri", uri());
    settings.put("nyala.iceberg.rest.lake.directories", warehouse().toString());
    settings.put(
        "nyala.iceberg.rest.lake.secret.file",
        Files.writeString(directory.resolve("secret"), TOKEN + "\n").toString());
    return settings;
  }

  /** Returns Iceberg's own client with its own HTTP library, as other engines use it. */
  RESTCatalog otherEngine() {
    RESTCatalog catalog = new RESTCatalog();
    catalog.setConf(hadoop);
    catalog.initialize(
        "other",
        Map.of(
            "uri",
            uri(),
            "header.Authorization",
            "Bearer " + TOKEN,
            "io-impl",
            "org.apache.iceberg.hadoop.HadoopFileIO",
            "rest-metrics-reporting-enabled",
            "false"));
    return catalog;
  }

  /** Opens a second port with TLS, and returns its URL. */
  String listenWithTls(Path keyStore) throws Exception {
    SslContextFactory.Server tls = new SslContextFactory.Server();
    tls.setKeyStorePath(keyStore.toString());
    tls.setKeyStorePassword(TestCertificate.PASSWORD);
    ServerConnector secure = new ServerConnector(server, 1, 1, tls);
    secure.setHost("127.0.0.1");
    server.addConnector(secure);
    secure.start();
    return "https://localhost:" + secure.getLocalPort();
  }

  void stopListening() throws Exception {
    connector.stop();
  }

  void resumeListening() throws Exception {
    connector.start();
  }

  void stop() throws Exception {
    server.stop();
    backend.close();
  }

  static void answer(HttpServletResponse response, int status, String json) throws IOException {
    response.setStatus(status);
    response.setContentType("application/json");
    response.getWriter().write(json.replace('\'', '"'));
  }

  @SuppressWarnings("serial") // The filter is never serialized.
  private final class Gateway extends HttpFilter {
    @Override
    protected void doFilter(
        HttpServletRequest request, HttpServletResponse response, FilterChain chain)
        throws IOException, ServletException {
      requests.add(
          request.getMethod() + " " + request.getRequestURI() + "?" + request.getQueryString());
      String authorization = request.getHeader("Authorization");
      if (request.getRequestURI().equals("/token")) {
        issueToken(request, response);
      } else if (("Bearer " + acceptedToken).equals(authorization)) {
        interceptor.handle(request, response, chain);
      } else {
        answer(
            response,
            401,
            "{'error':{'code':401,'type':'NotAuthorizedException','message':'"
                + authorization
                + "'}}");
      }
    }

    private void issueToken(HttpServletRequest request, HttpServletResponse response)
        throws IOException {
      if ("client_credentials".equals(request.getParameter("grant_type"))
          && "nyala".equals(request.getParameter("client_id"))
          && CLIENT_SECRET.equals(request.getParameter("client_secret"))) {
        answer(
            response,
            200,
            "{'access_token':'" + acceptedToken + "','token_type':'bearer','expires_in':600}");
      } else {
        answer(response, 401, "{'error':'invalid_client'}");
      }
    }
  }
}
