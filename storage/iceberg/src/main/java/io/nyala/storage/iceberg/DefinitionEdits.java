package io.nyala.storage.iceberg;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.PartitionTransform;
import io.nyala.spi.catalog.TableTags;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.PartitionField;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.UpdatePartitionSpec;
import org.apache.iceberg.UpdateSchema;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.mapping.MappedFields;
import org.apache.iceberg.mapping.NameMapping;
import org.apache.iceberg.mapping.NameMappingParser;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/**
 * Changes the columns, the partitioning and the properties of an Iceberg table. No data file is
 * read or written. The parameter {@code authorizedColumns} holds the columns that the table had
 * when the statement was authorized. A method with this parameter fails with STALE_SNAPSHOT if the
 * table's columns have changed since then.
 */
public final class DefinitionEdits {
  private final IcebergEdit edit;

  DefinitionEdits(IcebergEdit edit) {
    this.edit = edit;
  }

  /**
   * The new definition of one column.
   *
   * @param oldName the column's name before the change
   * @param movesToFirst whether the column moves to the first position
   * @param afterColumn the name of the column after which the changed column is placed (the AFTER
   *     clause); empty if there is no such clause
   * @param addedTagsByColumn the security tags to add in the same commit, by column name
   */
  public record ColumnChange(
      String oldName,
      Column definition,
      boolean movesToFirst,
      Optional<String> afterColumn,
      Map<String, Set<String>> addedTagsByColumn) {}

  /** Adds columns after the last column. The new columns are NULL in existing rows. */
  public void addColumns(List<Column> authorizedColumns, List<Column> added) {
    changeSchema(
        authorizedColumns,
        Map.of(),
        (table, update) ->
            added.forEach(
                column ->
                    update.addColumn(
                        /* parent= */ null,
                        column.name(),
                        IcebergSchemas.toIcebergType(column),
                        column.comment().isEmpty() ? null : column.comment())));
  }

  /**
   * Drops columns. If a column is later added under the name of a dropped column, the old values do
   * not reappear.
   */
  public void dropColumns(List<Column> authorizedColumns, List<String> names) {
    changeSchema(
        authorizedColumns,
        Map.of(),
        (table, update) -> {
          for (String name : names) {
            NestedField field = findColumn(table.schema(), name);
            requireNeverPartitionedBy(table, field);
            update.deleteColumn(field.name());
          }
        });
  }

  /**
   * Refuses to drop a column that is the source of a current or former partition field. Older
   * versions of Iceberg's library, such as the one in Hive 4.0, would be unable to read the table
   * after such a drop.
   */
  private void requireNeverPartitionedBy(Table table, NestedField column) {
    Set<Integer> ids = TypeUtil.indexById(new Schema(column).asStruct()).keySet();
    if (table.specs().values().stream()
        .flatMap(spec -> spec.fields().stream())
        .anyMatch(field -> ids.contains(field.sourceId()))) {
      throw edit.alterError(
          "The column "
              + column.name()
              + " cannot be dropped, because the table is or was partitioned by it");
    }
  }

  /** Renames, moves or widens a column, and sets its comment. */
  public void changeColumn(List<Column> authorizedColumns, ColumnChange change) {
    changeSchema(
        authorizedColumns,
        change.addedTagsByColumn(),
        (table, update) -> {
          NestedField field = findColumn(table.schema(), change.oldName());
          Column definition = change.definition();
          changeType(table.schema(), field, IcebergSchemas.toIcebergType(definition), update);
          update.updateColumnDoc(
              field.name(), definition.comment().isEmpty() ? null : definition.comment());
          if (change.movesToFirst()) {
            update.moveFirst(field.name());
          }
          change
              .afterColumn()
              .ifPresent(
                  other ->
                      update.moveAfter(field.name(), findColumn(table.schema(), other).name()));
          if (!definition.name().equals(change.oldName())) {
            update.renameColumn(field.name(), definition.name());
          }
        });
  }

  /** Changes the type of a column or of a nested field. */
  private void changeType(Schema schema, NestedField field, Type type, UpdateSchema update) {
    if (IcebergTypes.toSqlType(field.type()).equals(IcebergTypes.toSqlType(type))) {
      return;
    }
    String path = schema.findColumnName(field.fieldId());
    if (type.isPrimitiveType()
        && TypeUtil.isPromotionAllowed(field.type(), type.asPrimitiveType())) {
      update.updateColumn(path, type.asPrimitiveType());
    } else if (keepsNestedFields(field.type(), type)) {
      List<NestedField> before = field.type().asNestedType().fields();
      List<NestedField> after = type.asNestedType().fields();
      for (int i = 0; i < after.size(); i++) {
        if (i < before.size()) {
          changeType(schema, before.get(i), after.get(i).type(), update);
        } else {
          update.addColumn(path, after.get(i).name(), after.get(i).type());
        }
      }
    } else {
      throw edit.alterError(
          "Column "
              + path
              + " cannot change from "
              + IcebergTypes.toSqlType(field.type()).hiveName()
              + " to "
              + IcebergTypes.toSqlType(type).hiveName()
              + ". The only supported changes are INT to BIGINT, FLOAT to DOUBLE, an increase of a DECIMAL's precision, and new fields at the end of a STRUCT. The keys of a MAP cannot change");
    }
  }

  /**
   * Returns whether a nested type begins with the same fields as before, and a map has the same
   * keys.
   */
  private static boolean keepsNestedFields(Type before, Type after) {
    if (!before.isNestedType() || before.typeId() != after.typeId()) {
      return false;
    }
    if (before.isMapType()) {
      return IcebergTypes.toSqlType(before.asMapType().keyType())
          .equals(IcebergTypes.toSqlType(after.asMapType().keyType()));
    }
    List<String> names =
        before.asNestedType().fields().stream().map(IcebergTypes::lowerCaseName).toList();
    return names.equals(
        after.asNestedType().fields().stream()
            .limit(names.size())
            .map(IcebergTypes::lowerCaseName)
            .toList());
  }

  private NestedField findColumn(Schema schema, String name) {
    return schema.columns().stream()
        .filter(field -> IcebergTypes.lowerCaseName(field).equals(name))
        .findFirst()
        .orElseThrow(() -> edit.alterError("The table has no column " + name));
  }

  private void changeSchema(
      List<Column> authorizedColumns,
      Map<String, Set<String>> addedTags,
      BiConsumer<Table, UpdateSchema> change) {
    edit.runWithRetries(
        parameters ->
            parameters.putAll(new TableTags(parameters).parametersWithAddedTags(addedTags)),
        table -> {
          if (!IcebergTypes.columns(table.schema()).equals(authorizedColumns)) {
            throw new NyalaException(
                ErrorCode.STALE_SNAPSHOT,
                "The columns of table "
                    + edit.tableName()
                    + " were changed while the statement ran; run the statement again");
          }
          Transaction transaction = table.newTransaction();
          UpdateSchema update = transaction.updateSchema();
          change.accept(table, update);
          update.commit();
          restoreNameMapping(table, transaction);
          transaction.commitTransaction();
        });
  }

  /**
   * Restores the table's previous name mapping if a schema change has moved a name to another
   * field. The name mapping translates the column names in imported files to field ids, because
   * those files store no ids. When a new or renamed column takes the former name of another column,
   * Iceberg's library reassigns that name (MappingUtil.update). Without this method, the new or
   * renamed column would show the other column's values from imported files.
   */
  private static void restoreNameMapping(Table before, Transaction transaction) {
    String old = before.properties().get(TableProperties.DEFAULT_NAME_MAPPING);
    String updated = transaction.table().properties().get(TableProperties.DEFAULT_NAME_MAPPING);
    if (old != null
        && !keepsAllMappedNames(
            NameMappingParser.fromJson(updated),
            NameMappingParser.fromJson(old).asMappedFields())) {
      transaction.updateProperties().set(TableProperties.DEFAULT_NAME_MAPPING, old).commit();
    }
  }

  private static boolean keepsAllMappedNames(NameMapping mapping, MappedFields expected) {
    return expected.fields().stream()
        .filter(field -> field.id() != null)
        .allMatch(
            field ->
                mapping.find(field.id()) != null
                    && mapping.find(field.id()).names().containsAll(field.names())
                    && (field.nestedMapping() == null
                        || keepsAllMappedNames(mapping, field.nestedMapping())));
  }

  /** Sets the partition spec for future writes. Existing files keep their old partitioning. */
  public void setPartitioning(List<PartitionTransform> transforms) {
    edit.runWithRetries(
        table -> {
          List<PartitionField> missing =
              new ArrayList<>(IcebergSchemas.toPartitionSpec(table.schema(), transforms).fields());
          UpdatePartitionSpec update = table.updateSpec();
          for (PartitionField field : table.spec().fields()) {
            if (!missing.removeIf(wanted -> isSameField(wanted, field))
                && !field.transform().isVoid()) {
              update.removeField(field.name());
            }
          }
          for (PartitionField field : missing) {
            String column = table.schema().findColumnName(field.sourceId());
            update.addField(Expressions.transform(column, field.transform()));
          }
          update.commit();
        });
  }

  private static boolean isSameField(PartitionField left, PartitionField right) {
    return left.sourceId() == right.sourceId()
        && left.transform().toString().equals(right.transform().toString());
  }

  /**
   * Sets table properties, and removes the properties whose value is null. The caller must have
   * checked the changes with {@link IcebergProperties}. Security tags are stored only in the
   * metastore, so this method removes any changed tag from the metadata file. Otherwise a commit by
   * another engine would copy stale tags from that file back to the metastore.
   */
  public void changeProperties(Map<String, ? extends @Nullable String> changes) {
    edit.runWithRetries(
        parameters ->
            changes.forEach(
                (name, value) -> {
                  if (value == null) {
                    parameters.remove(MetastoreEntry.toMetastoreParameterName(name));
                  } else if (!name.equals(IcebergProperties.FORMAT_VERSION_PROPERTY)) {
                    parameters.put(MetastoreEntry.toMetastoreParameterName(name), value);
                  }
                }),
        table -> commitProperties(table, changes));
  }

  private static void commitProperties(
      BaseTable table, Map<String, ? extends @Nullable String> changes) {
    TableMetadata base = table.operations().current();
    Map<String, String> updated = new HashMap<>();
    Set<String> removed = new HashSet<>();
    changes.forEach(
        (name, value) -> {
          if (value == null || TableTags.isTagParameter(name)) {
            removed.add(MetastoreEntry.toIcebergPropertyName(name));
          } else {
            updated.put(MetastoreEntry.toIcebergPropertyName(name), value);
          }
        });
    String version = updated.remove(IcebergProperties.FORMAT_VERSION_PROPERTY);
    // Do not use UpdateProperties: it would skip the commit if only metastore parameters change.
    TableMetadata next =
        TableMetadata.buildFrom(base)
            .setProperties(updated)
            .removeProperties(removed)
            .upgradeFormatVersion(
                version == null ? base.formatVersion() : Integer.parseInt(version))
            .build();
    table.operations().commit(base, next);
  }
}
