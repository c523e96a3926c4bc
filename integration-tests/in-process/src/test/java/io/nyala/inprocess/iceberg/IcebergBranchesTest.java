package io.nyala.inprocess.iceberg;

import static io.nyala.inprocess.iceberg.IcebergServer.COPY_ON_WRITE;
import static io.nyala.inprocess.iceberg.IcebergServer.allRights;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads and writes branches and tags by names such as {@code db.t.branch_b}. */
final class IcebergBranchesTest {
  @RegisterExtension static final IcebergServer SQL = new IcebergServer(LocalServer::withLocks);

  private static final String FIRST_ROWS = "[[1, 0, 0], [2, 0, 0], [3, 0, 1]]";

  private static final List<String> WRITES =
      List.of(
          "insert into @ values (9, 0, 0)",
          "insert overwrite table @ values (9, 0, 0)",
          "update @ set v = 1",
          "delete from @ where id = 1",
          "merge into @ t using (select 1 id) s on t.id = s.id when matched then delete");

  /** Creates a table whose branch b and tag g have {@link #FIRST_ROWS}. */
  private static String create(String properties) {
    String table = SQL.create("id int, v int, p int", "p", properties);
    SQL.run("insert into " + table + " values (1, 0, 0), (2, 0, 0), (3, 0, 1)");
    SQL.run("alter table " + table + " create branch b");
    SQL.run("alter table " + table + " create tag g");
    return table;
  }

  private static String branchOf(String table) {
    return "default." + table + ".branch_b";
  }

  private static String rowsOf(String table) {
    return SQL.rows("select * from " + table + " order by id");
  }

  @ParameterizedTest
  @ValueSource(strings = {"'format-version'='1'", "", "'format-version'='3'", COPY_ON_WRITE})
  @Tag("ci")
  void writesChangeOnlyTheirBranch(String properties) {
    String table = create(properties);
    String branch = branchOf(table);
    SQL.run("update " + table + " set v = 100 where id = 2");

    SQL.run("insert into " + branch + " values (4, 0, 1), (5, 0, 2), (6, 0, 3)");
    SQL.run("update " + branch + " set v = 1 where " + table + ".id = 1");
    SQL.run("delete from " + branch + " where id = 3");
    SQL.run("insert overwrite table " + branch + " values (7, 0, 2)");
    SQL.run("insert overwrite table " + branch + " partition (p = 3) values (8, 0)");
    SQL.run(
        "merge into "
            + branch
            + " t using "
            + table
            + " s on t.id = s.id"
            + " when matched then update set v = t.v + s.v when not matched then insert values (s.id, -1, 0)");

    assertThat(rowsOf(branch))
        .isEqualTo("[[1, 1, 0], [2, 100, 0], [3, -1, 0], [4, 0, 1], [7, 0, 2], [8, 0, 3]]");
    assertThat(rowsOf(table)).isEqualTo("[[1, 0, 0], [2, 100, 0], [3, 0, 1]]");
    assertThat(rowsOf("default." + table + ".tag_g")).isEqualTo(FIRST_ROWS);
  }

  @Test
  void onlyExistingBranchesCanBeWritten() {
    String table = "default." + create("");

    for (String write : WRITES) {
      assertThat(SQL.error(write.replace("@", table + ".tag_g"))).contains("writing to a tag");
      assertThat(SQL.error(write.replace("@", table + ".files"))).contains("or metadata table");
      assertThat(SQL.error(write.replace("@", table + ".branch_g")))
          .contains("Cannot write to a tag of");
      assertThat(SQL.error(write.replace("@", table + ".branch_B")))
          .contains("no branch or tag 'B'");
    }
    SQL.run("create table plain (id int, v int, p int)");
    assertThat(SQL.error("insert into default.plain.branch_b values (1, 1, 1)"))
        .contains("Only Iceberg and Delta Lake tables");
    assertThat(SQL.error("truncate table " + table + ".branch_b")).contains("three parts");
    assertThat(SQL.error("drop table " + table + ".branch_b")).contains("three parts");
    assertThat(rowsOf(table)).isEqualTo(FIRST_ROWS);
  }

  @Test
  void branchesOfAnEmptyTableCanBeWrittenAndPublished() {
    String table = SQL.create("id int", "", COPY_ON_WRITE);
    SQL.run("alter table " + table + " create branch `Audit-1`");

    SQL.run("insert into default." + table + ".`branch_Audit-1` values (1), (2)");
    SQL.run("delete from default." + table + ".`BRANCH_Audit-1` where id = 1");

    assertThat(rowsOf("default." + table + ".branch_main")).isEqualTo("[]");
    SQL.run("alter table " + table + " execute fast-forward 'Audit-1'");
    assertThat(rowsOf(table)).isEqualTo("[[2]]");
  }

  @Test
  void aViewKeepsItsBranch() {
    String table = create("");
    SQL.run("create view of_branch as select " + table + ".id from " + branchOf(table));
    SQL.run("delete from " + branchOf(table) + " where id > 1");

    assertThat(rowsOf("of_branch")).isEqualTo("[[1]]");
  }

  @Test
  void oneQueryPrunesTwoVersionsSeparately() {
    String table = create("");
    SQL.run("update " + branchOf(table) + " set p = 1 where id = 1");

    assertThat(
            SQL.rows(
                "select 'branch', id from "
                    + branchOf(table)
                    + " where p = 1 union all select 'main', id from "
                    + table
                    + " where p = 1 order by 1, 2"))
        .isEqualTo("[[branch, 1], [branch, 3], [main, 3]]");
  }

  @Test
  void concurrentChangesOfABranchAreNotLost() {
    String table = create("");
    String branch = branchOf(table);
    LocalServer.Client other = SQL.newAdmin();

    for (String meanwhile : List.of(branch, table)) {
      StatementOutcome update =
          SQL.admin()
              .askDuring(
                  "update " + branch + " set v = v + 1 where id = 1",
                  () ->
                      assertThat(other.ask("update " + meanwhile + " set v = v + 10").error())
                          .isEmpty());
      assertThat(update.error()).isEmpty();
    }

    assertThat(rowsOf(branch)).isEqualTo("[[1, 12, 0], [2, 10, 0], [3, 10, 1]]");
  }

  @Test
  void aWriteDoesNotCreateADroppedBranchAgain() {
    String table = create("");

    StatementOutcome insert =
        SQL.admin()
            .askDuring(
                "insert into " + branchOf(table) + " select * from " + table,
                () ->
                    assertThat(
                            SQL.newAdmin().ask("alter table " + table + " drop branch b").error())
                        .isEmpty());

    assertThat(insert.error()).contains("no branch or tag 'b'");
  }

  @Test
  void policiesOfTheTableHoldForItsBranchesAndTags() {
    String table = create("");
    List<TestAccessControl> denied = new ArrayList<>(IcebergServer.filteredOrMasked(table, "v"));
    denied.add(new TestAccessControl());
    denied.add(new TestAccessControl().allow("ann", "default/" + table));

    for (TestAccessControl policies : denied) {
      for (String write : WRITES) {
        assertThat(SQL.askAsAnn(policies, write.replace("@", branchOf(table))).error())
            .as(write)
            .startsWith("ACCESS_DENIED");
      }
    }
    String name = "default." + table;
    for (String suffix : List.of(".branch_b", ".tag_g")) {
      String query = "select id, v from " + name + suffix;
      assertThat(
              SQL.askAsAnn(
                      allRights(table).rowFilter("ann", name, "id = 2").mask("ann", name, "v", "7"),
                      query)
                  .text())
          .isEqualTo("[[2, 7]]");
      assertThat(
              SQL.askAsAnn(allRights(table).denyColumn("ann", "default/" + table + "/v"), query)
                  .error())
          .startsWith("ACCESS_DENIED");
      assertThat(SQL.askAsAnn(new TestAccessControl(), query).error()).startsWith("ACCESS_DENIED");
    }
    assertThat(rowsOf(branchOf(table))).isEqualTo(FIRST_ROWS);
    assertThat(SQL.askAsAnn(allRights(table), "delete from " + branchOf(table)).written())
        .isEqualTo(3);
  }
}
