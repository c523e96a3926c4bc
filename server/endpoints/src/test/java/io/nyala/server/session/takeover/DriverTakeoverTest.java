package io.nyala.server.session.takeover;

import static io.nyala.server.session.takeover.CoordinatorPair.onlySession;
import static io.nyala.server.takeover.MovingClient.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.security.kerberos.KerberosLogin;
import io.nyala.server.operation.ShutdownNotice;
import io.nyala.server.session.Session;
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
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Real drivers keep their session when their connection or their coordinator changes. */
final class DriverTakeoverTest {
  private final CoordinatorPair pair = new CoordinatorPair();

  DriverTakeoverTest() throws IOException {}

  @AfterEach
  void stop() {
    pair.close();
  }

  static Stream<String> hiveDrivers() {
    return Stream.of(System.getProperty("nyala.test.hive.drivers", "4.0.1").split(","));
  }

  /** Ends the connection in place of the first request that contains the word "breaks". */
  private static LoopbackProxy.Watcher breaking(AtomicBoolean hasBroken, Runnable failure) {
    return (buffer, length, fromClient) -> {
      String text = new String(buffer, 0, length, StandardCharsets.ISO_8859_1);
      if (fromClient && text.contains("breaks") && !hasBroken.getAndSet(true)) {
        failure.run();
        return false;
      }
      return true;
    };
  }

  /** The second coordinator refuses the first one's cookie, and the driver logs in again. */
  @ParameterizedTest
  @MethodSource("hiveDrivers")
  @Tag("ci")
  void hivesDriverContinuesBehindABalancer(String version, @TempDir Path directory)
      throws Exception {
    AtomicBoolean hasBroken = new AtomicBoolean();
    AtomicLong latestCall = new AtomicLong();
    Runnable crash =
        () -> {
          latestCall.set(onlySession(pair.first).callOrder().latest());
          pair.both.killFirst();
        };
    try (KerberosLogin login =
            KerberosLogin.logInAsInitiator(
                TestEndpoint.SERVICE + "@NYALA.TEST",
                TestEndpoint.REALM.keytab(TestEndpoint.SERVICE));
        ThriftHttpServer first = TestHttpPort.start(pair.first, login);
        ThriftHttpServer second = TestHttpPort.start(pair.second, login);
        LoopbackProxy balancer =
            new LoopbackProxy(
                new ServerSocket(0, 10, InetAddress.getLoopbackAddress()),
                () ->
                    new Socket(
                        InetAddress.getLoopbackAddress(),
                        hasBroken.get() ? second.port() : first.port()),
                () -> breaking(hasBroken, crash))) {
      HiveDriverProcess client = new HiveDriverProcess(directory);
      String output =
          client.run(
              version,
              client.keytabLogin("alice"),
              "jdbc:hive2://localhost:"
                  + balancer.port()
                  + "/default;transportMode=http;httpPath=cliservice"
                  + ";principal=nyala/localhost@NYALA.TEST#day=monday",
              "use sales",
              "set x=1",
              "text breaks ${hiveconf:x} ${hivevar:day}",
              "select current_database()");
      assertThat(output)
          .doesNotContain("ERROR")
          .doesNotContain("CONNECT")
          .contains("\nbreaks 1 monday\n")
          .contains("\nsales\n");
      assertThat(latestCall).as("the server tracks the order of the calls").hasValueGreaterThan(1);
      assertThat(pair.second.logins).hasSize(1);
      assertThat(pair.sessionRecords()).as("the session was closed").isEmpty();
    }
  }

  private static String url(String hosts, String properties) {
    return "jdbc:nyala://"
        + hosts
        + "/default;principal=nyala/localhost@NYALA.TEST;user.principal=alice;keytab="
        + TestEndpoint.REALM.keytab("alice")
        + properties;
  }

  private static String ask(Connection connection, String text) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      if (!statement.execute(text)) {
        return "";
      }
      ResultSet rows = statement.getResultSet();
      assertThat(rows.next()).isTrue();
      return rows.getString(1);
    }
  }

  @Test
  void ourDriverContinuesOnTheNextCoordinator() throws Exception {
    String hosts = "localhost:" + pair.first.port() + ",localhost:" + pair.second.port();
    try (OwnDriver driver = new OwnDriver();
        Connection connection = driver.connect(url(hosts, ";hostOrder=listed"))) {
      ask(connection, "use sales");
      long ordinal = onlySession(pair.first).callOrder().latest();
      pair.both.killFirst();
      assertThat(ask(connection, "select current_database()")).isEqualTo("sales");
      assertThat(onlySession(pair.second).callOrder().latest()).isGreaterThan(ordinal);
    }
    assertThat(pair.sessionRecords()).isEmpty();
  }

  @Test
  void aSessionWaitsForItsDriverForALimitedTime() throws Exception {
    AtomicInteger connectionsToBreak = new AtomicInteger();
    try (OwnDriver driver = new OwnDriver();
        LoopbackProxy proxy =
            new LoopbackProxy(
                pair.first.port(),
                () -> (buffer, length, fromClient) -> connectionsToBreak.getAndSet(0) == 0)) {
      Connection connection = driver.connect(url("localhost:" + proxy.port(), ";failover=true"));
      ask(connection, "use sales");
      Session session = onlySession(pair.first);
      connectionsToBreak.set(1);
      assertThat(ask(connection, "select current_database()")).isEqualTo("sales");
      pair.skip(Duration.ofMinutes(3));
      pair.first.takeover.runMaintenance();
      assertThat(session.isClosed()).as("the session has a new connection").isFalse();

      connection.abort(Runnable::run);
      awaitThat(
          () -> {
            pair.skip(Duration.ofMinutes(3));
            return session.isClosed();
          });
      assertThat(pair.sessionRecords()).isEmpty();
    }
  }

  @Test
  void aStoppingCoordinatorSaysThatAPlainBinarySessionCannotMove() throws Exception {
    try (OwnDriver driver = new OwnDriver();
        Connection connection = driver.connect(url("localhost:" + pair.first.port(), ""))) {
      assertThat(pair.sessionRecords()).isEmpty();
      CompletableFuture<Void> notice =
          CompletableFuture.runAsync(
              () -> {
                try {
                  awaitThat(() -> !pair.first.operations.unclosedOperations().isEmpty());
                  ShutdownNotice.failRunningStatements(pair.first.operations, Duration.ZERO);
                } catch (Exception e) {
                  throw new IllegalStateException(e);
                }
              });
      assertThatThrownBy(() -> ask(connection, "slow"))
          .hasMessageContaining("no other coordinator can take over this session");
      notice.join();
    }
  }
}
