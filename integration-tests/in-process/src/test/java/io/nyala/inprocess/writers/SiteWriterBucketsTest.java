package io.nyala.inprocess.writers;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.testing.TestCluster;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.server.query.execution.DistributedQueryRunner;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.security.UserIdentity;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A site gives each writer of a full ACID table its own bucket number, unless a table objects. */
final class SiteWriterBucketsTest {
  @TempDir private static Path directory;
  private static LocalServer server;
  private static TestCluster cluster;
  private static LocalServer.Client admin;

  @BeforeAll
  static void start() throws Exception {
    server = LocalServer.withSettings(directory, Map.of("nyala.storage.writer.buckets", "true"));
    cluster = server.newCluster(2, FaultPoints.NONE);
    admin =
        server.client(
            new UserIdentity(TestAccessControl.ADMIN, "admin@TEST", Set.of(), "127.0.0.1"),
            server.driver(
                new TestAccessControl(),
                new DistributedQueryRunner(cluster.coordinator(), cluster.members())));
    run("create table source (id int) stored as orc");
    for (int file = 0; file < 4; file++) {
      run(
          "insert into source select 4 * pos + %d from (select posexplode(split(space(4999), ' '))) t"
              .formatted(file));
    }
    run("set nyala.query.batch.size = 512");
    run("set hive.exec.reducers.bytes.per.reducer = 5000");
  }

  @AfterAll
  static void stop() {
    cluster.close();
    server.close();
  }

  @ParameterizedTest
  @CsvSource({"comment, true", "writer.buckets, false"})
  void overwritesAndDeletesFollowTheSiteUnlessTheTableObjects(String property, boolean isSpread) {
    run("drop table if exists t");
    run(
        "create transactional table t (id int) stored as orc tblproperties ('%s'='false')"
            .formatted(property));

    run("insert overwrite table t select * from source");
    run("delete from t where id >= 10000");

    assertRows("[[10000, 49995000, " + isSpread + "]]");
  }

  @ParameterizedTest
  @CsvSource({"comment, true", "writer.buckets, false"})
  void conversionFollowsTheSiteUnlessTheTableObjects(String property, boolean isSpread) {
    run("drop table if exists t");
    run("create table t (id int) clustered by (id) into 4 buckets stored as orc");
    run("insert into t select * from source where id < 10000");
    run("alter table t not clustered");

    run(
        "alter table t set tblproperties ('EXTERNAL'='FALSE', 'transactional'='true', '%s'='false')"
            .formatted(property));

    assertRows("[[10000, 49995000, " + isSpread + "]]");
  }

  private static void assertRows(String expected) {
    assertThat(
            run(
                "select count(*), sum(id), max(shiftright(row__id.bucketid, 16) & 4095) > 0 from t"))
        .isEqualTo(expected);
  }

  private static String run(String sql) {
    StatementOutcome outcome = admin.ask(sql);
    assertThat(outcome.error()).as(sql).isEmpty();
    return outcome.text();
  }
}
