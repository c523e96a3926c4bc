package io.nyala.storage.commit;

import io.nyala.spi.catalog.OwnSerdeProperties;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.commit.log.CommitRecord.PartitionChange;
import io.nyala.storage.commit.log.FormatChange;
import io.nyala.storage.metastore.edit.CatalogEditor;
import io.nyala.storage.metastore.model.HiveProperty;
import io.nyala.storage.metastore.model.MetastoreObjects;
import io.nyala.storage.metastore.model.StorageDescriptorEditor;
import io.nyala.storage.metastore.statistics.StatisticsStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.hadoop.hive.metastore.api.FieldSchema;
import org.apache.hadoop.hive.metastore.api.Partition;

/** Stores the {@link FormatChange}s of a commit in the metastore. Each method is idempotent. */
final class PartitionFormats {
  private PartitionFormats() {}

  /**
   * Returns a format in which the table's TBLPROPERTIES replace the values that they contradict.
   * Files are written by the TBLPROPERTIES, but Hive reads them by their partition's values.
   */
  static StorageFormat asWritten(TableSnapshot table, StorageFormat format) {
    Map<String, String> parameters = table.parameters();
    Map<String, String> properties = new HashMap<>(format.serdeProperties());
    boolean hasDelimiter =
        properties.containsKey("field.delim") || parameters.containsKey("field.delim");
    properties.replaceAll((key, value) ->
        !parameters.getOrDefault(key, value).equals(value)
                && HiveProperty.affectsReadingOfFiles(key)
                && !(hasDelimiter && key.equals("serialization.format"))
                && !OwnSerdeProperties.marks(
                        format.withSerdeProperties(Map.of(key, value)), parameters)
                    .isEmpty()
            ? parameters.get(key)
            : value);
    return properties.equals(format.serdeProperties())
        ? format
        : format.withSerdeProperties(properties);
  }

  static boolean isContradicted(TableSnapshot table, StorageFormat ofPartition) {
    return !asWritten(table, ofPartition).equals(ofPartition);
  }

  static void requireUncontradicted(TableSnapshot table, StorageFormat ofPartition) {
    if (isContradicted(table, ofPartition)) {
      throw new NyalaException(
          ErrorCode.WRONG_FILE_FORMAT,
          "Cannot add rows to a partition of "
              + table.name()
              + ": the TBLPROPERTIES contradict its SERDEPROPERTIES, so Hive would misread them."
              + (table.has(TableCapability.METASTORE_TRANSACTIONS)
                  ? " Copy the rows to a table that has only one of the two values"
                  : " Rewrite the partition with INSERT OVERWRITE first"));
    }
  }

  static void apply(CatalogEditor editor, TableSnapshot table, List<PartitionChange> partitions) {
    alter(
        editor,
        table.name(),
        partitions,
        (stored, change) -> {
          setFormat(stored, change.after());
          stored.getSd().setCols(MetastoreObjects.toFieldSchemas(table.columns()));
          stored.putToParameters(FormatChange.STAMP_PARAMETER, change.queryId());
        });
  }

  /**
   * Restores the formats of the partitions that {@link #apply} has reached, and marks their row
   * counts as unknown. The write has stored no counts for the other partitions.
   */
  static void revert(CatalogEditor editor, TableName table, List<PartitionChange> partitions) {
    alter(
        editor,
        table,
        partitions,
        (stored, change) -> {
          if (stored.isSetParameters()
              && stored.getParameters().remove(FormatChange.STAMP_PARAMETER, change.queryId())) {
            setFormat(stored, change.before());
            for (int i = 0; i < stored.getSd().getColsSize(); i++) {
              FieldSchema column = stored.getSd().getCols().get(i);
              int padded = OwnSerdeProperties.paddedLength(change.before(), i);
              column.setType(padded > 0 ? "char(" + padded + ")" : column.getType());
              OwnSerdeProperties.ownName(change.before().serdeProperties(), column.getName())
                  .ifPresent(column::setName);
            }
            stored.getParameters().remove(StatisticsStore.ROW_COUNT_PARAMETER);
            stored.getParameters().remove(StatisticsStore.ACCURACY_PARAMETER);
          }
        });
  }

  private static void alter(
      CatalogEditor editor,
      TableName table,
      List<PartitionChange> partitions,
      BiConsumer<Partition, FormatChange> edit) {
    Map<String, Consumer<Partition>> edits = new HashMap<>();
    for (PartitionChange partition : partitions) {
      partition
          .formatChange()
          .ifPresent(change -> edits.put(partition.name(), stored -> edit.accept(stored, change)));
    }
    if (!edits.isEmpty()) {
      editor.alterPartitionsAndStampTable(table, edits, FormatChange.STAMP_PARAMETER);
    }
  }

  private static void setFormat(Partition partition, StorageFormat format) {
    new StorageDescriptorEditor(partition.getSd()).setFormat(format);
    Map<String, String> properties = new HashMap<>(format.serdeProperties());
    properties.keySet().removeIf(OwnSerdeProperties::isMark);
    partition.getSd().getSerdeInfo().setParameters(properties);
  }
}
