package io.nyala.storage.metastore.location;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.hdfs.DirectoryOwner;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hadoop.hive.metastore.api.FieldSchema;
import org.apache.hadoop.hive.metastore.api.Partition;
import org.apache.hadoop.hive.metastore.api.SerDeInfo;
import org.apache.hadoop.hive.metastore.api.StorageDescriptor;
import org.apache.hadoop.hive.metastore.api.Table;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class LocationIndexTest {
  private static final TableName OLD = new TableName("db", "old");
  private static final TableName NEW = new TableName("db", "new");

  private final AtomicInteger loads = new AtomicInteger();
  private volatile boolean hasEvents = true;
  private volatile Runnable duringLoad = () -> {};
  private volatile Runnable beforeDetails = () -> {};
  private volatile int callsOfLoad = 1;
  private volatile Set<TableName> broken = Set.of();
  private final List<Table> catalog = new CopyOnWriteArrayList<>(List.of(tableAt(OLD, "/old")));
  private final List<TableName> detailed = new CopyOnWriteArrayList<>();
  private final LocationIndex index =
      new LocationIndex(
          new OwnerSource() {
            @Override
            public OwnerMap listDirectories() {
              loads.incrementAndGet();
              duringLoad.run();
              OwnerMap listed = new OwnerMap();
              catalog.forEach(
                  table -> listed.putDefinition(OwnedPaths.nameOf(table), OwnedPaths.of(table)));
              return listed;
            }

            @Override
            public int loadDetails(Collection<TableName> names, OwnerMap into) {
              beforeDetails.run();
              detailed.addAll(names);
              catalog.stream()
                  .filter(table -> names.contains(OwnedPaths.nameOf(table)))
                  .forEach(
                      table -> into.putDefinition(OwnedPaths.nameOf(table), OwnedPaths.of(table)));
              names.stream().filter(broken::contains).forEach(into::markUnreadable);
              return callsOfLoad;
            }
          },
          () -> hasEvents);

  @AfterEach
  void close() {
    index.close();
  }

  private Set<TableName> tables() {
    index.refresh();
    return Set.copyOf(index.read(OwnerMap::names));
  }

  private static Table tableAt(TableName name, String location) {
    Table table = new Table();
    table.setDbName(name.database());
    table.setTableName(name.table());
    table.setSd(new StorageDescriptor());
    table.getSd().setLocation(location);
    return table;
  }

  @Test
  void aQueryLoadsItsOwnTableOnceDuringTheFirstLoad() {
    Semaphore gate = new Semaphore(0);
    duringLoad = gate::acquireUninterruptibly;
    index.loadInBackground(true);
    index.loadPartitionsForQuery(OLD, false);
    index.loadPartitionsForQuery(OLD, false);
    assertThat(detailed).containsExactly(OLD);
    assertThat(index.isIncomplete()).isTrue();
    gate.release(4);
    index.refreshForQuery(true);
    assertThat(index.isIncomplete()).isFalse();
  }

  @Test
  void aChangeDuringTheLoadIsAppliedAndTheLoadIsKept() {
    duringLoad = () -> index.put(OLD, tableAt(NEW, "/new"), false);
    assertThat(tables()).containsExactly(NEW);
    index.removeDatabase("other");
    assertThat(tables()).containsExactly(NEW);
    index.remove(NEW);
    assertThat(tables()).isEmpty();
    assertThat(loads).hasValue(1);
  }

  @Test
  void aLargeCatalogLoadsAMissingTableOnce() {
    callsOfLoad = 1_000;
    index.refresh();
    catalog.add(tableAt(NEW, "/new"));
    index.loadIfMissing(NEW, "/new");
    index.loadIfMissing(NEW, "/new/");
    assertThat(detailed).containsExactly(OLD, NEW);
  }

  @Test
  void anIcebergCommitIsLoadedWithoutARefresh() throws Exception {
    index.refresh();
    Semaphore loading = new Semaphore(0);
    beforeDetails = loading::release;
    Table table = tableAt(OLD, "/old");
    table.setParameters(Map.of("metadata_location", "/old/m", "migrated", "true"));
    index.put(OLD, table, false);
    assertThat(loading.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
  }

  @Test
  void missingEventsCauseANewLoad() {
    duringLoad = index::invalidate;
    assertThat(tables()).containsExactly(OLD);
    duringLoad = () -> {};
    assertThat(tables()).isEqualTo(tables());
    assertThat(loads).hasValue(2);
    hasEvents = false;
    assertThat(tables()).containsExactly(OLD);
    assertThat(loads).hasValue(3);
  }

  @Test
  void aLoadOutlivesACancelledLookupAndServesTheNext() {
    Semaphore gate = new Semaphore(0);
    duringLoad = gate::acquireUninterruptibly;
    for (int i = 0; i < 3; i++) {
      Thread.currentThread().interrupt();
      assertThatThrownBy(this::tables).hasMessageContaining("Interrupted");
      assertThat(Thread.interrupted()).isTrue();
    }
    gate.release(4);
    assertThat(tables()).containsExactly(OLD);
    assertThat(loads).hasValue(1);
  }

  @Test
  void aFailedLoadIsNoEmptyCatalog() {
    duringLoad =
        () -> {
          throw new NyalaException(ErrorCode.METASTORE_ERROR, "down");
        };
    assertThatThrownBy(this::tables).hasMessage("down");
    duringLoad = () -> {};
    assertThat(tables()).containsExactly(OLD);
  }

  @Test
  void anInterruptedLoadGivesNoAnswerAndResumes() {
    for (int i = 1; i < 1_500; i++) {
      catalog.add(tableAt(new TableName("db", "t" + i), "/t" + i));
    }
    beforeDetails =
        () -> {
          if (!detailed.isEmpty()) {
            throw new NyalaException(ErrorCode.METASTORE_ERROR, "down");
          }
        };
    assertThatThrownBy(this::tables).hasMessage("down");
    assertThatThrownBy(() -> index.refreshForQuery(true)).hasMessage("down");
    beforeDetails = () -> {};
    assertThat(tables()).hasSize(1_500);
    assertThat(detailed).hasSize(1_500).doesNotHaveDuplicates();
  }

  @Test
  void aLocationThatIsNoPathDisturbsNobody() {
    duringLoad = () -> index.put(NEW, tableAt(NEW, "jdbc:mysql://host"), true);
    assertThat(locations()).containsExactly("/old");
  }

  private List<String> locations() {
    index.refresh();
    return index.read(OwnerMap::all).stream().map(DirectoryOwner::location).toList();
  }

  @Test
  void withoutEventsALargeCatalogLoadsOnlyWhatHasChanged() {
    hasEvents = false;
    callsOfLoad = LocationIndex.SMALL_CATALOG_CALLS + 1;
    index.refresh();
    detailed.clear();
    catalog.add(tableAt(NEW, "/new"));
    assertThat(locations()).containsExactly("/new", "/old");
    assertThat(detailed).containsExactly(NEW);
    catalog
        .get(0)
        .getSd()
        .setSerdeInfo(new SerDeInfo("", "org.apache.hadoop.hive.serde2.avro.AvroSerDe", null));
    catalog.get(0).putToParameters("avro.schema.url", "/schema");
    index.markChanged(OLD);
    assertThat(locations()).containsExactly("/new", "/old", "/schema");
    assertThat(locations()).hasSize(3);
    assertThat(detailed).containsExactly(NEW, OLD);
    catalog.remove(0);
    assertThat(locations()).containsExactly("/new");
  }

  @Test
  void partitionsFollowTheirEventsAndTheirTable() {
    Table table = catalog.get(0);
    table.addToPartitionKeys(new FieldSchema("p", "string", ""));
    index.replaceTenantPaths(List.of("/tenant"));
    index.refresh();
    index.changePartitions(
        table, List.of(), List.of(partition("a/b", "/old/p=a%2Fb"), partition("c", "/far")));
    assertThat(locations()).containsExactly("/far", "/old", "/tenant");
    index.changePartitions(table, List.of(List.of("c")), List.of(partition("d", "/near")));
    assertThat(locations()).containsExactly("/near", "/old", "/tenant");
    assertThat(detailed).containsExactly(OLD);
    index.put(OLD, tableAt(NEW, "/old"), false);
    assertThat(index.read(OwnerMap::all))
        .extracting(DirectoryOwner::table)
        .containsExactly("new", "new", "");
  }

  private static Partition partition(String value, String location) {
    Partition partition = new Partition();
    partition.addToValues(value);
    partition.setSd(tableAt(OLD, location).getSd());
    return partition;
  }

  @Test
  @Tag("ci")
  void aLookupAmongManyTablesComparesFewPaths() {
    AtomicInteger comparisons = new AtomicInteger();
    OwnerMap owners =
        new OwnerMap(
            (one, other) -> {
              comparisons.incrementAndGet();
              return one.compareTo(other);
            });
    for (int i = 0; i < 100_000; i++) {
      TableName name = new TableName("db", "t" + i);
      owners.putDefinition(name, OwnedPaths.of(tableAt(name, "/warehouse/t" + i)));
    }
    comparisons.set(0);
    assertThat(owners.atOrInside(TableLocation.of("/warehouse/t5")))
        .extracting(DirectoryOwner::table)
        .containsExactly("t5");
    assertThat(owners.above(TableLocation.of("/warehouse/t5/p=1")))
        .extracting(DirectoryOwner::table)
        .containsExactly("t5");
    owners.remove(new TableName("db", "t5"));
    assertThat(comparisons).hasValueLessThan(250);
  }

  @Test
  void anUnreadableTableKeepsItsDirectoryAndIsTriedAgain() {
    broken = Set.of(OLD);
    assertThat(locations()).containsExactly("/old");
    assertThat(index.read(OwnerMap::unreadable)).containsExactly(OLD);
    broken = Set.of();
    index.refresh();
    assertThat(index.read(OwnerMap::unreadable)).isEmpty();
    assertThat(loads).hasValue(1);
  }
}
