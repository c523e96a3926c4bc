package io.nyala.server.thrift;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The warnings of a statement's pool reach {@link Statement#getWarnings} of Nyala's driver. */
final class DriverWarningsTest {
  private static TestEndpoint endpoint;
  private static OwnDriver driver;
  private static Connection connection;

  @BeforeAll
  static void start() throws Exception {
    endpoint = new TestEndpoint();
    driver = new OwnDriver();
    connection =
        driver.connect(
            "jdbc:nyala://localhost:%d/;principal=%s@NYALA.TEST;user.principal=alice;keytab=%s"
                .formatted(
                    endpoint.port(), TestEndpoint.SERVICE, TestEndpoint.REALM.keytab("alice")));
  }

  @AfterAll
  static void stop() throws Exception {
    connection.close();
    driver.close();
    endpoint.close();
  }

  private static List<String> warningsOf(Statement statement) throws SQLException {
    List<String> messages = new ArrayList<>();
    for (SQLWarning next = statement.getWarnings(); next != null; next = next.getNextWarning()) {
      assertThat(next.getSQLState()).isEqualTo("01000");
      messages.add(next.getMessage());
    }
    return messages;
  }

  private static int countRows(ResultSet rows) throws SQLException {
    int count = 0;
    while (rows.next()) {
      count++;
    }
    return count;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 30_000})
  void aQueryHasEachWarningOnceAfterItsLastRow(int rowCount) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      assertThat(countRows(statement.executeQuery("warn rows " + rowCount))).isEqualTo(rowCount);
      assertThat(warningsOf(statement)).containsExactly("begin", "end of warn rows " + rowCount);
    }
  }

  /** The result does not fit into the server's buffer, so the query waits for its client. */
  @Test
  void aClearedWarningDoesNotReturnWithLaterRows() throws SQLException {
    try (Statement statement = connection.createStatement()) {
      ResultSet rows = statement.executeQuery("warn rows 50000");
      assertThat(warningsOf(statement)).containsExactly("begin");
      statement.clearWarnings();
      assertThat(countRows(rows)).isEqualTo(50_000);
      rows.close();
      assertThat(warningsOf(statement)).containsExactly("end of warn rows 50000");
    }
  }

  @Test
  void aFailedStatementKeepsItsWarningsUntilTheNextExecution() throws SQLException {
    try (Statement statement = connection.createStatement();
        Statement other = connection.createStatement()) {
      assertThatThrownBy(() -> statement.execute("warn fail")).hasMessageContaining("Memory limit");
      other.execute("insert");
      assertThat(warningsOf(other)).isEmpty();
      assertThat(warningsOf(statement)).containsExactly("begin", "end of warn fail");
      assertThatThrownBy(() -> statement.execute("unknown")).hasMessageContaining("not found");
      assertThat(warningsOf(statement)).isEmpty();
    }
  }

  @Test
  void aBatchHasTheWarningsOfAllItsStatements() throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("warn insert 0");
      statement.addBatch("warn insert 1");
      statement.addBatch("warn insert 2");
      statement.addBatch("insert");
      assertThat(statement.executeBatch()).containsExactly(42, 42, 42);
      assertThat(warningsOf(statement))
          .containsExactly("begin", "end of warn insert 1", "end of warn insert 2");
      statement.execute("insert");
      assertThat(warningsOf(statement)).isEmpty();
    }
  }
}
