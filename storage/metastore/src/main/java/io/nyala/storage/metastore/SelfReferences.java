package io.nyala.storage.metastore;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.storage.metastore.client.MetastoreCall;
import io.nyala.storage.metastore.client.MetastoreClient;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.hadoop.hive.metastore.api.FieldSchema;
import org.apache.hadoop.hive.metastore.api.NoSuchObjectException;
import org.apache.hadoop.hive.metastore.api.SQLForeignKey;
import org.apache.hadoop.hive.metastore.api.SQLUniqueConstraint;
import org.apache.hadoop.hive.metastore.api.SerDeInfo;
import org.apache.hadoop.hive.metastore.api.StorageDescriptor;
import org.apache.hadoop.hive.metastore.api.Table;

/**
 * Restores a foreign key that refers to its own table. The metastore accepts such a key only in a
 * call that creates a table, and looks for the referenced key among the keys of that call
 * (ObjectStore.addForeignKeys). The new table can be another one. So the call creates an empty view
 * with such a key, the carrier, which is dropped afterwards.
 */
record SelfReferences(MetastoreClient client, ConstraintNote note) {
  /** The name is the same in each attempt, so that recovery finds the carrier after a crash. */
  private String carrierName() {
    return "nyala_key_"
        + UUID.nameUUIDFromBytes(note.id().getBytes(UTF_8)).toString().replace("-", "");
  }

  /** Adds the key. The caller checks that the table has the referenced key. */
  void add(DeclaredConstraint key) {
    carry(key, ConstraintStore.toForeignKeys(key.table(), key.constraint()));
  }

  /** Checks that the metastore accepts the carrier of a key. */
  void requireAddable(DeclaredConstraint key) {
    carry(key, List.of());
  }

  private void carry(DeclaredConstraint key, List<SQLForeignKey> parts) {
    List<String> columns = key.constraint().referencedColumns();
    StorageDescriptor storage = new StorageDescriptor();
    storage.setSerdeInfo(new SerDeInfo());
    storage.setCols(columns.stream().map(name -> new FieldSchema(name, "string", null)).toList());
    Table carrier = new Table();
    carrier.setDbName(key.table().database());
    carrier.setTableName(carrierName());
    carrier.setTableType(TableKind.VIRTUAL_VIEW.name());
    carrier.setSd(storage);
    // Other engines can list the view, and expect a text.
    carrier.setViewOriginalText(
        columns.stream()
            .map(name -> "'' AS `" + name.replace("`", "``") + "`")
            .collect(Collectors.joining(", ", "SELECT ", "")));
    carrier.setViewExpandedText(carrier.getViewOriginalText());
    List<SQLUniqueConstraint> unique =
        ConstraintStore.toUniqueConstraints(
            new TableName(carrier.getDbName(), carrierName()),
            key.constraint().withName(carrierName()));
    unique.forEach(part -> part.setColumn_name(columns.get(part.getKey_seq() - 1)));
    client.callAtMostOnce(
        "restore a foreign key of " + key.table(),
        MetastoreCall.of(
            c ->
                c.create_table_with_constraints(
                    carrier, List.of(), parts, unique, List.of(), List.of(), List.of())));
    dropCarrier(key);
  }

  /** Drops the carriers of earlier attempts, even if the tables of their keys are gone. */
  void dropCarriers() {
    note.before().stream().filter(DeclaredConstraint::refersToOwnTable).forEach(this::dropCarrier);
  }

  private void dropCarrier(DeclaredConstraint key) {
    client.callIdempotent(
        "drop " + carrierName(),
        c -> {
          try {
            c.drop_table(key.table().database(), carrierName(), false);
            return true;
          } catch (NoSuchObjectException e) {
            return false;
          }
        });
  }
}
