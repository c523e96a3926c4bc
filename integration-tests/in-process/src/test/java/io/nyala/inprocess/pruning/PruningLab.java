package io.nyala.inprocess.pruning;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.inprocess.secrecy.StatementOutcome;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.server.testing.LocalMetastore;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.thrift.TException;

/** A server without a file cache, whose statements report the partitions that they have touched. */
final class PruningLab implements AutoCloseable {
  final TestAccessControl policies = new TestAccessControl();
  private final LocalServer server;
  private final LocalServer.Client admin;
  private final Map<String, LocalServer.Client> clients = new HashMap<>();

  /** The answer of a statement, and the paths that it has opened and listed. */
  record Observed(StatementOutcome outcome, Set<String> opened, Set<String> listed) {
    /** Returns the values of a partition column in the paths of a table's opened files. */
    Set<String> openedValues(String table, String column) {
      return values(opened, table, column);
    }

    Set<String> listedValues(String table, String column) {
      return values(listed, table, column);
    }

    private static Set<String> values(Set<String> paths, String table, String column) {
      Pattern pattern = Pattern.compile("/" + table + "/(?:.*/)?" + column + "=([^/]*)");
      Set<String> values = new TreeSet<>();
      paths.stream()
          .map(pattern::matcher)
          .filter(Matcher::find)
          .forEach(matcher -> values.add(matcher.group(1)));
      return values;
    }
  }

  PruningLab(Path directory) throws TException {
    server =
        LocalServer.withSettings(
            directory,
            Map.of(
                "fs.file.impl", ObservedFiles.class.getName(),
                "fs.file.impl.disable.cache", "true",
                "nyala.storage.cache.bytes", "0",
                "nyala.catalog.listing.freshness", "0"));
    admin = server.client(TestAccessControl.ADMIN, policies);
  }

  LocalMetastore metastore() {
    return server.metastore();
  }

  LocalServer.Client client(String user) {
    return clients.computeIfAbsent(user, name -> server.client(name, policies));
  }

  /** Runs statements as the administrator. They must succeed. */
  void run(String... statements) {
    for (String statement : statements) {
      assertThat(admin.ask(statement).error()).as(statement).isEmpty();
    }
  }

  Observed observe(String sql) {
    return observe(admin, sql);
  }

  Observed observe(LocalServer.Client client, String sql) {
    ObservedFiles.OPENED.clear();
    ObservedFiles.LISTED.clear();
    StatementOutcome outcome = client.ask(sql);
    return new Observed(
        outcome, Set.copyOf(ObservedFiles.OPENED), Set.copyOf(ObservedFiles.LISTED));
  }

  @Override
  public void close() {
    server.close();
  }
}
