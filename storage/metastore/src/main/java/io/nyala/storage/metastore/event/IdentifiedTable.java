package io.nyala.storage.metastore.event;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.storage.metastore.model.MetastoreObjects;
import io.nyala.storage.metastore.model.TableClassifier;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.hive.metastore.api.Table;

/**
 * A table with the values that no rename changes.
 *
 * @param createTime in seconds since 1970
 * @param id 0 in Hive 3.1, whose tables have no ids
 */
public record IdentifiedTable(TableSnapshot table, int createTime, long id) {
  /** Receives the metastore's events about tables, and this coordinator's own changes. */
  public interface Listener {
    /**
     * Reports a table that was dropped, renamed or given other columns.
     *
     * @param name the name after the change; empty after a drop
     */
    void onChange(IdentifiedTable before, Optional<TableName> name);

    /** Returns whether {@link #onWrite} needs a table, which costs a call to the metastore. */
    default boolean watches(Optional<TableSnapshot> before, TableSnapshot after) {
      return false;
    }

    /** Reports a watched table that this coordinator has created or altered. */
    default void onWrite(IdentifiedTable stored) {}
  }

  /** Returns a text that outlasts a rename. Without ids, the tables of one second share it. */
  public String creation() {
    return createTime + " " + id;
  }

  /** Returns the name, which outlasts DROP and CREATE, and the {@link #creation}. */
  public List<String> identities() {
    return List.of(table.name().toString(), creation());
  }

  /** Takes the columns as the metastore has them, without reading a schema file or log. */
  static IdentifiedTable of(Table stored, TableClassifier classifier) {
    return new IdentifiedTable(
        classifier.classify(MetastoreObjects.table(stored, 0)),
        stored.getCreateTime(),
        stored.getId());
  }

  public boolean isOlderThan(IdentifiedTable other) {
    return createTime != other.createTime ? createTime < other.createTime : id < other.id;
  }
}
