package io.nyala.inprocess.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nyala.inprocess.database.PushDownComparison.TestColumn;
import java.nio.file.Path;
import java.util.List;
import org.h2.tools.Server;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pushing a query down to a database must never change its answer. */
@Tag("slow")
class DatabasePushDownTest {
  static final long SEED = Long.getLong("nyala.test.database.seed", 1);
  static final int QUERIES = Integer.getInteger("nyala.test.database.queries", 40);
  private static final List<String> FLOATS =
      List.of("'0'", "'1'", "'0.1'", "'-1.5'", "'NaN'", "'Infinity'", "'-Infinity'", "'16777217'");

  @TempDir Path directory;

  @Test
  void postgresGivesTheAnswersOfFiles() throws Exception {
    assumeTrue(ScratchPostgres.isInstalled());
    try (ScratchPostgres postgres = new ScratchPostgres();
        DatabaseLab lab = new DatabaseLab(directory, postgres.url())) {
      // With an even seed, all collations are deterministic, and equality is sent in another form.
      lab.execute(
          "CREATE COLLATION loose (provider = icu, locale = 'und-u-ks-level1', deterministic = "
              + (SEED % 2 == 0)
              + ")");
      List<TestColumn> columns =
          List.of(
              new TestColumn(
                  "s", "text COLLATE \"en-x-icu\"", "string", "text", PushDownComparison.TEXTS),
              new TestColumn(
                  "loose", "text COLLATE loose", "string", "text", PushDownComparison.TEXTS),
              new TestColumn("b", "boolean", "boolean", "boolean", List.of("true", "false")),
              new TestColumn("f", "real", "float", "floating", FLOATS),
              new TestColumn("x", "float8", "double", "floating", FLOATS),
              new TestColumn("narrowed", "float8", "float", "floating", FLOATS),
              new TestColumn(
                  "unlimited", "numeric", "decimal(5,1)", "number", List.of("1", "1.04", "7")),
              new TestColumn("t", "timestamp", "timestamp", "time", PushDownComparison.TIMES),
              new TestColumn("whole", "numeric", "bigint", "number", List.of("1", "7.00", "-2")),
              new TestColumn("truncated", "timestamp", "date", "time", PushDownComparison.DATES));
      assertThat(new PushDownComparison(lab, columns, SEED).compare(QUERIES))
          .contains(" WHERE ", " GROUP BY ", " JOIN ", " LIMIT ");
    }
  }

  @Test
  void h2GivesTheAnswersOfFiles() throws Exception {
    System.setProperty("h2.bindAddress", "127.0.0.1");
    Server h2 = Server.createTcpServer("-tcpPort", "0", "-ifNotExists").start();
    try (DatabaseLab lab =
        new DatabaseLab(directory, "jdbc:h2:tcp://127.0.0.1:" + h2.getPort() + "/mem:compared")) {
      List<TestColumn> columns =
          List.of(
              new TestColumn(
                  "loose", "varchar_ignorecase", "string", "text", PushDownComparison.TEXTS),
              new TestColumn("t", "timestamp", "timestamp", "time", PushDownComparison.TIMES));
      assertThat(new PushDownComparison(lab, columns, SEED).compare(QUERIES / 2))
          .contains(" WHERE ");
      lab.run("INSERT INTO one SELECT * FROM copy_two");
      assertThat(lab.run("SELECT * FROM copy_two EXCEPT SELECT * FROM one")).isEqualTo("[]");
      lab.assertOnlyFixedColumnsDivideReads();
    } finally {
      h2.stop();
    }
  }

  /** The view returns other rows in each read, as a table does while it is written. */
  @Test
  void aCorrelatedSubqueryReadsTheOuterRowsOnce() throws Exception {
    System.setProperty("h2.bindAddress", "127.0.0.1");
    Server h2 = Server.createTcpServer("-tcpPort", "0", "-ifNotExists").start();
    try (DatabaseLab lab =
        new DatabaseLab(directory, "jdbc:h2:tcp://127.0.0.1:" + h2.getPort() + "/mem:changing")) {
      lab.execute(
          "CREATE VIEW changing AS SELECT CAST(X AS int) id, CAST(RAND() * 1e9 AS int) + 1 v FROM SYSTEM_RANGE(1, 20)");
      lab.define("changing", "(id int, v int)");
      lab.run("CREATE TABLE zero AS SELECT 0 n");
      String query =
          "SELECT sum((SELECT count(*) FROM zero WHERE n < c.v)) FROM changing c WHERE id > 15";
      assertThat(lab.run(query)).isEqualTo("[[5]]");
      assertThat(lab.run("EXPLAIN " + query)).containsPattern("WHERE [^\\]]*> ");
      lab.execute(
          "CREATE TABLE facts AS SELECT CAST(X AS int) k, CAST(X AS int) v FROM SYSTEM_RANGE(1, 20)");
      lab.define("facts", "(k int, v int)");
      String outer = "SELECT sum((SELECT count(*) FROM zero WHERE n < o.s)) FROM (%s) o";
      String grouped = outer.formatted("SELECT k, sum(v) s FROM facts GROUP BY k");
      String joined = outer.formatted("SELECT a.v + b.v s FROM facts a JOIN facts b ON a.k = b.v");
      assertThat(lab.run(grouped)).isEqualTo("[[20]]");
      assertThat(lab.run(joined)).isEqualTo("[[20]]");
      assertThat(lab.run("EXPLAIN " + grouped)).contains(" GROUP BY ");
      assertThat(lab.run("EXPLAIN " + joined)).contains(" JOIN ");
    } finally {
      h2.stop();
    }
  }
}
