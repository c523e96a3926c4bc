package io.nyala.storage.metastore.location;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hadoop.hive.metastore.api.StorageDescriptor;
import org.apache.hadoop.hive.metastore.api.Table;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class LocationIndexTest {
  private static final TableName OLD = new TableName("db", "old");
  private static final TableName NEW = new TableName("db", "new");

  private final AtomicInteger loads = new AtomicInteger();
  private volatile boolean hasEvents = true;
  private volatile Runnable duringLoad = () -> {};
  private final LocationIndex index =
      new LocationIndex(
          () -> {
            loads.incrementAndGet();
            duringLoad.run();
            return new HashMap<>(Map.of(OLD, TableLocation.of("/old")));
          },
          () -> hasEvents);

  @AfterEach
  void close() {
    index.close();
  }

  private Set<TableName> tables() {
    return index.find(location -> true).keySet();
  }

  private static Table newTableAt(String location) {
    Table table = new Table();
    table.setDbName(NEW.database());
    table.setTableName(NEW.table());
    table.setSd(new StorageDescriptor());
    table.getSd().setLocation(location);
    return table;
  }

  @Test
  void aChangeDuringTheLoadIsAppliedAndTheLoadIsKept() {
    duringLoad = () -> index.put(OLD, newTableAt("/new"));
    assertThat(tables()).containsExactly(NEW);
    index.removeDatabase("other");
    assertThat(tables()).containsExactly(NEW);
    index.remove(NEW);
    assertThat(tables()).isEmpty();
    assertThat(loads).hasValue(1);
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
  void aLocationThatIsNoPathDisturbsNobody() {
    duringLoad = () -> index.put(NEW, newTableAt("jdbc:mysql://host"));
    assertThat(tables()).containsExactly(OLD);
  }
}
