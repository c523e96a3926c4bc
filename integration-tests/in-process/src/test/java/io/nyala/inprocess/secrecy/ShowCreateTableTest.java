package io.nyala.inprocess.secrecy;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.planner.testing.TestAccessControl;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.thrift.TException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The statements of SHOW CREATE TABLE create the same table again. */
final class ShowCreateTableTest {
  @TempDir private static Path directory;
  private static LocalServer server;
  private static LocalServer.Client admin;

  @BeforeAll
  static void start() throws TException {
    server = new LocalServer(directory, List.of("default"));
    admin = server.client(TestAccessControl.ADMIN, new TestAccessControl());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static void run(String statement) {
    assertThat(admin.ask(statement).error()).as(statement).isEmpty();
  }

  /** Returns the statements without the location and the record of the last change. */
  private static String definition(LocalServer.Client client, String table) {
    return client.ask("show create table " + table).rows().stream()
        .map(row -> String.valueOf(row.get(0)))
        .collect(Collectors.joining("\n"))
        .replaceAll("LOCATION\n.*\n|, \n *'(transient_lastDdlTime|last_modified_\\w+)'='\\w+'", "");
  }

  private static String replay(String table) {
    String before = definition(admin, table);
    run("drop table " + table);
    for (String statement : before.split(";(\n|$)")) {
      run(statement);
    }
    assertThat(definition(admin, table)).isEqualTo(before);
    return before;
  }

  @Test
  void skewedValuesAreStated() {
    run("create table pairs (a int, b string) skewed by (a, b) on ((1, 'x'), (2, 'it\\'s'))");
    assertThat(replay("pairs"))
        .contains("\nSKEWED BY (`a`,`b`)\n  ON (('1','x'),('2','it\\'s'))\n");
    run("create table single (a int) clustered by (a) into 2 buckets skewed by (a) on (1, 2)");
    assertThat(replay("single")).contains("BUCKETS\nSKEWED BY (`a`)\n  ON (('1'),('2'))\n");
  }

  @Test
  void skewedValuesAreKeptFromUsersWithAFilterOrAMask() {
    run("create table pay (a string) skewed by (a) on ('frequent')");
    for (TestAccessControl policy :
        List.of(
            new TestAccessControl().rowFilter("ann", "default.pay", "a = 'x'"),
            new TestAccessControl().mask("ann", "default.pay", "a", "'x'"))) {
      assertThat(definition(server.client("ann", policy.allow("ann", "default/pay")), "pay"))
          .contains("TABLE `pay`(")
          .doesNotContain("SKEWED", "frequent");
    }
  }

  @Test
  void constraintsOfATemporaryTableNameItAsTheUserDoes() {
    run(
        "create temporary table brief (a int constraint n not null enable norely,"
            + " b int constraint d default 5)");
    assertThat(replay("brief"))
        .contains("ALTER TABLE `brief` CHANGE COLUMN `a` `a` int CONSTRAINT `n` NOT NULL ENABLE");
    run("insert into brief (a) values (1)");
    assertThat(admin.ask("select b from brief").text()).isEqualTo("[[5]]");
    assertThat(admin.ask("insert into brief (b) values (1)").error()).contains("NOT NULL");
  }
}
