package io.nyala.server.takeover.read;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.server.thrift.HiveDriverProcess;
import io.nyala.server.thrift.OwnDriver;
import io.nyala.server.thrift.TestEndpoint;
import io.nyala.server.thrift.http.TestHttpPort;
import io.nyala.server.thrift.http.ThriftHttpServer;
import io.nyala.transport.testing.LoopbackProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real drivers, whose connection ends in place of a page and comes back at the other coordinator.
 */
@Timeout(300)
@Tag("ci")
final class DriversInMidFetchTest {
  private static final int ROWS = 40_000;

  private final AtomicInteger moves = new AtomicInteger();

  /** Loses the answer to every 13th request for rows. */
  private LoopbackProxy.Watcher losingPages(AtomicInteger fetches) {
    AtomicBoolean isLost = new AtomicBoolean();
    return (buffer, length, fromClient) -> {
      if (fromClient
          && new String(buffer, 0, length, ISO_8859_1).contains("FetchResults")
          && fetches.incrementAndGet() % 13 == 0) {
        isLost.set(true);
        moves.incrementAndGet();
      }
      return fromClient || !isLost.get();
    };
  }

  private LoopbackProxy balancer(int firstPort, int secondPort) throws IOException {
    AtomicInteger fetches = new AtomicInteger();
    InetAddress loopback = InetAddress.getLoopbackAddress();
    return new LoopbackProxy(
        new ServerSocket(0, 10, loopback),
        () -> new Socket(loopback, moves.get() % 2 == 0 ? firstPort : secondPort),
        () -> losingPages(fetches));
  }

  /** {@code -Dnyala.test.drivers=3.1.3,4.0.1,4.1.0} also tries Hive's other drivers. */
  @Test
  void eachRowArrivesOnce(@TempDir Path directory) throws Exception {
    try (ReadingCoordinators coordinators = ReadingCoordinators.scripted(new ShuffledRows());
        KerberosLogin login =
            KerberosLogin.logInAsInitiator(
                TestEndpoint.SERVICE + "@NYALA.TEST",
                TestEndpoint.REALM.keytab(TestEndpoint.SERVICE));
        ThriftHttpServer first = TestHttpPort.start(coordinators.endpoint(0), login);
        ThriftHttpServer second = TestHttpPort.start(coordinators.endpoint(1), login);
        LoopbackProxy http = balancer(first.port(), second.port());
        LoopbackProxy binary =
            balancer(coordinators.endpoint(0).port(), coordinators.endpoint(1).port());
        OwnDriver driver = new OwnDriver()) {
      String service = "/default;principal=nyala/localhost@NYALA.TEST";
      String overHttp = "localhost:" + http.port() + service;
      String options =
          ";failover=true;fetchSize=1000;user.principal=alice@NYALA.TEST;keytab="
              + TestEndpoint.REALM.keytab("alice");
      for (String server :
          List.of(
              "localhost:" + binary.port() + service + ";saslQop=auth",
              overHttp + ";transport=http")) {
        int before = moves.get();
        List<String> numbers = driver.ask("jdbc:nyala://" + server + options, "select " + ROWS);
        assertThat(numbers.stream().distinct().count()).isEqualTo(ROWS).isEqualTo(numbers.size());
        assertThat(moves.get() - before).isGreaterThanOrEqualTo(3);
      }
      HiveDriverProcess hive = new HiveDriverProcess(directory);
      for (String version : System.getProperty("nyala.test.drivers", "4.0.1").split(",", -1)) {
        for (String more : System.getProperty("nyala.test.driver.options", "").split(",", -1)) {
          int before = moves.get();
          String output =
              hive.run(
                  version,
                  hive.keytabLogin("alice"),
                  "jdbc:hive2://"
                      + overHttp
                      + ";transportMode=http;httpPath=cliservice;fetchSize=1000"
                      + more,
                  "select " + ROWS);
          List<String> lines = output.lines().toList();
          assertThat(lines.stream().filter(line -> !line.contains("|")))
              .containsExactly("> select " + ROWS);
          assertThat(lines.stream().skip(2).sorted().toList().equals(ShuffledRows.expected(ROWS)))
              .as("driver %s%s returns each row once", version, more)
              .isTrue();
          assertThat(moves.get() - before).isGreaterThanOrEqualTo(3);
        }
      }
      coordinators.files.awaitEmpty();
    }
  }
}
