package io.nyala.inprocess.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.pipeline.Driver;
import io.nyala.engine.pipeline.LocalExchangeSink;
import io.nyala.engine.testing.FailureInjector;
import io.nyala.engine.testing.FailureInjector.Failure;
import io.nyala.inprocess.iceberg.IcebergServer;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A write commits nothing if one of its operators, sources, sinks or exchanges fails. */
final class FailedWritesTest {
  private static final String QUERY =
      "select a.id, count(*) from source a left join source b on a.id = b.id + 1 group by a.id";
  private static final int ROWS = 400;

  @RegisterExtension static final IcebergServer SERVER = new IcebergServer(LocalServer::withLocks);

  @BeforeAll
  static void createSource() {
    run("create table source (id int) stored as orc");
    for (int first = 0; first < ROWS; first += 100) {
      run(
          "insert into source select "
              + first
              + " + pos from (select posexplode(split(space(99), ' ')) as (pos, x)) p");
    }
  }

  private static String run(String sql) {
    StatementOutcome outcome = SERVER.admin().ask(sql);
    assertThat(outcome.error()).as(sql).isEmpty();
    return outcome.text();
  }

  /** The three tables take turns with the three kinds of failure at each point. */
  @ParameterizedTest
  @CsvSource({
    "0, create table t0 (id int; n bigint) stored as orc",
    "1, create transactional table t1 (id int; n bigint) stored as orc",
    "2, create table t2 (id int; n bigint) stored by iceberg"
  })
  @Tag("ci")
  void failedInsertCommitsNothing(int number, String create) {
    run(create.replace(';', ','));
    String insert = "insert into t" + number + " " + QUERY;
    FailureInjector injector = new FailureInjector();
    SERVER.server().injectIntoExecutor(injector);
    run(insert);
    Map<String, List<Failure>> failures = injector.failuresByPoint();
    assertThat(failures)
        .containsKeys(
            "storage.source.open",
            "storage.source.read",
            "storage.sink.open",
            "storage.sink.append",
            "storage.sink.finish",
            Driver.faultPoint(LocalExchangeSink.class, "input"));
    int commits = 1;
    int turn = number;
    List<String> problems = new ArrayList<>();
    for (List<Failure> atPoint : failures.values()) {
      Failure failure = atPoint.get(turn++ % atPoint.size());
      injector.arm(failure);
      String error = SERVER.admin().ask(insert).error();
      if (injector.hasFired() == error.isEmpty()) {
        problems.add(failure + ": " + (error.isEmpty() ? "the statement succeeded" : error));
      }
      commits += injector.hasFired() ? 0 : 1;
    }
    injector.arm(null);
    assertThat(problems).isEmpty();
    SERVER.server().recover();
    run("refresh t" + number);
    assertThat(run("select count(*), sum(n) from t" + number))
        .isEqualTo("[[%d, %d]]".formatted(commits * ROWS, commits * ROWS));
  }

  @Test
  void failedIcebergCreationRemovesTheFilesOfUnreportedWriters() {
    Path partition = SERVER.server().location("source").resolveSibling("created/data/p=x");
    Path foreign = partition.resolve("foreign");
    AtomicReference<Path> unreported = new AtomicReference<>();
    SERVER
        .server()
        .injectIntoExecutor(
            point -> {
              String[] names = partition.toFile().list((parent, name) -> !name.endsWith(".crc"));
              if (point.equals("storage.sink.finish")
                  && names != null
                  && names.length > 0
                  && unreported.compareAndSet(null, partition.resolve(names[0] + "-sibling"))) {
                try {
                  Files.createFile(unreported.get());
                  Files.createFile(foreign);
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
                throw new NyalaException(ErrorCode.FILE_SYSTEM_QUOTA, "injected");
              }
            });

    String error =
        SERVER
            .admin()
            .ask(
                "create table created partitioned by (p) stored by iceberg stored as orc as select id, 'x' p from source")
            .error();
    SERVER.server().injectIntoExecutor(point -> {});

    assertThat(error).contains("injected");
    assertThat(unreported.get()).doesNotExist();
    assertThat(foreign).exists();
  }

  @ParameterizedTest
  @CsvSource({
    "r0, create table r0 (id int) stored as orc",
    "r1, create transactional table r1 (id int) stored as orc",
    "r2, create table r2 (id int) stored by iceberg stored as orc"
  })
  void privilegeRevokedDuringTheQueryLeavesNoRowsAndNoFiles(String table, String create)
      throws IOException {
    run(create);
    TestAccessControl policies =
        new TestAccessControl()
            .allow("ann", "default/source")
            .allow("ann", AccessAction.UPDATE, "default/" + table);
    StatementOutcome outcome =
        SERVER
            .server()
            .client("ann", policies)
            .askDuring(
                "insert into " + table + " select id from source",
                () -> policies.revoke("ann", "default/source"));
    assertThat(outcome.error()).startsWith("ACCESS_DENIED");
    assertThat(outcome.log()).anyMatch(line -> line.contains("Scan of default.source"));
    assertThat(run("select count(*) from " + table)).isEqualTo("[[0]]");
    try (Stream<Path> files = Files.walk(SERVER.server().location(table))) {
      assertThat(files.filter(Files::isRegularFile))
          .allMatch(file -> file.getParent().endsWith("metadata"));
    }
  }
}
