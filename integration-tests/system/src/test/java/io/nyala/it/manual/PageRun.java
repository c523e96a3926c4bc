package io.nyala.it.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.it.Superuser;
import io.nyala.it.TestClient;
import io.nyala.it.TestSandbox;
import io.nyala.jdbc.LocalLoad;
import io.nyala.sandbox.control.SandboxOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.function.Executable;

/**
 * Runs the statements and commands of one page, with a database and a local directory of its own.
 * Closing removes everything that they have created.
 */
final class PageRun implements AutoCloseable {
  private static final long LIMIT_SECONDS = 300;

  /** The content of each file that LOAD DATA LOCAL names. */
  private static final String LOCAL_FILE = "day,amount\n2026-03-01,9.50\n";

  /** Statements whose effects outlive the page's database, and the statements that undo them. */
  private static final Map<String, String> UNDO_BY_PATTERN =
      Map.of(
          "CREATE (ROLE|SCHEDULED QUERY|CONNECTOR) (\\w+).*", "DROP $1 $2",
          "CREATE (?:REMOTE )?DATABASE (\\w+).*", "DROP DATABASE $1 CASCADE",
          "CREATE ((?:MASK|ROW FILTER) ON .*?) TO .*", "DROP $1",
          "GRANT (.*) TO (.*)", "REVOKE $1 FROM $2");

  private static final Pattern TEMPORARY_PATH = Pattern.compile("'(/tmp/[^']+)'");
  private static final Pattern BEELINE = Pattern.compile("bin/nyala beeline --principal (\\w+)");
  private static final Pattern VARIABLE = Pattern.compile("--hivevar (\\w+)=(\\S+)");
  private static final Pattern TENANT = Pattern.compile("bin/nyala tenant apply (\\w+)\\.json");

  private final String database;
  private final Path directory;
  private final TestClient admin = TestClient.of("admin");
  private final Deque<Executable> cleanUp = new ArrayDeque<>();
  private final Deque<String> undoStatements = new ArrayDeque<>();
  private TestClient session;

  PageRun(String database, Path directory) throws SQLException {
    this.database = database;
    this.directory = directory;
    admin.execute("CREATE DATABASE " + database);
    cleanUp.push(() -> admin.execute("DROP DATABASE " + database + " CASCADE"));
    admin.execute("USE " + database);
    session = connect("admin");
  }

  /** Opens a session that {@link #close} ends. Tenants' users have no right to the database. */
  TestClient connect(String user) throws SQLException {
    TestClient client = TestClient.of(user);
    cleanUp.push(client::close);
    client.execute("SET hive.query.timeout.seconds=" + LIMIT_SECONDS);
    if (List.of("admin", "etl").contains(user)) {
      client.execute("USE " + database);
    }
    return client;
  }

  /**
   * Runs a statement in the current session, and returns its rows. The page's database stands in
   * for the qualifier {@code default}.
   */
  List<String> execute(String sql) throws SQLException {
    if (sql.startsWith("LOAD DATA LOCAL")) {
      try (Statement statement = session.connection().createStatement()) {
        statement
            .unwrap(LocalLoad.class)
            .setContent(new ByteArrayInputStream(LOCAL_FILE.getBytes(UTF_8)));
        statement.execute(sql);
        return List.of();
      }
    }
    Matcher path = TEMPORARY_PATH.matcher(sql);
    if (path.find()) {
      org.apache.hadoop.fs.Path created = new org.apache.hadoop.fs.Path(path.group(1));
      cleanUp.push(() -> new Superuser().does(files -> files.delete(created, true)));
    }
    List<String> rows = session.rows(sql.replaceAll("\\bdefault\\.", database + "."));
    String line = sql.replaceAll("\\s+", " ");
    undoStatements.remove(line);
    UNDO_BY_PATTERN.forEach(
        (pattern, undo) -> {
          if (line.matches(pattern)) {
            undoStatements.push(line.replaceFirst(pattern, undo));
          }
        });
    return rows;
  }

  /** Opens a new current session, if the text has a command that starts Beeline. */
  boolean followBeeline(String text) throws IOException, SQLException {
    Matcher beeline = BEELINE.matcher(text);
    if (!beeline.find()) {
      return false;
    }
    session = connect(beeline.group(1));
    Matcher variables = VARIABLE.matcher(text);
    while (variables.find()) {
      String form = Pattern.quote(variables.group(2)).replace("<port>", "\\E\\d+\\Q");
      List<String> values =
          SandboxOptions.OPTIONAL_SERVICES.stream()
              .map(TestSandbox.get().endpoints()::get)
              .filter(endpoint -> endpoint.matches(form))
              .toList();
      assertThat(values).as("endpoints of the form %s", variables.group(2)).hasSize(1);
      session.execute("SET hivevar:" + variables.group(1) + "=" + values.get(0));
    }
    return true;
  }

  void saveFile(String name, String content) throws IOException {
    Files.writeString(directory.resolve(name), content + "\n");
  }

  /** Runs a shell command, which must succeed. */
  void runCommand(String command) throws IOException, InterruptedException {
    Path output = directory.resolve("command.out");
    ProcessBuilder builder =
        new ProcessBuilder(
            "sh",
            "-c",
            command
                .replace("bin/nyala", "\"$LAUNCHER\"")
                .replace("--table ", "--table " + database + "."));
    builder.environment().put("LAUNCHER", TestSandbox.launcher().toAbsolutePath().toString());
    builder.environment().put("NYALA_DATA_DIR", TestSandbox.get().layout().root().toString());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.directory(directory.toFile()).redirectErrorStream(true).redirectOutput(output.toFile());
    Process process = builder.start();
    try {
      process.getOutputStream().close();
      boolean hasSucceeded =
          process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS) && process.exitValue() == 0;
      assertThat(hasSucceeded).withFailMessage("%s", Files.readString(output)).isTrue();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
    Matcher tenant = TENANT.matcher(command);
    if (tenant.find()) {
      String removal = "bin/nyala tenant remove %s --drop-data --principal admin";
      cleanUp.push(() -> runCommand(removal.formatted(tenant.group(1))));
    }
  }

  /** Tries every step, also after one has failed. */
  @Override
  public void close() {
    List<Executable> steps = new ArrayList<>();
    undoStatements.forEach(sql -> steps.add(() -> admin.execute(sql)));
    steps.addAll(cleanUp);
    steps.add(admin::close);
    Assertions.assertAll("removal of what the page has created", steps);
  }
}
