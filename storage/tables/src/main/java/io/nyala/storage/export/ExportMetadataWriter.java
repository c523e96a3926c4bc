package io.nyala.storage.export;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.storage.metastore.model.MetastoreObjects;
import io.nyala.storage.metastore.model.NewTable;
import io.nyala.storage.partition.PartitionNames;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.hive.metastore.api.Partition;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.thrift.TBase;
import org.apache.thrift.TException;
import org.apache.thrift.TSerializer;
import org.apache.thrift.protocol.TJSONProtocol;

/**
 * Writes the file {@code _metadata} as Hive's EximUtil and TableSerializer do. The file is a JSON
 * object. The table and each partition are stored as strings. Each string holds the metastore's
 * object, serialized with Thrift's JSON protocol.
 */
final class ExportMetadataWriter {
  static final String VERSION_FIELD = "version";
  static final String TABLE_FIELD = "table";
  static final String PARTITIONS_FIELD = "partitions";

  private ExportMetadataWriter() {}

  /** Writes the metadata and closes the stream. All partitions get the format of the table. */
  static void write(ExportedTable export, OutputStream out) throws IOException {
    Table table = toMetastoreTable(export);
    try (JsonGenerator json = new JsonFactory().createGenerator(out)) {
      json.writeStartObject();
      json.writeStringField(VERSION_FIELD, "0.2");
      json.writeStringField(TABLE_FIELD, toThriftJson(table));
      json.writeArrayFieldStart(PARTITIONS_FIELD);
      if (export.table().isPartitioned()) {
        for (PartitionSnapshot partition : export.partitions()) {
          json.writeString(toThriftJson(toMetastorePartition(table, partition)));
        }
      }
      json.writeEndArray();
      json.writeEndObject();
    }
  }

  private static Table toMetastoreTable(ExportedTable export) {
    TableSnapshot table = export.table();
    Map<String, String> parameters = new HashMap<>(table.parameters());
    parameters.putAll(export.transactionalParameters());
    // An external table is exported as MANAGED_TABLE too. The importing user then chooses the type:
    // IMPORT creates a managed table, and IMPORT EXTERNAL an external one.
    return MetastoreObjects.toMetastoreTable(
        new NewTable(
            table.name(),
            false,
            table.owner(),
            Optional.of(table.location()),
            table.storage(),
            table.columns(),
            table.partitionColumns(),
            table.buckets(),
            Optional.of(export.skew()).filter(skew -> !skew.columns().isEmpty()),
            parameters),
        TableKind.MANAGED_TABLE,
        parameters);
  }

  private static Partition toMetastorePartition(Table table, PartitionSnapshot snapshot) {
    Partition partition = new Partition();
    partition.setCatName(table.getCatName());
    partition.setDbName(table.getDbName());
    partition.setTableName(table.getTableName());
    partition.setValues(PartitionNames.parseValues(snapshot.name()));
    partition.setSd(table.getSd().deepCopy());
    partition.getSd().setLocation(snapshot.location());
    partition.setParameters(new HashMap<>());
    return partition;
  }

  private static String toThriftJson(TBase<?, ?> object) throws IOException {
    try {
      return new String(new TSerializer(new TJSONProtocol.Factory()).serialize(object), UTF_8);
    } catch (TException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
