package io.nyala.inprocess.delta;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.semantics.cast.NestedValueFormatter;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.vector.VectorView;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ResultSchema;
import io.nyala.spi.session.CancellationToken;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** A server with the tables that Spark has written; see {@code integration-tests/peers/delta}. */
final class DeltaLab implements AutoCloseable {
  final LocalServer server;
  final LocalServer.Client admin;
  private final Path lake;

  DeltaLab(Path directory, LocalServer server) {
    this.server = server;
    this.admin = server.client(TestAccessControl.ADMIN, new TestAccessControl());
    this.lake = directory.resolve("lake");
  }

  /** Unpacks one of Spark's tables under a name, and returns its directory. */
  Path copy(String source, String name) throws IOException {
    try (ZipInputStream in =
        new ZipInputStream(DeltaLab.class.getResourceAsStream("/delta/tables.zip"))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        if (entry.getName().startsWith(source + "/")) {
          Path file = lake.resolve(name + entry.getName().substring(source.length()));
          Files.createDirectories(file.getParent());
          Files.copy(in, file);
        }
      }
    }
    return lake.resolve(name);
  }

  /** Like {@link #copy}, and registers the table. */
  Path register(String source, String name) throws IOException {
    Path location = copy(source, name);
    run("create external table `" + name + "` stored by delta location '" + location + "'");
    return location;
  }

  static Path commit(Path table, int version) {
    return table.resolve(String.format(Locale.ROOT, "_delta_log/%020d.json", version));
  }

  /**
   * Replaces a pattern in a commit, and deletes the commit's checksum, which repeats its metadata.
   */
  static void edit(Path table, int version, String pattern, String replacement) throws IOException {
    Path commit = commit(table, version);
    String text = Files.readString(commit);
    assertThat(text).containsPattern(pattern);
    Files.writeString(commit, text.replaceAll(pattern, replacement));
    deleteChecksums(table);
  }

  private static void deleteChecksums(Path table) throws IOException {
    for (Path file : filesBelow(table)) {
      if (file.toString().endsWith(".crc")) {
        Files.delete(file);
      }
    }
  }

  static List<Path> filesBelow(Path directory) throws IOException {
    try (Stream<Path> paths = Files.walk(directory)) {
      return paths.filter(Files::isRegularFile).sorted().toList();
    }
  }

  void run(String... statements) {
    for (String statement : statements) {
      assertThat(error(statement)).as(statement).isEmpty();
    }
  }

  String error(String statement) {
    return admin.ask(statement).error();
  }

  String rows(String query) {
    StatementOutcome outcome = admin.ask(query);
    assertThat(outcome.error()).as(query).isEmpty();
    return outcome.text();
  }

  /**
   * Returns the rows with tabs between the values, which look as they do inside of a nested value.
   */
  List<String> lines(String query) {
    CompiledStatement statement = admin.compile(query);
    List<ResultSchema.ResultColumn> columns = statement.schema().orElseThrow().columns();
    NestedValueFormatter formatter = new NestedValueFormatter(ZoneOffset.UTC, false);
    List<String> lines = new ArrayList<>();
    statement.run(
        batch -> {
          for (int row = 0; row < batch.size(); row++) {
            BytesBuilder line = new BytesBuilder();
            for (int i = 0; i < columns.size(); i++) {
              line.append(i == 0 ? "" : "\t");
              formatter.append(columns.get(i).type(), VectorView.of(batch.column(i)), row, line);
            }
            lines.add(new String(line.array(), 0, line.size(), StandardCharsets.UTF_8));
          }
        },
        new CancellationToken());
    return lines;
  }

  @Override
  public void close() {
    server.close();
  }
}
