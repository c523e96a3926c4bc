package io.nyala.server.thrift.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.security.authentication.NegotiateScheme;
import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.security.kerberos.SpnegoAcceptor;
import io.nyala.server.thrift.HiveDriverProcess;
import io.nyala.server.thrift.TestEndpoint;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.transport.testing.LoopbackProxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hive's driver over HTTP, behind a proxy that loses answers. */
@Tag("ci")
final class BrokenConnectionTest {
  /** Each is sent again, and that is answered. */
  private static final int LOST_FETCHES = 1;

  /**
   * Ends the connection in place of the answer to each request with the word "lost", once for each
   * such statement, and to the first requests for rows.
   */
  private static final class LostAnswers {
    private final Set<String> statements = ConcurrentHashMap.newKeySet();
    private final AtomicInteger fetches = new AtomicInteger();

    LoopbackProxy.Watcher watcher() {
      AtomicBoolean cut = new AtomicBoolean();
      return (buffer, length, fromClient) -> {
        if (fromClient && isLost(new String(buffer, 0, length, StandardCharsets.ISO_8859_1))) {
          cut.set(true);
        }
        return fromClient || !cut.get();
      };
    }

    private boolean isLost(String request) {
      int at = request.indexOf("lost ");
      boolean statement = at >= 0 && statements.add(request.substring(at, at + 6));
      boolean fetch = request.contains("FetchResults") && fetches.getAndIncrement() < LOST_FETCHES;
      return statement || fetch;
    }
  }

  private static KerberosLogin keytab(String name) {
    return KerberosLogin.logInAsInitiator(name + "@NYALA.TEST", TestEndpoint.REALM.keytab(name));
  }

  @Test
  void statementsRunOnceAndAllRowsCome(@TempDir Path directory) throws Exception {
    LostAnswers lost = new LostAnswers();
    try (TestEndpoint endpoint = new TestEndpoint();
        KerberosLogin sasl = keytab(TestEndpoint.SERVICE);
        ThriftHttpServer server =
            ThriftHttpServer.start(
                new SiteConfiguration(
                    Map.of("nyala.bind.host", "localhost", "nyala.thrift.http.port", "0")),
                new ThriftHttpServer.Limits(64 * 1024, 8, 100),
                List.of(new NegotiateScheme(List.of(SpnegoAcceptor.forSaslPrincipal(sasl)))),
                Optional.empty(),
                TestEndpoint.identities(),
                endpoint.calls,
                Optional.empty());
        LoopbackProxy proxy = new LoopbackProxy(server.port(), lost::watcher)) {
      HiveDriverProcess client = new HiveDriverProcess(directory);
      String output =
          client.run(
              "4.0.1",
              client.keytabLogin("alice"),
              "jdbc:hive2://localhost:"
                  + proxy.port()
                  + "/default;transportMode=http;httpPath=cliservice"
                  + ";principal=nyala/localhost@NYALA.TEST",
              "insert lost 1",
              "insert lost 1",
              "insert lost 2",
              "rows 20000");
      assertThat(output)
          .doesNotContain("ERROR")
          .doesNotContain("CONNECT")
          .contains("count 20000 sum 199990000 ");
      assertThat(lost.fetches).hasValueGreaterThan(2);
      assertThat(output.split("updated 42", -1)).hasSize(4);
      assertThat(lost.statements).hasSize(2);
      assertThat(endpoint.operations.queries())
          .filteredOn(query -> query.statement().startsWith("insert"))
          .as("the first statement was meant twice")
          .hasSize(3);
    }
  }
}
