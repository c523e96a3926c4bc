package io.nyala.inprocess.engines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.type.DataType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.thrift.TException;

/** A server whose metastore also gets the entries that other engines write. */
final class SharedMetastoreLab implements AutoCloseable {
  final LocalServer server;
  final LocalServer.Client admin;

  SharedMetastoreLab(Path directory) throws TException {
    server = LocalServer.withSettings(directory, List.of("default", "other"), Map.of());
    admin = server.client(TestAccessControl.ADMIN, new TestAccessControl());
  }

  void run(String... statements) {
    for (String statement : statements) {
      assertThat(admin.ask(statement).error()).as(statement).isEmpty();
    }
  }

  String rows(String query) {
    StatementOutcome outcome = admin.ask(query);
    assertThat(outcome.error()).as(query).isEmpty();
    return outcome.text();
  }

  /** Checks that each statement is refused for the reason. A dollar sign stands for the name. */
  void assertRefused(String name, String reason, String... statements) {
    assertSoftly(
        softly -> {
          for (String statement : statements) {
            softly
                .assertThat(admin.ask(statement.replace("$", name)).error())
                .as(statement)
                .startsWith("NOT_SUPPORTED")
                .contains(reason);
          }
        });
  }

  TableSnapshot table(String name) {
    return server
        .storage()
        .catalog()
        .metastore()
        .table(new TableName("default", name))
        .orElseThrow();
  }

  /** Stores a view with columns of type INT. */
  void addView(String name, String text, List<String> columns, Map<String, String> parameters) {
    server
        .storage()
        .editors()
        .catalogEditor()
        .createView(
            new TableName("default", name),
            "somebody",
            columns.stream().map(column -> new Column(column, DataType.INT, "")).toList(),
            0,
            text,
            text,
            parameters,
            Optional.empty());
  }

  static List<Path> filesBelow(Path directory) throws IOException {
    try (Stream<Path> paths = Files.walk(directory)) {
      return paths.filter(Files::isRegularFile).sorted().toList();
    }
  }

  @Override
  public void close() {
    server.close();
  }
}
