package io.nyala.inprocess.transactional;

import static io.nyala.spi.security.AccessAction.ALTER;
import static io.nyala.spi.security.AccessAction.SELECT;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who may ask for compactions, and what SHOW COMPACTIONS tells whom. */
final class CompactionStatementsTest {
  @TempDir private static Path directory;
  private static LocalServer server;
  private static LocalServer.Client admin;

  @BeforeAll
  static void start() throws Exception {
    server = new LocalServer(directory, List.of("default", "other"));
    admin = server.client(TestAccessControl.ADMIN, new TestAccessControl());
    for (String statement :
        List.of(
            "create transactional table whole (a int, b int) stored as orc",
            "create transactional table parts (a int) partitioned by (p string) stored as orc",
            "create transactional table other.work (a int, b int) stored as orc",
            "create transactional table other.sorted (a int) clustered by (a) sorted by (a)"
                + " into 2 buckets",
            "alter table parts add partition (p='x') partition (p='y')",
            "alter table parts partition (p='y') compact 'minor' pool 'nobody'",
            "alter table parts compact 'MAJOR'",
            "alter table whole compact 'major' pool 'failed'",
            "alter table whole compact 'minor'")) {
      assertThat(admin.ask(statement).error()).as(statement).isEmpty();
    }
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  /** Returns some columns of the rows of a statement. */
  private static List<String> cells(LocalServer.Client client, String sql, Integer... columns) {
    StatementOutcome outcome = client.ask(sql);
    assertThat(outcome.error()).as(sql).isEmpty();
    return outcome.rows().stream()
        .map(row -> List.of(columns).stream().map(i -> "" + row.get(i)).toList())
        .map(row -> String.join(" ", row).strip())
        .toList();
  }

  private static LocalServer.Client ann(TestAccessControl rights) {
    return server.client("ann", rights);
  }

  @Test
  void statementThatMatchesTooManyPartitionsQueuesNothing() {
    StringBuilder partitions = new StringBuilder("alter table other.wide add");
    for (int p = 0; p <= 1_000; p++) {
      partitions.append(" partition (p=").append(p).append(')');
    }
    cells(
        admin,
        "create transactional table other.wide (a int) partitioned by (p int) stored as orc");
    cells(admin, partitions.toString());

    assertThat(admin.ask("alter table other.wide compact 'major'").error())
        .contains("at most 1000 partitions");
    assertThat(cells(admin, "show compactions other.wide", 0)).isEmpty();
  }

  @Test
  void requestsNameTheirPartitionTypeAndPool() {
    assertThat(cells(admin, "show compactions parts", 0, 2, 3, 4, 5, 14, 15))
        .containsExactly(
            "1 parts p=y MINOR initiated manual nobody",
            "2 parts p=x MAJOR initiated manual default");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          compactionid=3 | [3]
          parts partition (p='x') | [2]
          database default type 'minor' | [1, 4]
          database default status 'failed' | [3]
          pool 'nobody' | [1]
          database default order by tabname desc, `compactionid` desc limit 3 | [4, 3, 2]
          database default order by partname, type | [2, 1, 3, 4]
          """)
  void clausesChooseAndSortTheRows(String clauses, String ids) {
    assertThat(cells(admin, "show compactions " + clauses, 0)).hasToString(ids);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          alter table whole compact 'major' | Compaction is already scheduled
          alter table parts compact 'major' and wait | Not all partitions
          alter table whole compact 'huge' | Invalid compaction type
          alter table whole compact 'rebalance' | 'rebalance' is not supported
          alter table whole compact 'major' clustered into 2 buckets | CLUSTERED INTO
          alter table whole compact 'major' with overwrite tblproperties ('location'='/') | WITH OVERWRITE
          alter table parts partition (p='z') compact 'major' | Partition not found
          alter table other.sorted compact 'major' | has SORTED BY
          alter table other.work compact 'major' and wait pool 'failed' | has failed: File /secret is damaged
          show compactions order by nothing | has no column nothing
          show compactions order by 1 + 1 | ORDER BY an expression
          show compactions compactionid=1.5 | not a BIGINT
          """)
  void wrongStatementsAreRefused(String statement, String error) {
    assertThat(admin.ask(statement).error()).contains(error);
  }

  @Test
  void concatenateIsAMajorCompactionInThePoolOfTheTable() {
    String property = "('hive.compactor.worker.pool'='succeeded')";
    assertThat(admin.ask("alter table other.work set tblproperties " + property).error()).isEmpty();
    TestAccessControl rights = new TestAccessControl().allow("ann", ALTER, "other/work");
    assertThat(ann(rights).ask("alter table other.work concatenate").error()).isEmpty();
    assertThat(cells(admin, "show compactions other.work pool 'succeeded'", 4))
        .containsExactly("MAJOR");
  }

  @ParameterizedTest
  @ValueSource(strings = {"compact 'major'", "compact 'huge'", "concatenate"})
  void requestsNeedAlterAndNoRestriction(String change) {
    for (TestAccessControl rights :
        List.of(
            new TestAccessControl(),
            new TestAccessControl().allow("ann", SELECT, "default/whole"),
            all("default/whole").rowFilter("ann", "default.whole", "a = 1"),
            all("default/whole").mask("ann", "default.whole", "a", "0"))) {
      assertThat(ann(rights).ask("alter table whole " + change).error()).contains("ACCESS_DENIED");
    }
  }

  private static TestAccessControl all(String table) {
    return new TestAccessControl().allow("ann", SELECT, table).allow("ann", ALTER, table);
  }

  @Test
  void compactionsOfHiddenAndRestrictedTablesAreNotListed() {
    assertThat(cells(ann(all("default/parts")), "show compactions", 3))
        .containsExactly("p=y", "p=x");
    assertThat(cells(ann(all("default/whole")), "show compactions limit 1", 0))
        .containsExactly("3");
    for (TestAccessControl rights :
        List.of(
            new TestAccessControl(),
            new TestAccessControl().allow("ann", SELECT, "default/parts/a"),
            all("default/parts").rowFilter("ann", "default.parts", "p = 'x'"),
            all("default/parts").mask("ann", "default.parts", "p", "'-'"))) {
      assertThat(cells(ann(rights), "show compactions", 0)).isEmpty();
      assertThat(cells(ann(rights), "show compactions compactionid=1", 0)).isEmpty();
      assertThat(ann(rights).ask("show compactions parts partition (p='y')").error())
          .contains("ACCESS_DENIED");
    }
  }

  @Test
  void reasonsOfFailuresAreForReadersOfTheWholeTable() {
    String failed = "show compactions compactionid=3";
    assertThat(cells(ann(all("default/whole")), failed, 12))
        .containsExactly("File /secret is damaged");
    TestAccessControl oneColumn = new TestAccessControl().allow("ann", SELECT, "default/whole/a");
    assertThat(cells(ann(oneColumn), failed, 12)).containsExactly("---");
    TestAccessControl alter = new TestAccessControl().allow("ann", ALTER, "other/work");
    assertThat(
            ann(alter).ask("alter table other.work compact 'major' and wait pool 'failed'").error())
        .contains("has failed")
        .doesNotContain("secret");
  }
}
