package io.nyala.inprocess.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import java.util.zip.GZIPInputStream;
import org.apache.hadoop.hive.metastore.api.GetAllWriteEventInfoRequest;
import org.apache.hadoop.hive.metastore.api.InsertEventRequestData;
import org.apache.hadoop.hive.metastore.api.NotificationEvent;
import org.apache.hadoop.hive.metastore.api.NotificationEventRequest;
import org.apache.hadoop.hive.metastore.api.WriteEventInfo;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the events of a write name the files that Impala and Hive's replication need. */
final class WriteEventsTest {
  @TempDir private static Path directory;
  private static CatalogServer catalog;

  /** The event of one partition. */
  private record Event(boolean replaces, List<Path> files) {}

  @BeforeAll
  static void start() throws Exception {
    catalog = new CatalogServer(directory, Map.of());
    catalog.createDatabase("events", Map.of());
    catalog.run("use events");
  }

  @AfterAll
  static void stop() {
    catalog.close();
  }

  @Test
  void plainWritesNameTheirFiles() throws Exception {
    catalog.run("create table plain (id int) stored as textfile");
    Path source = Files.writeString(directory.resolve("source.txt"), "7\n");
    assertThat(eventsOf("insert into plain values (1)"))
        .map(Event::replaces)
        .containsExactly(false);
    assertThat(eventsOf("load data inpath '" + source + "' into table plain"))
        .map(Event::replaces)
        .containsExactly(false);
    assertThat(eventsOf("insert overwrite table plain values (2)"))
        .map(Event::replaces)
        .containsExactly(true);
    assertThat(eventsOf("truncate table plain")).containsExactly(new Event(true, List.of()));
  }

  @Test
  void eachExistingPartitionHasOneEvent() throws Exception {
    String rows =
        IntStream.range(0, 101).mapToObj(p -> "(1, " + p + ")").collect(Collectors.joining(", "));
    catalog.run(
        "create table wide (id int) partitioned by (p int) stored as textfile",
        "set hive.exec.max.dynamic.partitions.pernode=200",
        "set hive.stats.column.autogather=false");
    long before = position();
    catalog.run("insert into wide values " + rows);
    assertThat(eventsAfter(before)).as("the events of new partitions name their files").isEmpty();
    assertThat(eventsOf("insert into wide values " + rows)).hasSize(101);
    assertThat(
            eventsOf(
                "from (select 5 as id) s insert into wide partition (p=1) select id"
                    + " insert into wide partition (p) select id + 1, 1"))
        .singleElement()
        .satisfies(event -> assertThat(event.files()).hasSize(2));
  }

  /** A replica would lose rows if the event of a merge named only the merged file. */
  @Test
  void aMergeNamesAllFilesThatRemain() throws Exception {
    catalog.run(
        "create table merged (id int) stored as orc",
        "insert into merged values (1)",
        "insert into merged values (2)");
    Path table = eventsOf("insert into merged values (3)").get(0).files().get(0).getParent();
    Files.createFile(table.resolve("empty"));
    long before = position();
    catalog.run("refresh merged", "alter table merged concatenate");
    List<Event> events = eventsAfter(before);
    assertThat(events).map(Event::replaces).containsExactly(true);
    assertThat(events.get(0).files())
        .containsAll(
            files().stream().filter(f -> f.startsWith(table) && f.toFile().length() > 0).toList())
        .allMatch(Files::exists);
  }

  @Test
  void transactionsNameTheirFiles() throws Exception {
    catalog.run(
        "create transactional table acid (id int, v int) partitioned by (p int) stored as orc");
    assertThat(eventsOf("insert into acid values (1, 1, 1), (2, 2, 2), (3, 3, 2)")).hasSize(2);
    assertThat(eventsOf("update acid set v = 5 where id = 1")).hasSize(1);
    assertThat(eventsOf("delete from acid where id = 2")).hasSize(1);
    assertThat(
            eventsOf(
                "merge into acid using (select 1 as id union all select 9) s on acid.id = s.id"
                    + " when matched then update set v = 6"
                    + " when not matched then insert values (s.id, 0, 3)"))
        .hasSize(2);
    assertThat(eventsOf("insert overwrite table acid partition (p=1) values (4, 4)")).hasSize(1);
    assertThat(eventsOf("truncate table acid")).hasSize(3);
    catalog.run(
        "create table appended (id int) stored as textfile"
            + " tblproperties ('transactional'='true', 'transactional_properties'='insert_only')");
    assertThat(eventsOf("insert into appended values (1)")).hasSize(1);
  }

  @Test
  void temporaryTablesAndSitesWithoutEventsSendNone(@TempDir Path other) throws Exception {
    assumeFalse(CatalogServer.IS_REAL);
    long before = position();
    catalog.run("create temporary table scratch (id int)", "insert into scratch values (1)");
    assertThat(eventsAfter(before)).isEmpty();
    try (CatalogServer silent =
        new CatalogServer(other, Map.of("hive.metastore.dml.events", "false"))) {
      silent.run("create table t (id int)", "insert into t values (1)");
      assertThat(silent.server.metastore().writeEvents()).isEmpty();
    }
  }

  @Test
  void aLostEventIsSentAgainAndSparesNewFiles() throws Exception {
    assumeFalse(CatalogServer.IS_REAL);
    catalog.run("create table late (id int) stored as textfile");
    Path source = directory.resolve("daily.txt");
    String load = "load data inpath '" + source + "' into table late";
    Files.writeString(source, "1\n");
    Path loaded = eventsOf(load).get(0).files().get(0);
    long before = position();
    loseEvents();
    catalog.run("truncate table late");
    assertThat(eventsAfter(before)).isEmpty();
    assertThat(loaded).doesNotExist();
    // Hive gives the files of each write the same names.
    Files.writeString(loaded, "2\n");
    catalog.server.recover();
    catalog.server.metastore().beforeCall("fire_listener_event", () -> {});
    catalog.server.recover();
    assertThat(eventsAfter(before)).map(Event::replaces).containsExactly(true);
    assertThat(loaded).hasContent("2");
  }

  @Test
  void aFailedEventBlocksNoRename() {
    assumeFalse(CatalogServer.IS_REAL);
    try {
      failEvents(() -> {
        throw new IllegalStateException("a broken listener");
      });
      writeAndRename("refused");
      loseEvents();
      writeAndRename("lost");
    } finally {
      catalog.server.metastore().beforeCall("fire_listener_event", () -> {});
      catalog.server.recover();
    }
  }

  private static void writeAndRename(String name) {
    catalog.run("create table tmp stored as textfile as select 1 id");
    catalog.run("alter table tmp rename to " + name);
    catalog.run("create table parts (id int) partitioned by (p int) stored as textfile");
    catalog.run("alter table parts add partition (p = 1)");
    catalog.run("insert into parts values (1, 1)");
    catalog.run("alter table parts partition (p = 1) rename to partition (p = 2)");
    catalog.run("insert overwrite table parts values (2, 2)");
    catalog.run("insert overwrite table parts values (3, 2)");
    catalog.run("drop table parts");
  }

  private static void loseEvents() {
    failEvents(() -> {
      throw new AssertionError("closes the connection");
    });
  }

  private static void failEvents(Runnable failure) {
    catalog
        .server
        .metastore()
        .beforeCall(
            "fire_listener_event",
            () -> {
              failEvents(failure);
              failure.run();
            });
  }

  /** Runs a statement, and checks that its events name exactly the files that it has added. */
  private static List<Event> eventsOf(String sql) throws Exception {
    Set<Path> oldFiles = files();
    long before = position();
    catalog.run(sql);
    Set<Path> added = files();
    added.removeAll(oldFiles);
    List<Event> events = eventsAfter(before);
    assertThat(events.stream().flatMap(event -> event.files().stream()))
        .as(sql)
        .containsExactlyInAnyOrderElementsOf(added);
    return events;
  }

  private static Set<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile)
          .filter(file -> !file.startsWith(directory.resolve("commits")))
          .filter(file -> !file.toString().contains("/."))
          .collect(Collectors.toCollection(HashSet::new));
    }
  }

  private static long position() throws Exception {
    if (!CatalogServer.IS_REAL) {
      return catalog.server.metastore().writeEvents().size();
    }
    // One number holds the last event and the last transaction.
    return catalog.metastore.get_current_notificationEventId().getEventId() << 32
        | catalog.metastore.get_open_txns().getTxn_high_water_mark();
  }

  private static List<Event> eventsAfter(long position) throws Exception {
    List<Event> events = new ArrayList<>();
    if (!CatalogServer.IS_REAL) {
      List<InsertEventRequestData> all = catalog.server.metastore().writeEvents();
      for (InsertEventRequestData sent : all.subList((int) position, all.size())) {
        assertThat(sent.getFilesAddedChecksum()).hasSameSizeAs(sent.getFilesAdded());
        events.add(event(sent.isReplace(), sent.getFilesAdded().stream()));
      }
      return events;
    }
    NotificationEventRequest request = new NotificationEventRequest(position >> 32);
    for (NotificationEvent logged : catalog.metastore.get_next_notification(request).getEvents()) {
      if (logged.getEventType().equals("INSERT")) {
        JsonNode message = new ObjectMapper().readTree(decode(logged));
        events.add(
            event(
                message.get("replace").asBoolean(),
                StreamSupport.stream(message.get("files").spliterator(), false)
                    .map(JsonNode::asText)));
      }
    }
    for (long id = (int) position + 1L, last = (int) position(); id <= last; id++) {
      for (WriteEventInfo logged :
          catalog.metastore.get_all_write_event_info(new GetAllWriteEventInfoRequest(id))) {
        events.add(event(false, Stream.of(logged.getFiles().split(","))));
      }
    }
    return events;
  }

  private static String decode(NotificationEvent event) throws IOException {
    if (event.getMessage().startsWith("{")) {
      return event.getMessage();
    }
    byte[] compressed = Base64.getDecoder().decode(event.getMessage());
    return new String(
        new GZIPInputStream(new ByteArrayInputStream(compressed)).readAllBytes(), UTF_8);
  }

  private static Event event(boolean replaces, Stream<String> files) {
    return new Event(
        replaces, files.map(file -> Path.of(file.replaceAll("^file:|#.*", ""))).toList());
  }
}
