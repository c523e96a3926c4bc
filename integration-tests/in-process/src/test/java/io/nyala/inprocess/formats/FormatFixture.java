package io.nyala.inprocess.formats;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.thrift.TException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A server with small splits, and an administrator's session. */
abstract class FormatFixture {
  @TempDir Path directory;
  LocalServer server;
  LocalServer.Client admin;

  Map<String, String> settings() {
    return Map.of("nyala.storage.split.target", "1024");
  }

  @BeforeEach
  void start() throws TException {
    server = LocalServer.withSettings(directory, settings());
    admin = server.client(TestAccessControl.ADMIN, new TestAccessControl());
  }

  @AfterEach
  void stop() {
    server.close();
  }

  /** Runs statements that must succeed, and returns the rows of the last one. */
  String run(String... statements) {
    String rows = "";
    for (String sql : statements) {
      StatementOutcome outcome = admin.ask(sql);
      assertThat(outcome.error()).as(sql).isEmpty();
      rows = outcome.text();
    }
    return rows;
  }

  /** Creates the table over a new directory with one file. */
  void createOver(String table, String definition, String... lines) throws IOException {
    Path files = Files.createDirectories(directory.resolve("data").resolve(table));
    Files.write(files.resolve("lines"), List.of(lines));
    run("create external table %s %s location 'file:%s'".formatted(table, definition, files));
  }

  static byte[] resource(String name) throws IOException {
    try (InputStream in = FormatFixture.class.getResourceAsStream("/formats/" + name)) {
      return requireNonNull(in).readAllBytes();
    }
  }

  static List<Path> filesIn(Path parent) throws IOException {
    try (Stream<Path> files = Files.list(parent)) {
      return files
          .filter(file -> !file.getFileName().toString().matches("[._].*"))
          .sorted()
          .toList();
    }
  }
}
