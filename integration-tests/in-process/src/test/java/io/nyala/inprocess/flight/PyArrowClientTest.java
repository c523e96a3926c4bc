package io.nyala.inprocess.flight;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nyala.server.flight.TestFlightPort;
import io.nyala.server.web.TestWebServer;
import io.nyala.server.web.connect.ClientListener;
import io.nyala.server.web.connect.ClientListener.LoginMethod;
import io.nyala.server.web.connect.ConnectRoutes;
import io.nyala.server.web.connect.ConnectSample;
import io.nyala.server.web.connect.DriverJar;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the lines of the manual and of the page "Connect" with unmodified pyarrow.flight, and then
 * the checks in {@code pyarrow_client.py}. {@code .ci/run} installs the Python that the variable
 * names.
 */
@EnabledIfEnvironmentVariable(named = "NYALA_TEST_PYARROW", matches = ".+")
@Timeout(300)
final class PyArrowClientTest {
  @TempDir private Path directory;

  private FlightSqlServer server;

  @BeforeEach
  void start(@TempDir Path serverDirectory) throws Exception {
    server = new FlightSqlServer(serverDirectory);
  }

  @AfterEach
  void stop() throws Exception {
    server.close();
  }

  @Test
  void pyarrowLogsInReadsAllTypesUpdatesAndCancels() throws Exception {
    try (TestWebServer web = connectPage(server.port)) {
      Path certificate = Files.copy(server.port.certificateFile(), directory.resolve("ca.pem"));
      JsonNode page = new ObjectMapper().readTree(web.get("alice", "/api/ui/connect").body());
      String url = page.at("/flight/1/fields/0/value").asText();
      assertThat(userOf(url.replace("ca.pem", certificate.toString()), server.port.token("bob")))
          .isEqualTo("bob");

      Path script =
          Files.writeString(
              directory.resolve("client.py"), manualLines(server.port) + "\n" + checks());
      Path errors = directory.resolve("errors");
      ProcessBuilder builder =
          new ProcessBuilder(System.getenv("NYALA_TEST_PYARROW"), script.toString())
              .directory(directory.toFile())
              .redirectError(errors.toFile());
      builder
          .environment()
          .putAll(
              Map.of(
                  "NYALA_TOKEN", server.port.token("alice"),
                  "KERBEROS_1", web.ticket("bob"),
                  "KERBEROS_2", web.ticket("alice"),
                  "PAGE_CODE", page.at("/flight/0/fields/1/value").asText(),
                  "ALL_TYPES", FlightJdbcTypesTest.ALL_TYPES,
                  "LARGE", FlightSqlServer.LARGE));
      Process python = builder.start();
      try {
        // The timeout interrupts this thread, which would not end a read from a pipe.
        FutureTask<String> firstLine = new FutureTask<>(python.inputReader(UTF_8)::readLine);
        new Thread(firstLine, "python-output").start();
        String lastStep = firstLine.get();
        assertThat(lastStep).as(Files.readString(errors)).isEqualTo("cancelled");
        FlightSqlServer.await(() -> server.operations.unclosedOperations().isEmpty());
        python.getOutputStream().close();
        assertThat(python.waitFor()).isZero();
      } finally {
        python.destroyForcibly();
      }
      server.awaitNothingOpen();
    }
  }

  private TestWebServer connectPage(TestFlightPort port) throws IOException {
    List<ClientListener> listeners = ConnectSample.listenersWithFlight("sql", LoginMethod.values());
    return new TestWebServer(
        new ConnectRoutes(
                ConnectSample.addresses(listeners, "flight=localhost:" + port.port()),
                new DriverJar(directory))
            ::addTo);
  }

  private static String userOf(String url, String token) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url, "anyone", token);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT current_user()")) {
      assertThat(rows.next()).isTrue();
      return rows.getString(1);
    }
  }

  /** Returns the manual's block of code, with this test's address and table. */
  private static String manualLines(TestFlightPort port) throws IOException {
    String page = Files.readString(Path.of("../../docs/clients/flight-sql.md"));
    return Arrays.stream(page.split("\n\n"))
        .filter(block -> block.contains("from pyarrow import flight"))
        .findFirst()
        .orElseThrow()
        .stripIndent()
        .replaceFirst("host\\.example\\.com:[0-9]+", "localhost:" + port.port())
        .replace("tpch.lineitem", "sales.orders");
  }

  private static String checks() throws IOException {
    try (InputStream in = PyArrowClientTest.class.getResourceAsStream("pyarrow_client.py")) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }
}
