package io.nyala.it.security;

import static io.nyala.sandbox.control.SandboxPrincipals.ADMINISTRATOR;
import static io.nyala.sandbox.control.SandboxPrincipals.ANALYST;
import static io.nyala.sandbox.control.SandboxPrincipals.ETL;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.it.TestClient;
import io.nyala.it.TestSandbox;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Checks what {@code sys.costs} records in a real cluster, and who may see its rows. */
@ExtendWith(TestSandbox.class)
class CostTableTest {
  private static long sum(TestClient client, String column, String condition) throws SQLException {
    return client.number(
        "SELECT CAST(coalesce(sum(%s), 0) AS BIGINT) FROM sys.costs WHERE %s"
            .formatted(column, condition));
  }

  /**
   * Waits until a sum exceeds a value. An executor's thread can charge its work after the query has
   * ended, and the ledger collects such late costs only once a minute.
   */
  private static void awaitSumAbove(TestClient client, String column, String condition, long value)
      throws SQLException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(90);
    while (sum(client, column, condition) <= value && System.nanoTime() < deadline) {
      Thread.sleep(500);
    }
    assertThat(sum(client, column, condition)).as(column).isGreaterThan(value);
  }

  @Test
  void writesAndFailedStatementsAreChargedToTheirUser() throws Exception {
    try (TestClient admin = TestClient.of(ADMINISTRATOR);
        TestClient etl = TestClient.of(ETL)) {
      String own = "user_name = 'etl' AND NOT protected";
      long statements = sum(admin, "statements", own);
      long bytes = sum(admin, "written_bytes", own);
      long nameNodeCalls = sum(admin, "namenode_calls", own);
      long metastoreCalls = sum(admin, "metastore_calls", own);
      etl.execute(
          "CREATE TEMPORARY TABLE costly STORED AS TEXTFILE AS SELECT repeat('x', 50000) s");
      assertThat(etl.failure("SELECT missing FROM tpch.no_such_table").getMessage()).isNotEmpty();
      etl.execute("DROP TABLE costly");
      assertThat(sum(admin, "statements", own) - statements).isGreaterThanOrEqualTo(2);
      awaitSumAbove(admin, "written_bytes", own, bytes + 50_000);
      awaitSumAbove(admin, "namenode_calls", own, nameNodeCalls + 3);
      assertThat(sum(admin, "metastore_calls", own)).isGreaterThanOrEqualTo(metastoreCalls);
    }
  }

  @Test
  void userSeesNeitherOtherUsersNorTheCostOfProtectedTables() throws SQLException {
    try (TestClient admin = TestClient.of(ADMINISTRATOR);
        TestClient alice = TestClient.of(ANALYST)) {
      String hidden = "user_name = 'alice' AND protected";
      String calls = "namenode_calls + metastore_calls + read_bytes";
      long hiddenCpuBefore = sum(admin, "cpu_seconds * 1e9", hidden);
      long visibleBefore = sum(alice, calls, "true");
      // A row filter applies to the first table, and a mask to the second.
      alice.rows("SELECT count(*) FROM travel.flights");
      alice.rows("SELECT count(*) FROM travel.strikes");
      assertThat(sum(alice, calls, "true")).isEqualTo(visibleBefore);
      assertThat(sum(admin, "cpu_seconds * 1e9", hidden)).isGreaterThan(hiddenCpuBefore);
      assertThat(alice.rows("SELECT DISTINCT concat(user_name, ' ', protected) FROM sys.costs"))
          .singleElement()
          .asString()
          .isEqualToIgnoringCase("alice false");
      assertThat(alice.failure("INSERT INTO sys.costs SELECT * FROM sys.costs").getMessage())
          .contains("Permission denied");
    }
  }

  @Test
  void ledgerFilesCannotBeReadThroughATable() throws SQLException {
    try (TestClient admin = TestClient.of(ADMINISTRATOR)) {
      SQLException refusal =
          admin.failure(
              "CREATE EXTERNAL TABLE ledger_files (s STRING) LOCATION '/user/nyala/.nyala/costs'");
      assertThat(refusal.getMessage()).contains("server");
    }
  }
}
