package io.nyala.inprocess.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nyala.inprocess.failover.MetastoreRelay.Fault;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.spi.catalog.TableName;
import io.nyala.storage.metastore.edit.TableEditor;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.hadoop.hive.metastore.api.Database;
import org.apache.hadoop.hive.metastore.api.EnvironmentContext;
import org.apache.hadoop.hive.metastore.api.FieldSchema;
import org.apache.hadoop.hive.metastore.api.GetPartitionsByNamesRequest;
import org.apache.hadoop.hive.metastore.api.GetTableRequest;
import org.apache.hadoop.hive.metastore.api.Partition;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.hadoop.hive.metastore.api.ThriftHiveMetastore;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TBinaryProtocol;
import org.apache.thrift.transport.TSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Another engine changes a definition while a call with the older one is on its way. */
@Tag("ci")
final class LateDefinitionTest {
  private static final String ALTER = "alter_table_with_environment_context";
  private static final String ALTER_PARTITIONS = "alter_partitions_with_environment_context";
  private static final EnvironmentContext KEEP_STATISTICS =
      new EnvironmentContext(Map.of("DO_NOT_UPDATE_STATS", "true"));
  private static final boolean IS_REAL =
      System.getProperty(MetastoreRelay.REAL_METASTORE_KEY) != null;

  private static int tableCount;
  private static MetastoreRelay relay;
  private static LocalServer server;
  private static LocalServer.Client admin;
  private static TSocket socket;
  private static ThriftHiveMetastore.Client otherEngine;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    relay = new MetastoreRelay();
    server = LocalServer.withSettings(directory, Map.of("hive.metastore.uris", relay.uri()));
    URI uri = URI.create(relay.connectTo(server));
    socket = new TSocket(uri.getHost(), uri.getPort());
    socket.open();
    otherEngine = new ThriftHiveMetastore.Client(new TBinaryProtocol(socket));
    admin = server.client(TestAccessControl.ADMIN, new TestAccessControl());
    run(
        "create database late location '%1$s' managedlocation '%1$s_managed'"
            .formatted(directory.resolve("late")));
    run("use late");
  }

  @AfterEach
  void checkConditionsAgain() {
    server.metastore().ignoreConditions(false);
  }

  @AfterAll
  static void stop() throws Exception {
    run("use default");
    run("drop database late cascade");
    socket.close();
    server.close();
    relay.close();
  }

  @Test
  void aDropDuringTheTransferOfConstraintsLeavesNoDoubt() {
    assumeFalse(IS_REAL, "needs a hook in the metastore");
    String name = newName();
    run("create table " + name + " (n int constraint positive check (n > 0))");
    Runnable drop =
        () -> {
          try {
            otherEngine.drop_table_with_environment_context("late", name, false, KEEP_STATISTICS);
          } catch (TException e) {
            throw new IllegalStateException(e);
          }
          throw new IllegalStateException("Hive fails on the constraint of a missing table");
        };
    server
        .metastore()
        .beforeCall(ALTER, () -> server.metastore().beforeCall("add_check_constraint", drop));
    assertThatThrownBy(() -> run("comment on column " + name + ".n is 'late'"))
        .hasMessageContaining("Table not found");
    run("create table " + name + " (n int)");
    run("insert into " + name + " values (0)");
  }

  /** Each case runs with a metastore that checks, and with one that does not. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          create table %s (n int)                             | alter table %s add columns (m int)       | name:m
          create table %s (n int)                             | alter table %s set fileformat rcfile     | RCFile
          create view %s as select 1 n                        | alter view %s as select 2 n              | select 2
          create table %s (n int)                             | insert into %s values (1)                | numRows=1
          create transactional table %s (n int) stored as orc | insert into %s values (1)                | numRows=1
          """)
  void keepsBothChanges(String create, String change, String effect) throws Exception {
    for (boolean isUnchecked : List.of(false, true)) {
      String name = newName();
      String sql = change.formatted(name);
      run(create.formatted(name));
      setComment(name, "older", 1);
      server.metastore().ignoreConditions(isUnchecked);

      String message =
          cross(
              IS_REAL && create.contains("transactional") ? "alter_table_req" : ALTER,
              sql,
              () -> setComment(name, "newer", 2));

      assertThat(message).isEmpty();
      assertThat(load(name).toString()).contains("comment=newer", effect);
      if (sql.startsWith("insert")) {
        assertThat(admin.ask("select n from " + name).text()).isEqualTo("[[1]]");
      }
    }
  }

  @Test
  void keepsNewerColumnsThatTheLateOnesWouldNotAllow() throws Exception {
    String name = newName();
    run("create table " + name + " (n int)");

    String message =
        cross(
            ALTER,
            "alter table " + name + " add columns (m string)",
            () -> changeTable(name, LateDefinitionTest::addColumn));

    assertThat(message).isEmpty();
    assertThat(load(name).getSd().getCols())
        .map(FieldSchema::getName)
        .containsExactly("n", "d", "m");
  }

  @Test
  void failsIfTheChangeNoLongerMakesSense() throws Exception {
    String name = newName();
    run("create table " + name + " (n int)");

    String message =
        cross(
            ALTER,
            "alter table " + name + " add columns (d string)",
            () -> changeTable(name, LateDefinitionTest::addColumn));

    assertThat(message).contains("Duplicate column name: d");
    assertThat(load(name).getSd().getCols())
        .map(FieldSchema::getType)
        .containsExactly("int", "int");
  }

  @Test
  void changesInOneSecondGetDifferentTimes() throws Exception {
    String name = newName();
    run("create table " + name + " (n int)");
    Set<String> times = new HashSet<>();
    for (int i = 0; i < 3; i++) {
      run("alter table " + name + " touch");
      times.add(load(name).getParameters().get("transient_lastDdlTime"));
    }
    assertThat(times).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void changeOfColumnKeepsConstraintAndNewerColumn(boolean isUnchecked) throws Exception {
    assumeTrue(IS_REAL, "only a real metastore stores constraints");
    String name = newName();
    run("create transactional table " + name + " (n int not null) stored as orc");
    setComment(name, "older", 1);
    server.metastore().ignoreConditions(isUnchecked);

    String message =
        cross(
            ALTER,
            "alter table " + name + " change n n bigint",
            () ->
                changeTable(
                    name,
                    table -> {
                      addColumn(table);
                      table.putToParameters("transient_lastDdlTime", "2");
                    }));

    assertThat(message).isEmpty();
    assertThat(load(name).getSd().getCols())
        .map(FieldSchema::getType)
        .containsExactly("bigint", "int");
    assertThat(admin.ask("insert into " + name + " values (null, 1)").error()).contains("NULL");
  }

  @Test
  void keepsColumnThatTheCacheLacks() throws Exception {
    String name = newName();
    run("create table " + name + " (n int)");
    run("select * from " + name);
    changeTable(name, LateDefinitionTest::addColumn);

    run("alter table " + name + " add columns (m int)");

    assertThat(load(name).getSd().getCols())
        .map(FieldSchema::getName)
        .containsExactly("n", "d", "m");
  }

  @Test
  void renameKeepsRowsAtNewerLocation(@TempDir Path elsewhere) throws Exception {
    String name = newName();
    run("create table " + name + " (n int) stored as textfile");
    run("insert into " + name + " values (1)");
    server.metastore().ignoreConditions(true);
    Path rows = Files.createDirectory(elsewhere.resolve("rows"));
    Files.writeString(rows.resolve("000000_0"), "7\n");

    String message =
        cross(
            ALTER,
            "alter table %1$s rename to %1$s_renamed".formatted(name),
            () -> changeTable(name, table -> table.getSd().setLocation("file:" + rows)));

    assertThat(admin.ask("select n from " + name + (message.isEmpty() ? "_renamed" : "")).text())
        .as(message)
        .isEqualTo("[[7]]");
  }

  @Test
  void keepsNewerPropertyWithTheSameTime() throws Exception {
    String name = newName();
    run("create table " + name + " (n int)");
    setComment(name, "older", 1);

    String message =
        cross(
            ALTER,
            "alter table " + name + " add columns (m int)",
            () -> setComment(name, "newer", 1));

    assertThat(message).isEmpty();
    assertThat(load(name).getParameters()).containsEntry("comment", "newer");
  }

  @Test
  void keepsNewerRowCount() throws Exception {
    String name = newName();
    run("create table " + name + " (n int)");

    String message =
        cross(
            ALTER,
            "alter table " + name + " add columns (m int)",
            () -> changeTable(name, table -> table.putToParameters("numRows", "7")));

    assertThat(message).isEmpty();
    assertThat(load(name).getParameters()).containsEntry("numRows", "7");
  }

  @Test
  void statisticsKeepNewerPropertyOfPartition() throws Exception {
    String name = newName();
    run("create table " + name + " (n int) partitioned by (p int)");
    run("alter table " + name + " add partition (p=1)");
    Partition partition = loadPartition(name, "1");
    partition.putToParameters("checked", "yes");

    String message =
        cross(
            ALTER_PARTITIONS,
            "insert into " + name + " partition (p=1) values (2)",
            () ->
                otherEngine.alter_partitions_with_environment_context(
                    "late", name, List.of(partition), KEEP_STATISTICS));

    assertThat(message).isEmpty();
    assertThat(loadPartition(name, "1").getParameters())
        .containsEntry("checked", "yes")
        .containsEntry("numFiles", "1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " partitioned by (p int)"})
  void renameKeepsNewerLocation(String partitioning) throws Exception {
    for (boolean isUnchecked : List.of(false, true)) {
      String name = newName();
      run("create transactional table %s (n int)%s stored as orc".formatted(name, partitioning));
      setComment(name, "older", 1);
      server.metastore().ignoreConditions(isUnchecked);
      String location = load(name).getSd().getLocation() + "_elsewhere";

      String message =
          cross(
              ALTER,
              "alter table %1$s rename to %1$s_renamed".formatted(name),
              () ->
                  changeTable(
                      name,
                      table -> {
                        table.getSd().setLocation(location);
                        table.putToParameters("transient_lastDdlTime", "2");
                      }));

      assertThat(load(message.isEmpty() ? name + "_renamed" : name).getSd().getLocation())
          .as(message)
          .isEqualTo(location);
    }
  }

  @Test
  void renameKeepsRowsAndNewerProperty() throws Exception {
    String name = newName();
    run("create table " + name + " (n int)");
    run("insert into " + name + " values (1)");
    setComment(name, "older", 1);
    server.metastore().ignoreConditions(true);

    String message =
        cross(
            ALTER,
            "alter table %1$s rename to %1$s_renamed".formatted(name),
            () -> setComment(name, "newer", 2));

    String current = message.isEmpty() ? name + "_renamed" : name;
    assertThat(load(current).getParameters()).containsEntry("comment", "newer");
    assertThat(admin.ask("select n from " + current).text()).isEqualTo("[[1]]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          alter table %s partition (p=1) set fileformat orc          | 1 | OrcSerde
          alter table %s partition (p=1) rename to partition (p=2)   | 2 | values:[2]
          insert into %s partition (p=1) values (2)                  | 1 | numFiles
          """)
  void keepsNewerLocationOfPartition(String change, String value, String effect) throws Exception {
    String name = newName();
    run("create external table " + name + " (n int) partitioned by (p int)");
    run("alter table " + name + " set tblproperties ('external.table.purge'='true')");
    run("alter table " + name + " add partition (p=1)");
    Partition partition = loadPartition(name, "1");
    String location = partition.getSd().getLocation() + "_elsewhere";
    partition.getSd().setLocation(location);

    String message =
        cross(
            change.contains("rename") ? "rename_partition" : ALTER_PARTITIONS,
            change.formatted(name),
            () ->
                otherEngine.alter_partitions_with_environment_context(
                    "late", name, List.of(partition), KEEP_STATISTICS));

    assertThat(message).isEmpty();
    Partition stored = loadPartition(name, value);
    assertThat(stored.getSd().getLocation()).isEqualTo(location);
    assertThat(stored.toString()).contains(effect);
    if (change.startsWith("insert")) { // The row lies at the old location.
      assertThat(stored.getParameters().toString()).doesNotContain("BASIC_STATS");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "set tblproperties ('skip.header.line.count'='1'), 2",
    "set tblproperties ('skip.footer.line.count'='2'), 1",
    "set serdeproperties ('textinputformat.record.delimiter'='|'), 1",
    "set tblproperties ('comment'='same rows'), 3"
  })
  void rowCountStaysAccurateOnlyIfTheFilesYieldTheSameRows(String change, int rows)
      throws Exception {
    String plain = newName();
    String partitioned = newName();
    run("create table " + plain + " (n int)");
    run("create table " + partitioned + " (n int) partitioned by (p int)");
    run("insert into " + plain + " values (1), (2), (3)");
    run("insert into " + partitioned + " partition (p=1) values (1), (2), (3)");

    run("alter table " + plain + " " + change);
    run("alter table " + partitioned + " " + change);

    assertThat(admin.ask("select count(*) from " + plain).text()).isEqualTo("[[" + rows + "]]");
    assertThat(
            List.of(load(plain).getParameters(), loadPartition(partitioned, "1").getParameters()))
        .allMatch(stored -> stored.toString().contains("BASIC_STATS") == (rows == 3));
  }

  @Test
  void keepsNewerOwnerOfDatabase() throws Exception {
    Database database = otherEngine.get_database("late");
    database.setOwnerName("newer");

    String message =
        cross(
            "alter_database",
            "alter database late set dbproperties ('a'='b')",
            () -> otherEngine.alter_database("late", database));

    assertThat(message).isEmpty();
    assertThat(otherEngine.get_database("late").getOwnerName()).isEqualTo("newer");
    assertThat(otherEngine.get_database("late").getParameters()).containsEntry("a", "b");
  }

  @Test
  void viewKeepsPropertyThatTheCacheLacks() throws Exception {
    String name = newName();
    run("create view " + name + " as select 1 n");
    run("select * from " + name);
    setComment(name, "newer", 2);

    run("alter view " + name + " as select 2 n");

    assertThat(load(name).getParameters()).containsEntry("comment", "newer");
  }

  @Test
  void manyPartitionsAreStoredInOneCall() {
    String name = newName();
    run("create external table " + name + " (n int) partitioned by (p int, q int)");
    run(
        IntStream.range(0, 150)
            .mapToObj(q -> "partition (p=1, q=" + q + ")")
            .collect(Collectors.joining(" ", "alter table " + name + " add ", "")));

    run("alter table " + name + " partition (p=1) set fileformat orc");

    assertThat(admin.ask("describe formatted " + name + " partition (p=1, q=149)").text())
        .contains("OrcSerde");
  }

  @ParameterizedTest
  @EnumSource(names = {"LOSE_REPLY", "HANG_BEFORE"})
  void preparationIsRepeatedOnTheNewestDefinition(Fault fault) throws Exception {
    String name = fault.name().toLowerCase(Locale.ROOT);
    run("create table " + name + " (n int)");
    setComment(name, "older", 1);
    CompletableFuture<Boolean> reached = relay.inject(ALTER, fault);
    TableEditor editor = server.storage().editors().tableEditor();
    CompletableFuture<?> tagged =
        CompletableFuture.runAsync(() ->
            editor.addColumnTags(
                new TableName("late", name), "admin", Map.of("n", Set.of("secret"))));
    assertThat(reached.get(1, TimeUnit.MINUTES)).isTrue();

    if (fault == Fault.HANG_BEFORE) {
      setComment(name, "newer", 2);
      relay.wake(true);
    }

    tagged.get(1, TimeUnit.MINUTES);
    assertThat(load(name).getParameters().toString())
        .contains("secret", fault == Fault.HANG_BEFORE ? "newer" : "older");
  }

  private interface OtherChange {
    void run() throws Exception;
  }

  /** Makes another change while a call of {@code sql} is on its way, and returns the error. */
  private static String cross(String call, String sql, OtherChange other) throws Exception {
    CompletableFuture<Boolean> reached = relay.inject(call, Fault.HANG_BEFORE);
    CompletableFuture<String> error = CompletableFuture.supplyAsync(() -> admin.ask(sql).error());
    try {
      assertThat(reached.get(1, TimeUnit.MINUTES)).isTrue();
      other.run();
    } finally {
      relay.wake(true);
    }
    return error.get(1, TimeUnit.MINUTES);
  }

  private static void addColumn(Table table) {
    table.getSd().addToCols(new FieldSchema("d", "int", "new"));
  }

  private static String newName() {
    return "t" + tableCount++;
  }

  private static Partition loadPartition(String table, String value) throws TException {
    GetPartitionsByNamesRequest request = new GetPartitionsByNamesRequest("late", table);
    request.setNames(List.of("p=" + value));
    return otherEngine.get_partitions_by_names_req(request).getPartitions().get(0);
  }

  private static void run(String sql) {
    assertThat(admin.ask(sql).error()).as(sql).isEmpty();
  }

  private static Table load(String name) throws TException {
    return otherEngine.get_table_req(new GetTableRequest("late", name)).getTable();
  }

  private static void setComment(String name, String comment, int time) throws TException {
    changeTable(
        name,
        table -> {
          table.putToParameters("comment", comment);
          table.putToParameters("transient_lastDdlTime", Integer.toString(time));
        });
  }

  private static void changeTable(String name, Consumer<Table> change) throws TException {
    Table table = load(name);
    change.accept(table);
    table.getParameters().remove("COLUMN_STATS_ACCURATE");
    otherEngine.alter_table_with_environment_context("late", name, table, KEEP_STATISTICS);
  }
}
