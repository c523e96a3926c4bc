package io.nyala.planner.parser;

import io.nyala.planner.parser.DefinitionStatement.BucketDefinition;
import io.nyala.planner.parser.DefinitionStatement.ColumnDefinition;
import io.nyala.planner.parser.DefinitionStatement.CreateView;
import io.nyala.planner.parser.DefinitionStatement.StorageClause;
import io.nyala.planner.parser.DefinitionStatement.TableConstraint;
import io.nyala.planner.parser.Statement.PartitionKey;
import io.nyala.spi.catalog.PartitionTransform;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * ALTER statements for tables, views and databases. ADD PARTITION and DROP PARTITION are {@link
 * DefinitionStatement}s.
 */
public sealed interface AlterStatement extends Statement {

  /**
   * {@code ALTER TABLE <name> [PARTITION (…)] <change>}, and those forms of ALTER VIEW that make
   * the same changes as an ALTER TABLE.
   *
   * @param isAlterView whether the statement is ALTER VIEW
   * @param partition the partition to change; empty to change the table itself
   */
  record AlterTable(
      QualifiedName table, boolean isAlterView, List<PartitionKey> partition, TableChange change)
      implements AlterStatement {
    public AlterTable {
      partition = List.copyOf(partition);
    }
  }

  /**
   * ALTER VIEW … AS.
   *
   * @param definition the new definition; the view must already exist
   */
  record AlterViewAs(CreateView definition) implements AlterStatement {}

  /** {@code ALTER DATABASE <name> <change>}. */
  record AlterDatabase(Identifier database, DatabaseChange change) implements AlterStatement {}

  /** The change that ALTER TABLE makes. */
  sealed interface TableChange {}

  record Rename(QualifiedName target) implements TableChange {}

  record SetProperties(Map<String, String> properties) implements TableChange {
    public SetProperties {
      properties = immutableOrderedCopy(properties);
    }
  }

  record UnsetProperties(List<String> keys, boolean ifExists) implements TableChange {
    public UnsetProperties {
      keys = List.copyOf(keys);
    }
  }

  record SetLocation(String location) implements TableChange {}

  /**
   * ADD COLUMNS.
   *
   * @param cascade whether the columns are also added to existing partitions
   */
  record AddColumns(List<ColumnDefinition> columns, boolean cascade) implements TableChange {
    public AddColumns {
      columns = List.copyOf(columns);
    }
  }

  /**
   * REPLACE COLUMNS: replaces the table's columns by a new list of columns. The partition columns
   * are kept.
   *
   * @param isDropColumn whether the change stands for a DROP COLUMN that moves no stored value
   */
  record ReplaceColumns(List<ColumnDefinition> columns, boolean cascade, boolean isDropColumn)
      implements TableChange {
    public ReplaceColumns(List<ColumnDefinition> columns, boolean cascade) {
      this(columns, cascade, false);
    }

    public ReplaceColumns {
      columns = List.copyOf(columns);
    }
  }

  /**
   * CHANGE COLUMN.
   *
   * @param column the current name of the column
   * @param definition the new name, type and comment
   * @param movesToFirst whether the column moves to the first position
   * @param afterColumn the column named in the AFTER clause. If there is neither FIRST nor AFTER,
   *     the changed column keeps its position.
   * @param constraint a constraint to add to the column
   */
  record ChangeColumn(
      Identifier column,
      ColumnDefinition definition,
      boolean movesToFirst,
      Optional<Identifier> afterColumn,
      boolean cascade,
      Optional<TableConstraint> constraint)
      implements TableChange {}

  /**
   * UPDATE COLUMNS: updates the table's columns in the metastore to match the schema of the file
   * format, such as an Avro schema.
   */
  record UpdateColumns(boolean cascade) implements TableChange {}

  /** PARTITION COLUMN (name type): changes the type of a partition column. */
  record ChangePartitionColumn(ColumnDefinition definition) implements TableChange {}

  /**
   * UPDATE STATISTICS [FOR COLUMN …] SET (…): sets statistics to the values in the statement.
   *
   * @param column the column that the statistics describe; empty for statistics of the table
   */
  record SetStatistics(Optional<Identifier> column, Map<String, String> values)
      implements TableChange {
    public SetStatistics {
      values = immutableOrderedCopy(values);
    }
  }

  /** Impala's SET COLUMN STATS, which keeps the statistics that it does not name. */
  record SetColumnStats(Identifier column, Map<String, String> values) implements TableChange {}

  /** PARTITION (…) RENAME TO PARTITION (…). {@code target} holds the new partition values. */
  record RenamePartition(List<PartitionKey> target) implements TableChange {
    public RenamePartition {
      target = List.copyOf(target);
    }
  }

  /** EXCHANGE PARTITION (…) WITH TABLE source: moves partitions from the source into the table. */
  record ExchangePartition(List<PartitionKey> partition, QualifiedName source)
      implements TableChange {
    public ExchangePartition {
      partition = List.copyOf(partition);
    }
  }

  record SetSerde(String serde, Map<String, String> properties) implements TableChange {
    public SetSerde {
      properties = immutableOrderedCopy(properties);
    }
  }

  record SetSerdeProperties(Map<String, String> properties) implements TableChange {
    public SetSerdeProperties {
      properties = immutableOrderedCopy(properties);
    }
  }

  record UnsetSerdeProperties(List<String> keys) implements TableChange {
    public UnsetSerdeProperties {
      keys = List.copyOf(keys);
    }
  }

  record SetFileFormat(StorageClause storage) implements TableChange {}

  /** INTO n BUCKETS: changes the number of buckets of a bucketed table. */
  record SetBucketCount(int count) implements TableChange {}

  /** CLUSTERED BY, or NOT CLUSTERED if {@code buckets} is empty. */
  record SetBuckets(Optional<BucketDefinition> buckets) implements TableChange {}

  /** NOT SORTED: removes the declared sort order of the table's buckets. */
  record NotSorted() implements TableChange {}

  /**
   * SKEWED BY (columns) ON (values): declares which values of the columns are very frequent. {@code
   * values} has one list for each frequent combination of column values. {@code asDirectories} is
   * true for STORED AS DIRECTORIES.
   */
  record SetSkew(List<Identifier> columns, List<List<String>> values, boolean asDirectories)
      implements TableChange {
    public SetSkew {
      columns = List.copyOf(columns);
      values = values.stream().map(List::copyOf).toList();
    }
  }

  /**
   * SET SKEWED LOCATION.
   *
   * @param locations maps each frequent combination of values to its directory. A key of the map
   *     has one value per column of SKEWED BY.
   */
  record SetSkewedLocations(Map<List<String>, String> locations) implements TableChange {
    public SetSkewedLocations {
      locations = immutableOrderedCopy(locations);
    }
  }

  record NotSkewed() implements TableChange {}

  record NotStoredAsDirectories() implements TableChange {}

  /**
   * TOUCH [PARTITION (…)]: saves the metadata again without changing the data.
   *
   * @param partitions the partitions to touch; empty for the table itself
   */
  record Touch(List<List<PartitionKey>> partitions) implements TableChange {
    public Touch {
      partitions = partitions.stream().map(List::copyOf).toList();
    }
  }

  record SetOwner(Owner owner) implements TableChange {}

  record AddConstraint(TableConstraint constraint) implements TableChange {}

  record DropConstraint(Identifier name) implements TableChange {}

  /**
   * COMPACT: requests a compaction. The statement applies only to transactional tables.
   *
   * @param type the kind of compaction, such as major or minor
   * @param waitsForCompletion whether the statement has AND WAIT
   * @param pool the name in the POOL clause, which selects a pool of compaction workers
   */
  record Compact(String type, boolean waitsForCompletion, Optional<String> pool)
      implements TableChange {}

  /** CONCATENATE: Hive's statement for merging the small files of a managed table. */
  record Concatenate() implements TableChange {}

  /** CONVERT TO ICEBERG [TBLPROPERTIES (…)]. */
  record ConvertToIceberg(Map<String, String> properties) implements TableChange {
    public ConvertToIceberg {
      properties = Map.copyOf(properties);
    }
  }

  /** SET PARTITION SPEC of an Iceberg table. */
  record SetPartitionSpec(List<PartitionTransform> transforms) implements TableChange {
    public SetPartitionSpec {
      transforms = List.copyOf(transforms);
    }
  }

  /** The way in which a statement identifies a snapshot of an Iceberg table. */
  sealed interface SnapshotSelector {
    record ById(long id) implements SnapshotSelector {}

    record ByTime(String time) implements SnapshotSelector {}

    /** Selects the snapshot to which the named branch or tag points. */
    record ByReference(String name) implements SnapshotSelector {}
  }

  /**
   * CREATE BRANCH and CREATE TAG.
   *
   * @param name the case-sensitive name of the branch or tag
   * @param snapshot the snapshot that the new branch or tag points to; empty for the current
   *     snapshot
   * @param maxAge how long the branch or tag is kept (RETAIN)
   * @param minSnapshots minimum number of snapshots to keep (WITH SNAPSHOT RETENTION)
   * @param maxSnapshotAge how long snapshots are kept (WITH SNAPSHOT RETENTION)
   */
  record CreateBranchOrTag(
      String name,
      boolean isBranch,
      Optional<SnapshotSelector> snapshot,
      Optional<Duration> maxAge,
      OptionalInt minSnapshots,
      Optional<Duration> maxSnapshotAge)
      implements TableChange {}

  /** DROP BRANCH and DROP TAG. */
  record DropBranchOrTag(String name, boolean isBranch, boolean ifExists) implements TableChange {}

  /** EXECUTE ROLLBACK: resets an Iceberg table to a snapshot that is chosen by id or by time. */
  record Rollback(SnapshotSelector snapshot) implements TableChange {}

  /**
   * EXECUTE SET_CURRENT_SNAPSHOT: makes the selected snapshot the current snapshot of an Iceberg
   * table.
   */
  record SetCurrentSnapshot(SnapshotSelector snapshot) implements TableChange {}

  /**
   * EXECUTE FAST-FORWARD: moves {@code branch} forward to the latest snapshot of {@code target},
   * which is a branch or a tag.
   */
  record FastForward(String branch, String target) implements TableChange {}

  /** EXECUTE CHERRY-PICK, for the Iceberg snapshot with the given id. */
  record CherryPick(long snapshotId) implements TableChange {}

  /** EXECUTE EXPIRE_SNAPSHOTS. */
  record ExpireSnapshots(Expiry expiry) implements TableChange {}

  /**
   * Selects the snapshots that EXPIRE_SNAPSHOTS removes. Times are unparsed strings, as written in
   * the statement.
   */
  sealed interface Expiry {
    /** Removes the snapshots that have expired according to the table's retention properties. */
    record ByProperties() implements Expiry {}

    /** Keeps the given number of most recent snapshots. */
    record RetainLast(int count) implements Expiry {}

    record OlderThan(String time) implements Expiry {}

    record Between(String from, String to) implements Expiry {}

    record ByIds(List<Long> ids) implements Expiry {
      public ByIds {
        ids = List.copyOf(ids);
      }
    }
  }

  /** EXECUTE DELETE ORPHAN-FILES [OLDER THAN ('time')]. */
  record DeleteOrphanFiles(Optional<String> olderThan) implements TableChange {}

  /** EXECUTE REWRITE_MANIFESTS. */
  record RewriteManifests() implements TableChange {}

  /**
   * The new owner of an object.
   *
   * @param kind USER, GROUP or ROLE
   */
  record Owner(String kind, String name) {}

  /** The change that ALTER DATABASE makes. */
  sealed interface DatabaseChange {}

  record SetDatabaseProperties(Map<String, String> properties) implements DatabaseChange {
    public SetDatabaseProperties {
      properties = immutableOrderedCopy(properties);
    }
  }

  /** COMMENT ON DATABASE. An empty text removes the comment. */
  record SetDatabaseComment(String comment) implements DatabaseChange {}

  record SetDatabaseOwner(Owner owner) implements DatabaseChange {}

  /**
   * SET LOCATION and SET MANAGEDLOCATION.
   *
   * @param managed true for SET MANAGEDLOCATION, which sets the directory for the database's
   *     managed tables
   */
  record SetDatabaseLocation(String location, boolean managed) implements DatabaseChange {}

  private static <K> Map<K, String> immutableOrderedCopy(Map<K, String> map) {
    return java.util.Collections.unmodifiableMap(new LinkedHashMap<>(map));
  }
}
