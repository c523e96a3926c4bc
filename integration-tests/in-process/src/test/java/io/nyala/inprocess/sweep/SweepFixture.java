package io.nyala.inprocess.sweep;

import io.nyala.inprocess.kinds.StatementCase;
import io.nyala.inprocess.kinds.TestedKind;
import io.nyala.inprocess.sweep.SweepSite.Told;
import io.nyala.spi.catalog.TableName;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.hive.metastore.api.AbortTxnRequest;
import org.apache.hadoop.hive.metastore.api.EnvironmentContext;
import org.apache.hadoop.hive.metastore.api.ShowLocksResponseElement;
import org.apache.hadoop.hive.metastore.api.UnlockRequest;
import org.apache.thrift.TException;
import org.jspecify.annotations.Nullable;

/** The tables and files for one run of a statement. Closing removes them. */
final class SweepFixture implements AutoCloseable {
  static final String NYALA = "Nyala: ";
  static final String NOT_FOUND = "TABLE_NOT_FOUND";

  private static final String COLUMNS = "(a string, b string, p string)";
  private static final String PARTITIONED = "(a string, b string) partitioned by (p string)";
  private static final String ROWS = " values ('1', 'one', 'x'), ('2', 'two', 'y')";
  private static final Set<String> BYSTANDERS = Set.of("source", "base");
  private static final Pattern CREATE = Pattern.compile("\\{create (\\S+) (.*)}");

  private final SweepSite site;
  private final StatementCase statement;
  private final TestedKind kind;
  private final String name = SweepSite.unusedName("t");
  private final String newName = SweepSite.unusedName("new");
  private final String other = SweepSite.unusedName("other");
  private final Path scratch;

  SweepFixture(SweepSite site, StatementCase statement, TestedKind kind) {
    this.site = site;
    this.statement = statement;
    this.kind = kind;
    scratch = site.directory.resolve("scratch").resolve(name);
  }

  /** Creates the tables and files that all cases of a site read, and that none may change. */
  static void createBystanders(SweepSite site) throws Exception {
    site.run("create table source " + COLUMNS + " stored as orc");
    site.run("insert into source values ('2', 'deux', 'y'), ('3', 'three', 'x')");
    site.run("create transactional table base " + COLUMNS + " stored as orc");
    site.run("insert into base" + ROWS);
    site.run(
        "create external table loaded stored as orc location '"
            + site.directory.resolve("loaded")
            + "' as select * from source where a = '3'");
    site.run("create table exported " + PARTITIONED + " stored as orc");
    site.run("insert into exported values ('3', 'three', 'z')");
    site.run("export table exported to '" + site.directory.resolve("export") + "'");
    site.metastore.drop_table_with_environment_context(
        site.database, "loaded", false, new EnvironmentContext(Map.of()));
    site.run("drop table exported");
  }

  /** Creates the table, and returns the text of the statement. */
  String prepare() throws Exception {
    String remote = "create external table " + name + " " + COLUMNS;
    switch (kind) {
      case VIEW -> site.run("create view " + name + " as select * from base");
      case MATERIALIZED_VIEW ->
          site.run("create materialized view " + name + " disable rewrite as select * from base");
      case KAFKA ->
          site.run(
              remote
                  + site.services
                      .topics
                      .orElseThrow()
                      .fillTopic(site.database, "1,one,x", "2,two,y"));
      default -> {
        site.run(
            kind == TestedKind.JDBC
                ? remote + site.services.emptyDatabaseTable(site.database)
                : kind.definition.formatted(
                    name, statement.isPartitioned() ? PARTITIONED : COLUMNS, statement.format()));
        site.run("insert into " + name + ROWS);
      }
    }
    if (mentions("from topic")) {
      site.run(
          "create external table topic "
              + COLUMNS
              + site.services
                  .topics
                  .orElseThrow()
                  .fillTopic(site.database + "-source", "3,three,x"));
    }
    for (String sql : statement.all("before")) {
      Told told = site.ask(expand(sql));
      if (!told.isSuccess() && !statement.all("kinds").isEmpty()) {
        throw new IllegalStateException(told.error());
      }
    }
    String sql = statement.statement();
    for (int i = sql.contains("{files}") ? 2 : sql.contains("{file}") ? 1 : 0; i > 0; i--) {
      Path rows =
          site.directory.resolve(
              statement.isPartitioned() && kind != TestedKind.ICEBERG ? "export" : "loaded");
      Files.copy(
          OutsideFiles.visibleFiles(rows).get(0),
          Files.createDirectories(scratch.resolve("load")).resolve("00000" + (i - 1) + "_0"));
    }
    return expand(sql);
  }

  /** Replaces the placeholders of {@code cases.txt}. */
  String expand(String sql) throws TException {
    if (sql.contains("{oldest}") || sql.contains("{newest}")) {
      var ids =
          site.ask(
                  expand(
                      "select cast(snapshot_id as string) from {t}.snapshots order by committed_at"))
              .rows();
      sql =
          sql.replace("{oldest}", ids.isEmpty() ? "1" : ids.get(0).get(0))
              .replace("{newest}", ids.isEmpty() ? "1" : ids.get(ids.size() - 1).get(0));
    }
    String text =
        sql.replace("{t}", site.database + "." + name)
            .replace("{database}", site.database)
            .replace("{name}", name)
            .replace("{new}", newName)
            .replace("{other}", other)
            .replace("{tables}", "file:" + site.directory.resolve("tables"))
            .replace("{login}", site.services.login())
            .replace("{url}", site.services.databaseUrl())
            .replace("{export}", site.directory.resolve("export").toString())
            .replace("{file}", scratch.resolve("load/000000_0").toString())
            .replace("{files}", scratch.resolve("load").toString())
            .replace("{dir}", "file:" + scratch.resolve("dir"));
    return CREATE
        .matcher(text)
        .replaceAll(create -> kind.definition.formatted(create.group(1), create.group(2), "orc"));
  }

  /**
   * Returns all facts by name, first those of another engine, then those of Nyala. Nyala's answer
   * is null if a lasting refusal has made the query fail.
   */
  Map<String, @Nullable String> observe() throws Exception {
    Map<String, String> outside = new TreeMap<>();
    OutsideReader reader = new OutsideReader(site.metastore, site.services, site.files, outside);
    reader.readDatabase(site.database);
    if (mentions("{other}")) {
      reader.readDatabase(other);
      reader.readConnector(other);
    } else {
      reader.readDirectory("directory", scratch.resolve("dir"));
    }
    for (String directory : tableDirectories()) {
      reader.readLeftovers(directory, site.directory.resolve(directory));
    }
    reader.readDirectory("export", site.directory.resolve("export"));
    for (Path source : OutsideFiles.visibleFiles(scratch.resolve("load"))) {
      reader.readDirectory(
          OutsideReader.LEFTOVER + "source " + source.getFileName().toString().replace("0000", ""),
          source);
    }
    Map<String, @Nullable String> facts = new TreeMap<>();
    outside.forEach((key, value) -> facts.put(site.neutral(key), site.neutral(value)));
    for (String query : queries()) {
      int failures = site.faults.failures();
      Told told = site.ask(expand(query));
      String answer =
          told.isSuccess()
              ? site.neutral(
                  OutsideReader.sorted(
                      told.rows().stream()
                          .filter(row -> !OutsideReader.isBookkeeping(row.get(0)))
                          .toList()))
              : told.sqlState().equals("42S02") ? NOT_FOUND : "error " + told.error();
      facts.put(
          NYALA + query,
          answer.startsWith("error") && site.faults.failures() > failures ? null : answer);
    }
    return facts;
  }

  private List<String> tableDirectories() {
    String managed = "warehouse/" + site.database + ".db/";
    return List.of(
        "tables/" + name,
        "tables/" + newName,
        managed + name,
        managed + newName,
        "warehouse/" + other + ".db");
  }

  private boolean mentions(String text) {
    return statement.statement().contains(text);
  }

  /** The cases of a site share a topic, so its offsets differ between their runs. */
  static String rowsQuery(TestedKind kind) {
    return kind == TestedKind.KAFKA ? "select a, b, p from {t}" : "select * from {t}";
  }

  private List<String> queries() {
    List<String> queries = new ArrayList<>(List.of(rowsQuery(kind)));
    if (mentions("{new}")) {
      queries.add(mentions("{other}") ? "select * from {other}.{new}" : "select * from {new}");
    }
    if (mentions("column")) {
      queries.add("describe {t}");
    }
    if (mentions("tblproperties")) {
      queries.add("show tblproperties {t}");
    }
    if (statement.isPartitioned() && kind != TestedKind.ICEBERG) {
      queries.add("show partitions {t}");
    }

    return queries;
  }

  /** Removes also what a wrong statement has left, which would otherwise spoil the next case. */
  @Override
  public void close() throws TException, IOException {
    site.faults.heal();
    for (ShowLocksResponseElement lock : site.locks()) {
      if (lock.getTxnid() > 0) {
        site.metastore.abort_txn(new AbortTxnRequest(lock.getTxnid()));
      } else {
        site.metastore.unlock(new UnlockRequest(lock.getLockid()));
      }
    }
    dropTables(site.database);
    if (mentions("{other}")) {
      site.run("drop database if exists " + other + " cascade");
      site.run("drop connector if exists " + other);
    }
    for (String directory :
        Stream.concat(Stream.of("scratch", "home"), tableDirectories().stream()).toList()) {
      FileUtil.fullyDelete(site.directory.resolve(directory).toFile());
    }
    deleteFilesBelow(site.directory.resolve("commits").toFile());
  }

  private static void deleteFilesBelow(File path) throws IOException {
    File[] children = path.listFiles();
    if (children == null) {
      Files.deleteIfExists(path.toPath());
      return;
    }
    for (File child : children) {
      deleteFilesBelow(child);
    }
  }

  private void dropTables(String database) throws TException {
    for (String table : new TreeSet<>(site.metastore.get_all_tables(database))) {
      if (!BYSTANDERS.contains(table)) {
        site.metastore.drop_table_with_environment_context(
            database, table, false, new EnvironmentContext(Map.of()));
        site.server.storage().catalog().invalidate(new TableName(database, table));
      }
    }
    if (kind == TestedKind.TEMPORARY) {
      if (mentions("no_drop")) {
        Told unused = site.ask("alter table " + name + " disable no_drop");
      }
      site.run("drop table if exists " + name);
      site.run("drop table if exists " + newName);
    }
  }
}
