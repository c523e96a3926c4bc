package io.nyala.security.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.nyala.security.TestKdc;
import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.security.kerberos.SpnegoAcceptor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.ranger.audit.destination.SolrAuditDestination;
import org.ietf.jgss.GSSException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;

/** Sends the audit to a real Solr through Ranger's destination, and kills Solr in between. */
@Tag("slow")
@EnabledIfEnvironmentVariable(named = "NYALA_TEST_SOLR", matches = ".+")
class SolrOutageTest {
  private static final String PRINCIPAL = "nyala/localhost@" + TestKdc.REALM;
  private static final String FILE = "day=2026-07-01/c1-audit.jsonl";

  @TempDir private Path directory;
  private final Set<String> callers = ConcurrentHashMap.newKeySet();

  @Test
  void noRecordIsLostOrDoubled() throws Exception {
    AuditFiles files = new AuditFiles(directory.resolve("audit"));
    HttpServer gate =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    try (TestKdc kdc = new TestKdc(directory);
        KerberosLogin http =
            KerberosLogin.logInAsAcceptor(
                "HTTP/localhost@" + TestKdc.REALM, kdc.keytab("HTTP/localhost"));
        TestSolr solr =
            new TestSolr(Path.of(System.getenv("NYALA_TEST_SOLR")), directory.resolve("solr"))) {
      gate.createContext("/", exchange -> forward(exchange, new SpnegoAcceptor(http), solr));
      gate.start();
      Path keytab = kdc.keytab("nyala/localhost");
      String url = "http://localhost:" + gate.getAddress().getPort() + "/solr/ranger_audits";
      SolrAuditDestination byUrl = destination("urls", url, keytab);
      AuditRelay relay = relay(files, byUrl, "positions");

      files.appendRecords(FILE, 0, 100);
      files.append(FILE, AuditFiles.line(100, "語".repeat(16_384)));
      assertThat(relay.sendNewRecords(2)).isEqualTo(101);
      assertThat(callers).containsExactly(PRINCIPAL);

      solr.kill();
      files.appendRecords(FILE, 101, 3_899);
      assertThatThrownBy(() -> relay.sendNewRecords(2))
          .isInstanceOf(AuditRelay.NotConfirmedException.class);
      solr.restart();
      assertThat(relay.sendNewRecords(2)).isEqualTo(3_899);
      byUrl.stop();
      assertThat(solr.select("*:*").path("numFound").asInt()).isEqualTo(4_000);

      files.appendRecords(FILE, 4_000, 1);
      SolrAuditDestination byZooKeeper = destination("zookeepers", solr.zooKeeper(), keytab);
      assertThat(relay(files, byZooKeeper, "new-host").sendNewRecords(2)).isEqualTo(4_001);
      byZooKeeper.stop();
      assertThat(solr.select("*:*").path("numFound").asInt()).isEqualTo(4_001);
      JsonNode record = solr.select("id:e-5").path("docs").path(0);
      assertThat(record.path("evtTime").asText()).isEqualTo("2026-07-01T23:59:58.123Z");
      assertThat(record.path("reqUser").asText()).isEqualTo("alice");
      assertThat(record.path("resource").asText()).isEqualTo("sales/orders");
      assertThat(record.path("policyVersion").asText()).isEqualTo("12");
    } finally {
      gate.stop(0);
    }
  }

  private SolrAuditDestination destination(String key, String value, Path keytab)
      throws IOException {
    Path file = directory.resolve(SolrDestination.FILE_NAME);
    Files.writeString(
        file,
        """
        <configuration>
          <property><name>xasecure.audit.destination.solr.%s</name><value>%s</value></property>
          <property><name>xasecure.audit.jaas.Client.option.principal</name><value>hive</value></property>
        </configuration>
        """
            .formatted(key, value));
    return SolrDestination.open(file, PRINCIPAL, keytab);
  }

  private AuditRelay relay(AuditFiles files, SolrAuditDestination solr, String positions)
      throws IOException {
    return new AuditRelay(
        FileSystem.getLocal(new Configuration()),
        new org.apache.hadoop.fs.Path(files.directory().toUri()),
        Files.createDirectory(directory.resolve(positions)),
        solr::log);
  }

  /** Demands SPNEGO, as a Solr with Kerberos does. */
  private void forward(HttpExchange exchange, SpnegoAcceptor acceptor, TestSolr solr)
      throws IOException {
    try (exchange) {
      byte[] body = exchange.getRequestBody().readAllBytes();
      String token = exchange.getRequestHeaders().getFirst("Authorization");
      if (token == null) {
        exchange.getResponseHeaders().add("WWW-Authenticate", "Negotiate");
        exchange.sendResponseHeaders(401, -1);
        return;
      }
      callers.add(acceptor.accept(Base64.getDecoder().decode(token.substring(10))).principal());
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(solr.url() + exchange.getRequestURI()))
              .version(HttpClient.Version.HTTP_1_1)
              .header("Content-Type", "application/javabin")
              .POST(HttpRequest.BodyPublishers.ofByteArray(body))
              .build();
      HttpResponse<byte[]> answer =
          HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofByteArray());
      exchange.getResponseHeaders().add("Content-Type", "application/octet-stream");
      exchange.sendResponseHeaders(answer.statusCode(), answer.body().length);
      exchange.getResponseBody().write(answer.body());
    } catch (GSSException | InterruptedException e) {
      throw new IOException(e);
    }
  }
}
