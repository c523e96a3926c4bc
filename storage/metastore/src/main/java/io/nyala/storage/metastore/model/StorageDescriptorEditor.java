package io.nyala.storage.metastore.model;

import io.nyala.spi.catalog.BucketSpec;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.hive.metastore.api.Order;
import org.apache.hadoop.hive.metastore.api.SerDeInfo;
import org.apache.hadoop.hive.metastore.api.SkewedInfo;
import org.apache.hadoop.hive.metastore.api.StorageDescriptor;

/** Applies changes to one storage descriptor of the metastore, in place. */
public final class StorageDescriptorEditor {
  private final StorageDescriptor descriptor;

  public StorageDescriptorEditor(StorageDescriptor descriptor) {
    this.descriptor = descriptor;
  }

  private SerDeInfo serde() {
    if (descriptor.getSerdeInfo() == null) {
      descriptor.setSerdeInfo(new SerDeInfo());
    }
    return descriptor.getSerdeInfo();
  }

  /** Adds serde properties. An existing property with the same name is replaced. */
  public void addSerdeProperties(Map<String, String> properties) {
    Map<String, String> all = StorageFormats.withoutNullEntries(serde().getParameters());
    all.putAll(properties);
    serde().setParameters(all);
  }

  public void removeSerdeProperties(List<String> keys) {
    if (serde().getParameters() != null) {
      Map<String, String> remaining = new HashMap<>(serde().getParameters());
      remaining.keySet().removeAll(keys);
      serde().setParameters(remaining);
    }
  }

  /**
   * Sets the serde class and adds the given serde properties. The input and output formats are not
   * changed.
   */
  public void setSerde(String library, Map<String, String> properties) {
    serde().setSerializationLib(library);
    addSerdeProperties(properties);
  }

  /** Sets the file format. The serde properties are kept, as in Hive. */
  public void setFormat(StorageFormat format) {
    descriptor.setInputFormat(format.inputFormat());
    descriptor.setOutputFormat(format.outputFormat());
    serde().setSerializationLib(format.serdeLibrary());
  }

  /** Sets the buckets, or removes them if {@code buckets} is empty. */
  public void setBuckets(Optional<BucketSpec> buckets) {
    descriptor.setNumBuckets(buckets.map(BucketSpec::count).orElse(-1));
    descriptor.setBucketCols(new ArrayList<>(buckets.map(BucketSpec::columns).orElse(List.of())));
    List<Order> orders = new ArrayList<>();
    buckets
        .map(BucketSpec::sortColumns)
        .orElse(List.of())
        .forEach(column -> orders.add(new Order(column.name(), column.descending() ? 0 : 1)));
    descriptor.setSortCols(orders);
  }

  /** Returns the columns of the storage descriptor. */
  public List<Column> columns() {
    return MetastoreObjects.toColumns(descriptor.getCols(), false);
  }

  /**
   * Sets the columns of the storage descriptor. Used for partitions, whose columns may differ from
   * those of their table.
   */
  public void setColumns(List<Column> columns) {
    descriptor.setCols(MetastoreObjects.toFieldSchemas(columns));
  }

  public void clearSortColumns() {
    descriptor.setSortCols(new ArrayList<>());
  }

  /**
   * Sets the SKEWED BY clause. {@code values} has one list for each frequent combination of column
   * values; {@code asDirectories} stands for STORED AS DIRECTORIES.
   */
  public void setSkew(List<String> columns, List<List<String>> values, boolean asDirectories) {
    List<List<String>> copies = new ArrayList<>();
    values.forEach(value -> copies.add(new ArrayList<>(value)));
    descriptor.setSkewedInfo(new SkewedInfo(new ArrayList<>(columns), copies, new HashMap<>()));
    descriptor.setStoredAsSubDirectories(asDirectories);
  }

  /**
   * Sets the directory for each given combination of SKEWED BY values. Other combinations keep
   * their directories.
   */
  public void addSkewedLocations(Map<List<String>, String> locations) {
    if (!descriptor.isSetSkewedInfo()) {
      setSkew(List.of(), List.of(), descriptor.isStoredAsSubDirectories());
    }
    locations.forEach(descriptor.getSkewedInfo()::putToSkewedColValueLocationMaps);
  }

  public void clearStoredAsDirectories() {
    descriptor.setStoredAsSubDirectories(false);
  }
}
