package io.nyala.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.it.ClientProtocol;
import io.nyala.it.TestClient;
import io.nyala.it.TestSandbox;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whoever may not see a table cannot find out whether it exists, whatever is asked. */
@ExtendWith(TestSandbox.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ParameterizedClass
@EnumSource(ClientProtocol.class)
class ConcealmentTest {
  private static final String HIDDEN = "airports";
  private static final String MISSING = "aircraft";

  @Parameter private ClientProtocol protocol;
  private TestClient alice;

  @BeforeParameterizedClassInvocation
  void connect() throws SQLException {
    alice = TestClient.of("alice", protocol);
  }

  @AfterParameterizedClassInvocation
  void disconnect() throws SQLException {
    alice.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select * from travel.%s",
        "select count(*) from travel.%s",
        "select nonsense from travel.%s",
        "select * from travel.flights f join travel.%s x on f.month = x.month",
        "select * from travel.strikes where airport in (select name from travel.%s)",
        "explain select * from travel.%s",
        "describe travel.%s",
        "describe formatted travel.%s",
        "describe extended travel.%s",
        "show create table travel.%s",
        "show partitions travel.%s",
        "show columns in travel.%s",
        "show tblproperties travel.%s",
        "insert into travel.%s select 1",
        "insert overwrite table travel.%s partition (month = 1) select 1",
        "create view default.w as select * from travel.%s",
        "create table travel.%s (a int)",
        "create table if not exists travel.%s (a int)",
        "alter table travel.%s drop partition (month = 1)",
        "truncate table travel.%s",
        "create table default.w like travel.%s",
        "alter table travel.%s rename to travel.x",
        "alter table travel.%s set tblproperties ('a' = 'b')",
        "alter table travel.%s set location '/tmp/x'",
        "alter table travel.%s add columns (x int)",
        "alter table travel.%s change iata code string",
        "alter table travel.%s exchange partition (month = 1) with table travel.flights",
        "alter table travel.%s touch",
        "alter view travel.%s as select 1",
        "alter view travel.%s rename to travel.x",
        "msck repair table travel.%s",
        "show table extended in travel like '%s' partition (month = 1)",
        "show partitions travel.%s where month = 1",
        "analyze table travel.%s compute statistics",
        "drop table travel.%s",
        "drop table if exists travel.%s",
        "drop view travel.%s",
      })
  void errorsAreTheSame(String statement) {
    SQLException hidden = alice.failure(String.format(statement, HIDDEN));
    SQLException missing = alice.failure(String.format(statement, MISSING));
    assertThat(hidden.getMessage().replace(HIDDEN, "?"))
        .isEqualTo(missing.getMessage().replace(MISSING, "?"));
    assertThat(hidden.getSQLState()).isEqualTo(missing.getSQLState());
    assertThat(hidden.getErrorCode()).isEqualTo(missing.getErrorCode());
    assertThat(hidden.getMessage()).contains("HiveAccessControlException Permission denied");
  }

  @Test
  void databasesToo() {
    for (String statement :
        new String[] {"select * from %s.t", "drop database %s", "describe database %s", "use %s"}) {
      SQLException hidden = alice.failure(String.format(statement, "tpch_text"));
      SQLException missing = alice.failure(String.format(statement, "tpch_nope"));
      assertThat(hidden.getMessage().replace("tpch_text", "?"))
          .as(statement)
          .isEqualTo(missing.getMessage().replace("tpch_nope", "?"));
      assertThat(hidden.getSQLState()).isEqualTo(missing.getSQLState());
      assertThat(hidden.getErrorCode()).isEqualTo(missing.getErrorCode());
    }
  }

  @Test
  void metadataCallsListNothingOfIt() throws SQLException {
    DatabaseMetaData metaData = alice.connection().getMetaData();
    assertThat(names(metaData.getTables(null, "travel", HIDDEN, null), "TABLE_NAME")).isEmpty();
    assertThat(names(metaData.getTables(null, "travel", "%", null), "TABLE_NAME"))
        .containsExactly("flights", "strikes");
    assertThat(names(metaData.getColumns(null, "travel", HIDDEN, "%"), "COLUMN_NAME")).isEmpty();
    assertThat(names(metaData.getColumns(null, "travel", "flights", "%"), "COLUMN_NAME"))
        .contains("delay", "month")
        .doesNotContain("origin");
    assertThat(names(metaData.getSchemas(), "TABLE_SCHEM")).doesNotContain("tpch_text");
    assertThat(names(metaData.getPrimaryKeys(null, "travel", HIDDEN), "COLUMN_NAME")).isEmpty();
    assertThat(alice.rows("show databases")).doesNotContain("tpch_text");
    assertThat(alice.rows("show tables in travel")).containsExactly("flights", "strikes");
    assertThat(alice.rows("show tables in travel like 'air*'")).isEmpty();
  }

  private static List<String> names(ResultSet rows, String label) throws SQLException {
    List<String> names = new ArrayList<>();
    try (rows) {
      while (rows.next()) {
        names.add(rows.getString(label));
      }
    }
    return names;
  }
}
