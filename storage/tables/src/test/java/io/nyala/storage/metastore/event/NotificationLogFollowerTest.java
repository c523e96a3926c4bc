package io.nyala.storage.metastore.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.catalog.TableName;
import io.nyala.storage.format.testing.StorageFixture;
import io.nyala.storage.metastore.InMemoryMetastore;
import io.nyala.storage.metastore.MetastoreFixture;
import io.nyala.storage.metastore.cache.MetastoreCatalog;
import io.nyala.storage.metastore.client.MetastoreClient;
import io.nyala.storage.metastore.client.ThriftMetastore;
import io.nyala.storage.metastore.store.EventLog;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.hive.metastore.api.EnvironmentContext;
import org.apache.hadoop.hive.metastore.api.StorageDescriptor;
import org.apache.hadoop.hive.metastore.api.Table;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A log without news is believed only while somebody writes it. */
class NotificationLogFollowerTest {
  private static final String LISTENER =
      "org.example.Other, org.apache.hive.hcatalog.listener.DbNotificationListener";

  private final List<String> seen = new ArrayList<>();
  private InMemoryMetastore metastore;
  private MetastoreClient client;
  private EventLog log;
  private NotificationLogFollower follower;

  @BeforeEach
  void start() throws Exception {
    metastore = new InMemoryMetastore("/warehouse");
    client = metastore.connect();
    log = new ThriftMetastore(client).events();
    follower =
        new NotificationLogFollower(
            log, event -> seen.add(event.getTableName()), () -> seen.add("everything"), 0);
  }

  @AfterEach
  void stop() {
    log.close();
    client.close();
    metastore.close();
  }

  private void create(String name) {
    client.callAtMostOnce(
        "table " + name,
        c -> {
          c.create_table(table(name));
          return name;
        });
  }

  private static Table table(String name) {
    Table table = new Table();
    table.setDbName("default");
    table.setTableName(name);
    table.setTableType("EXTERNAL_TABLE");
    table.setSd(new StorageDescriptor());
    return table;
  }

  private List<String> poll() {
    seen.clear();
    follower.poll();
    return List.copyOf(seen);
  }

  @Test
  void aMetastoreWithoutListenerIsNotFollowed() {
    assertThat(poll()).isEmpty();
    assertThat(follower.isFollowingLog()).isFalse();
    metastore.listeners("org.example.Other");
    poll();
    assertThat(follower.isFollowingLog()).isFalse();
  }

  @Test
  void changesAreReportedOnce() {
    metastore.listeners(LISTENER);
    create("before");
    assertThat(poll()).containsExactly("everything");
    assertThat(follower.isFollowingLog()).isTrue();
    create("a");
    create("b");
    assertThat(poll()).containsExactly("a", "b");
    assertThat(poll()).isEmpty();
    create("c");
    assertThat(poll()).containsExactly("c");
    assertThat(follower.isFollowingLog()).isTrue();
  }

  @Test
  void aListenerThatIsSwitchedOffIsNoticed() {
    metastore.listeners(LISTENER);
    poll();
    metastore.listeners("");
    create("unseen");
    poll();
    assertThat(follower.isFollowingLog()).isFalse();
    metastore.listeners(LISTENER);
    assertThat(poll()).as("what changed meanwhile is in no event").containsExactly("everything");
    assertThat(follower.isFollowingLog()).isTrue();
  }

  @Test
  void aRestoredMetastoreIsReadAnew() {
    metastore.listeners(LISTENER);
    create("a");
    create("b");
    poll();
    metastore.restoreLog(1);
    assertThat(poll()).containsExactly("everything");
    create("c");
    assertThat(poll()).containsExactly("c");
    metastore.restoreLog(1);
    create("d");
    create("e");
    assertThat(poll()).as("ids that are used again").containsExactly("everything");
    assertThat(follower.isFollowingLog()).isTrue();
  }

  @Test
  void missingEventsAreAGap() {
    metastore.listeners(LISTENER);
    create("a");
    poll();
    create("b");
    create("c");
    create("d");
    metastore.loseEvent(3);
    assertThat(poll()).containsExactly("b", "everything");
    create("e");
    metastore.loseEvent(5);
    assertThat(poll()).containsExactly("everything");
    metastore.loseEvent(5);
    create("f");
    assertThat(poll()).as("old events are removed once all have seen them").containsExactly("f");
  }

  /** The listener is configured, and yet the log does not have what this process changed. */
  @Test
  void aLogThatLacksOurOwnChangeIsNotFollowed() throws Exception {
    metastore.listeners(LISTENER);
    create("a");
    poll();
    InvocationHandler hidesProblems =
        (_, method, arguments) ->
            method.getName().equals("whyEventsMayBeMissing")
                ? Optional.empty()
                : method.invoke(log, arguments);
    NotificationLogFollower deceived =
        new NotificationLogFollower(
            (EventLog)
                Proxy.newProxyInstance(
                    EventLog.class.getClassLoader(),
                    new Class<?>[] {EventLog.class},
                    hidesProblems),
            event -> {},
            () -> seen.add("everything"),
            0);
    deceived.poll();
    alter(deceived, "a");
    deceived.poll();
    assertThat(deceived.isFollowingLog()).isTrue();
    metastore.listeners("");
    alter(deceived, "a");
    deceived.poll();
    assertThat(deceived.isFollowingLog()).isFalse();
    deceived.poll();
    assertThat(deceived.isFollowingLog()).as("silent still").isFalse();
    metastore.listeners(LISTENER);
    create("b");
    seen.clear();
    deceived.poll();
    assertThat(seen).containsExactly("everything");
    assertThat(deceived.isFollowingLog()).isTrue();
  }

  private void alter(NotificationLogFollower follower, String table) {
    String unused =
        follower.runExpectingEvent(() ->
            client.callAtMostOnce(
                "alter",
                c -> {
                  c.alter_table_with_environment_context(
                      "default", table, table(table), new EnvironmentContext());
                  return table;
                }));
  }

  @Test
  void theCatalogAsksAgainWhereNobodyTellsOfChanges() throws Exception {
    try (MetastoreCatalog catalog =
        MetastoreFixture.catalog(
            MetastoreFixture.router(client),
            StorageFixture.config(
                "nyala.catalog.freshness", "0", "nyala.catalog.events.poll.interval", "1"))) {
      create("t");
      TableName name = new TableName("default", "t");
      assertThat(catalog.cachedTable(name)).isPresent();
      client.callAtMostOnce(
          "drop",
          c -> {
            c.drop_table_with_environment_context("default", "t", false, new EnvironmentContext());
            return "";
          });
      assertThat(catalog.cachedTable(name)).isEmpty();
    }
  }

  @Test
  void anUnexpectedExceptionDoesNotEndThePolling() {
    metastore.listeners(LISTENER);
    NotificationLogFollower failing =
        new NotificationLogFollower(
            log,
            event -> {
              throw new IllegalStateException("unreadable event");
            },
            () -> seen.add("everything"),
            0);
    failing.poll();
    create("a");
    failing.poll();
    assertThat(failing.isFollowingLog()).isFalse();
    failing.poll();
    assertThat(seen).containsExactly("everything", "everything");
    assertThat(failing.isFollowingLog()).isTrue();
  }
}
