package io.nyala.inprocess.rest;

import static io.nyala.inprocess.rest.RestCatalogServer.answer;
import static io.nyala.planner.testing.TestAccessControl.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.storage.config.StorageConfig;
import io.nyala.transport.testing.TestCertificate;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.security.alias.CredentialProvider;
import org.apache.hadoop.security.alias.CredentialProviderFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the connection to an Iceberg REST catalog: credentials, TLS, outages, and responses that
 * Nyala must not trust.
 */
@Tag("ci")
final class RestConnectionTest {
  private static final String KEY = "nyala.iceberg.rest.lake.";

  @TempDir private Path directory;
  private RestCatalogServer catalog;
  private Map<String, String> settings;
  private @Nullable LocalServer server;
  private LocalServer.Client admin;
  private final CompletableFuture<Void> testEnded = new CompletableFuture<>();

  @BeforeEach
  void startCatalog() throws Exception {
    catalog = new RestCatalogServer(directory);
    settings = catalog.settings();
  }

  @AfterEach
  void stop() throws Exception {
    testEnded.complete(null);
    if (server != null) {
      server.close();
    }
    catalog.stop();
  }

  private void startServer() throws Exception {
    if (server != null) {
      server.close();
    }
    server = LocalServer.withSettings(directory, settings);
    admin = server.client(ADMIN, new TestAccessControl());
  }

  private void startWithTable() throws Exception {
    startServer();
    run("create database lake__s");
    run("create table lake__s.t stored by iceberg as select 1 id");
  }

  private String run(String sql) {
    StatementOutcome outcome = admin.ask(sql);
    assertThat(outcome.error()).as(sql).isEmpty();
    return outcome.text();
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.walk(catalog.warehouse())) {
      return files.filter(Files::isRegularFile).toList();
    }
  }

  /** Returns a response whose body goes to {@code body} instead of the client. */
  private static HttpServletResponse capturing(HttpServletResponse response, StringWriter body) {
    return new HttpServletResponseWrapper(response) {
      @Override
      public PrintWriter getWriter() {
        return new PrintWriter(body);
      }

      @Override
      public void setStatus(int status) {
        if (body.getBuffer().isEmpty()) { // a real response also keeps the status after its body
          super.setStatus(status);
        }
      }
    };
  }

  @Test
  void wrongTokenIsNotShownAndCanBeReplaced() throws Exception {
    startWithTable();
    catalog.acceptedToken = "renewed";
    assertThat(admin.ask("show tables in lake__s").error())
        .contains("lake did not accept the server's credentials")
        .doesNotContain(RestCatalogServer.TOKEN);
    Files.writeString(directory.resolve("secret"), "with space");
    assertThat(admin.ask("show tables in lake__s").error())
        .contains("could not get a token")
        .doesNotContain("with space");
    Files.writeString(directory.resolve("secret"), "renewed");
    assertThat(run("show tables in lake__s")).isEqualTo("[[t]]");
  }

  @Test
  void oauthClientWithASecretInTheCredentialStoreRenewsItsToken() throws Exception {
    String store = "localjceks://file" + directory.resolve("store.jceks");
    Configuration hadoop = new Configuration(false);
    hadoop.set(CredentialProviderFactory.CREDENTIAL_PROVIDER_PATH, store);
    CredentialProvider provider = CredentialProviderFactory.getProviders(hadoop).get(0);
    provider.createCredentialEntry("lake", RestCatalogServer.CLIENT_SECRET.toCharArray());
    provider.flush();
    settings.remove(KEY + "secret.file");
    settings.put(CredentialProviderFactory.CREDENTIAL_PROVIDER_PATH, store);
    settings.put(KEY + "secret.alias", "lake");
    settings.put(KEY + "oauth2.client.id", "nyala");
    settings.put(KEY + "oauth2.token.uri", catalog.uri() + "/token");
    startWithTable();
    catalog.acceptedToken = "second";
    run("insert into lake__s.t values (2)");
    assertThat(catalog.requests).filteredOn(request -> request.contains("/token")).hasSize(2);

    settings.put(KEY + "oauth2.client.id", "unknown");
    startServer();
    assertThat(admin.ask("select * from lake__s.t").error()).contains("could not get a token");
  }

  @Test
  void tokenIsSentOnlyToATrustedCertificate() throws Exception {
    Path keyStore = TestCertificate.write(directory.resolve("server.p12"));
    settings.put(KEY + "uri", catalog.listenWithTls(keyStore));
    startServer();
    assertThat(admin.ask("create database lake__s").error()).contains("did not answer");
    assertThat(catalog.requests).isEmpty();
    Path trusted = TestCertificate.trust(keyStore, directory.resolve("trusted.pem"));
    settings.put(KEY + "truststore", trusted.toString());
    startServer();
    run("create database lake__s");
  }

  @Test
  void stoppedCatalogFailsOnlyTheStatementsThatNeedIt() throws Exception {
    startWithTable();
    catalog.stopListening();
    startServer();
    assertThat(admin.ask("select * from lake__s.t").error()).contains("lake did not answer");
    assertThat(run("show databases")).isEqualTo("[[default]]");
    run("create table own stored by iceberg as select 7 id");
    assertThat(run("select * from own")).isEqualTo("[[7]]");
    catalog.resumeListening();
    assertThat(run("select * from lake__s.t")).isEqualTo("[[1]]");
  }

  @Test
  void waitForASilentCatalogEndsByTimeLimitOrCancellation() throws Exception {
    CompletableFuture<Void> arrived = new CompletableFuture<>();
    catalog.interceptor =
        (request, response, chain) -> {
          arrived.complete(null);
          testEnded.join();
        };
    startServer();
    CompletableFuture<String> error = new CompletableFuture<>();
    Thread statement =
        new Thread(() -> error.complete(admin.ask("select * from lake__s.t").error()));
    statement.start();
    arrived.get(20, TimeUnit.SECONDS);
    statement.interrupt(); // as CancellationToken does while a statement compiles
    assertThat(error.get(10, TimeUnit.SECONDS)).contains("CANCELED");

    settings.put(KEY + "timeout", "200");
    startServer();
    assertThat(admin.ask("select * from lake__s.t").error()).contains("lake did not answer");
  }

  @Test
  void lostConfirmationOfACommitDeletesNothing() throws Exception {
    startWithTable();
    catalog.interceptor =
        (request, response, chain) -> {
          boolean isCommit = request.getMethod().equals("POST");
          chain.doFilter(request, isCommit ? capturing(response, new StringWriter()) : response);
          if (isCommit) {
            answer(response, 502, "Bad gateway");
          }
        };
    run("insert into lake__s.t values (2)"); // the client finds its snapshot in the table

    catalog.interceptor =
        (request, response, chain) -> {
          boolean isCommit = request.getRequestURI().endsWith("/tables/u");
          isCommit &= request.getMethod().equals("POST");
          chain.doFilter(request, isCommit ? capturing(response, new StringWriter()) : response);
        };
    assertThat(admin.ask("create table lake__s.u stored by iceberg as select 3 id").error())
        .contains("it is not known whether the change was made");
    catalog.interceptor = RestCatalogServer.Interceptor.NONE;
    assertThat(run("select * from lake__s.t union all select * from lake__s.u order by 1"))
        .isEqualTo("[[1], [2], [3]]");
  }

  @ParameterizedTest
  @CsvSource({
    "403, does not allow this server, false",
    "400, failed to commit, false",
    "500, it is not known, true",
    "307, it is not known, true"
  })
  void filesOfAFailedCommitAreDeletedOnlyAfterARefusal(int status, String error, boolean areKept)
      throws Exception {
    startWithTable();
    List<Path> before = files();
    catalog.interceptor =
        (request, response, chain) -> {
          if (request.getMethod().equals("GET")) {
            chain.doFilter(request, response);
          } else {
            response.setHeader("Location", catalog.uri() + "/redirected");
            answer(response, status, "{}");
          }
        };
    assertThat(admin.ask("insert into lake__s.t values (2)").error()).contains(error);
    assertThat(admin.ask("drop table lake__s.t").succeeded()).isFalse();
    // The new files are a data file, a manifest and a manifest list.
    assertThat(files()).containsAll(before).hasSize(before.size() + (areKept ? 3 : 0));
    assertThat(catalog.requests).noneMatch(request -> request.contains("redirected"));
  }

  @Test
  void temporaryRefusalsAreRepeated() throws Exception {
    startWithTable();
    Queue<Integer> forReads = new ConcurrentLinkedQueue<>(List.of(503, 429));
    Queue<Integer> forCommits = new ConcurrentLinkedQueue<>(List.of(429));
    catalog.interceptor =
        (request, response, chain) -> {
          Integer status = (request.getMethod().equals("GET") ? forReads : forCommits).poll();
          if (status == null) {
            chain.doFilter(request, response);
          } else {
            request.getInputStream().readAllBytes();
            answer(response, status, "{}");
          }
        };
    run("insert into lake__s.t values (2)");
    assertThat(forReads).isEmpty();
    assertThat(forCommits).isEmpty();
    assertThat(run("select sum(id) from lake__s.t")).isEqualTo("[[3]]");

    for (String tooLate : List.of("86400", "Fri, 31 Dec 9999 23:59:59 GMT")) {
      catalog.interceptor =
          (request, response, chain) -> {
            response.setHeader("Retry-After", tooLate);
            answer(response, 429, "{}");
          };
      catalog.requests.clear();
      assertThat(admin.ask("select * from lake__s.unknown").error()).contains("lake failed");
      assertThat(catalog.requests).hasSize(1);
    }
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void tablesThatOnlyTheCatalogMayPlanAreRefused(boolean isForAllTables) throws Exception {
    startWithTable();
    List<Path> before = files();
    String mode = "{'scan-planning-mode':'server'}";
    catalog.interceptor =
        (request, response, chain) -> {
          if (isForAllTables && request.getRequestURI().equals("/v1/config")) {
            answer(response, 200, "{'defaults':{},'overrides':" + mode + "}");
          } else if (isForAllTables) {
            chain.doFilter(request, response);
          } else {
            StringWriter body = new StringWriter();
            chain.doFilter(request, capturing(response, body));
            answer(
                response,
                response.getStatus(),
                body.toString().replace("\"metadata\":{", "'config':" + mode + ",'metadata':{"));
          }
        };
    startServer();
    for (String statement :
        List.of(
            "select * from lake__s.t",
            "select * from lake__s.t.files",
            "delete from lake__s.t",
            "create table lake__s.u stored by iceberg as select 1 id")) {
      assertThat(admin.ask(statement).error()).as(statement).contains("server-side scan planning");
    }
    assertThat(run("show tables in lake__s")).isEqualTo("[[t]]");
    assertThat(files()).isEqualTo(before);
  }

  @Test
  void settingsFromTheCatalogAreIgnored() throws Exception {
    String unwanted =
        ("{'io-impl':'no.Class','metrics-reporter-impl':'no.Class','rest.auth.type':'no.Class',"
                + "'uri':'%1$s/redirected','oauth2-server-uri':'%1$s/redirected','credential':'a:b',"
                + "'token':'vended','header.Authorization':'other',"
                + "'table-override.write.data.path':'/elsewhere'}")
            .formatted(catalog.uri());
    catalog.interceptor =
        (request, response, chain) -> {
          if (request.getRequestURI().equals("/v1/config")) {
            answer(response, 200, "{'defaults':{},'overrides':" + unwanted + "}");
          } else {
            StringWriter body = new StringWriter();
            chain.doFilter(request, capturing(response, body));
            String withConfig = "'config':" + unwanted + ",'metadata':{";
            answer(
                response,
                response.getStatus(),
                body.toString().replace("\"metadata\":{", withConfig));
          }
        };
    startWithTable();
    run("insert into lake__s.t values (2)");
    assertThat(run("select sum(id) from lake__s.t")).isEqualTo("[[3]]");
    assertThat(run("describe formatted lake__s.t")).doesNotContain("vended", "elsewhere");
    assertThat(catalog.requests).noneMatch(request -> request.contains("redirected"));
  }

  @Test
  void warehousePrefixAndPagesFollowTheSpecification() throws Exception {
    settings.put(KEY + "warehouse", "main");
    catalog.interceptor =
        (request, response, chain) -> {
          if (request.getRequestURI().equals("/v1/config")) {
            String prefix = request.getParameter("warehouse").equals("main") ? "w/main" : "../..";
            answer(response, 200, "{'defaults':{},'overrides':{'prefix':'" + prefix + "'}}");
          } else if (!request.getRequestURI().equals("/v1/w/main/namespaces")) {
            answer(response, 400, "{}");
          } else if (request.getParameter("pageToken").isEmpty()) {
            answer(response, 200, "{'namespaces':[['b']],'next-page-token':'x&y'}");
          } else if (request.getParameter("pageToken").equals("x&y")) {
            answer(response, 200, "{'namespaces':[['a']],'next-page-token':null}");
          }
        };
    startServer();
    assertThat(run("show databases")).isEqualTo("[[default], [lake__a], [lake__b]]");
    settings.put(KEY + "warehouse", "other");
    startServer();
    assertThat(admin.ask("show tables in lake__a").error()).contains("cannot be used");
  }

  @ParameterizedTest
  @CsvSource({
    "lake.uri, http://catalog.invalid, must begin with https",
    "lake.uri, https://user:hidden@localhost, without a user",
    "lake.directories, '', at least one directory",
    "lake.oauth2.client.id, nyala, oauth2.token.uri must be a URL",
    "lake.secret.alias, a, together with secret.file",
    "lake.url, a, did you mean nyala.iceberg.rest.lake.uri",
    "my_lake.uri, a, unknown key"
  })
  void invalidKeysAreRefused(String key, String value, String error) {
    settings.put("nyala.iceberg.rest." + key, value);
    SiteConfiguration site = new SiteConfiguration(settings);
    assertThatThrownBy(
            () -> {
              site.requireKnownAndValidKeys(StorageConfig.keys());
              StorageConfig.from(site);
            })
        .hasMessageContaining(error)
        .hasMessageNotContaining("hidden");
  }

  @Test
  void twoCatalogsNeedSeparateDirectories() throws Exception {
    settings.put("nyala.iceberg.rest.sea.uri", catalog.uri());
    settings.put("nyala.iceberg.rest.sea.secret.file", settings.get(KEY + "secret.file"));
    for (String shared : List.of("lake/s", "warehouse/sea")) {
      settings.put("nyala.iceberg.rest.sea.directories", directory.resolve(shared).toString());
      assertThatThrownBy(this::startServer).hasMessageContaining("its own directories");
    }
    settings.put("nyala.iceberg.rest.sea.directories", directory.resolve("sea").toString());
    startWithTable();
    assertThat(run("show databases")).isEqualTo("[[default], [lake__s], [sea__s]]");
    assertThat(admin.ask("create table sea__s.n (a int) stored by iceberg").error())
        .contains("outside of the permitted directories");
    assertThat(admin.ask("alter table lake__s.t rename to sea__s.n").error())
        .contains("another catalog");
  }
}
