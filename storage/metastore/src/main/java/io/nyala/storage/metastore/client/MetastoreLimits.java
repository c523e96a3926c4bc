package io.nyala.storage.metastore.client;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.hive.metastore.api.Database;
import org.apache.hadoop.hive.metastore.api.FieldSchema;
import org.apache.hadoop.hive.metastore.api.Function;
import org.apache.hadoop.hive.metastore.api.Partition;
import org.apache.hadoop.hive.metastore.api.SerDeInfo;
import org.apache.hadoop.hive.metastore.api.StorageDescriptor;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.thrift.TBase;
import org.apache.thrift.TFieldIdEnum;
import org.apache.thrift.meta_data.FieldMetaData;
import org.jspecify.annotations.Nullable;

/**
 * Rejects strings that are too long for the metastore's database. The metastore itself would retry
 * for 20 seconds and then return an error that only quotes its failed internal SQL statement. The
 * length limits come from Hive 4.0's schema ({@code hive-schema-4.0.0.derby.sql}).
 */
final class MetastoreLimits {
  private static final int MAX_TEXT_LENGTH = 4_000;
  private static final int MAX_COLUMN_NAME_LENGTH = 767;
  private static final int MAX_PARTITION_NAME_LENGTH = 767;
  private static final int MAX_PARTITION_VALUE_LENGTH = 256;
  private static final int MAX_TABLE_NAME_LENGTH = 256;

  /** The limit for the names of databases, partition columns and functions. */
  private static final int MAX_IDENTIFIER_LENGTH = 128;

  private static final int MAX_PROPERTY_KEY_LENGTH = 256;
  private static final int MAX_DATABASE_PROPERTY_KEY_LENGTH = 180;

  /** Name prefixes of the Thrift methods that store data in the metastore. */
  private static final List<String> STORING_CALL_PREFIXES =
      List.of("create_", "alter_", "add_", "append_", "rename_");

  private MetastoreLimits() {}

  /**
   * Checks the lengths of all strings that a call would store.
   *
   * @throws NyalaException DDL_FAILED if a string is too long
   */
  static void check(String method, TBase<?, ?> arguments) {
    if (STORING_CALL_PREFIXES.stream().anyMatch(method::startsWith)) {
      checkValue(arguments);
    }
  }

  private static void checkValue(@Nullable Object value) {
    if (value instanceof Collection<?> values) {
      values.forEach(MetastoreLimits::checkValue);
    } else if (value instanceof TBase<?, ?> struct) {
      checkStringLengths(struct);
      checkFields(struct);
    }
  }

  @SuppressWarnings("unchecked") // each key is a field of the struct's own class
  private static <F extends TFieldIdEnum> void checkFields(TBase<?, F> struct) {
    for (Object field : FieldMetaData.getStructMetaDataMap(struct.getClass()).keySet()) {
      checkValue(struct.getFieldValue((F) field));
    }
  }

  private static void checkStringLengths(TBase<?, ?> struct) {
    if (struct instanceof Database database) {
      requireMaxLength("name of the database", database.getName(), MAX_IDENTIFIER_LENGTH);
      requireMaxLength("comment of the database", database.getDescription(), MAX_TEXT_LENGTH);
      requireMaxLength("location of the database", database.getLocationUri(), MAX_TEXT_LENGTH);
      checkPropertyKeyLengths(database.getParameters(), MAX_DATABASE_PROPERTY_KEY_LENGTH);
      if (database.getParameters() != null) {
        database
            .getParameters()
            .forEach(
                (key, value) ->
                    requireMaxLength("value of the property " + key, value, MAX_TEXT_LENGTH));
      }
    } else if (struct instanceof Table table) {
      requireMaxLength("name of the table", table.getTableName(), MAX_TABLE_NAME_LENGTH);
      checkPropertyKeyLengths(table.getParameters(), MAX_PROPERTY_KEY_LENGTH);
      if (table.getPartitionKeys() != null) {
        for (FieldSchema key : table.getPartitionKeys()) {
          requireMaxLength("name of the partition column", key.getName(), MAX_IDENTIFIER_LENGTH);
        }
      }
    } else if (struct instanceof FieldSchema column) {
      requireMaxLength("name of the column", column.getName(), MAX_COLUMN_NAME_LENGTH);
      requireMaxLength(
          "comment of the column " + column.getName(), column.getComment(), MAX_TEXT_LENGTH);
    } else if (struct instanceof Partition partition) {
      partition
          .getValues()
          .forEach(value -> requireMaxLength("partition value", value, MAX_PARTITION_VALUE_LENGTH));
      requireMaxLength(
          "name of the partition",
          String.join("/", partition.getValues()),
          MAX_PARTITION_NAME_LENGTH);
      checkPropertyKeyLengths(partition.getParameters(), MAX_PROPERTY_KEY_LENGTH);
    } else if (struct instanceof StorageDescriptor storage) {
      requireMaxLength("location", storage.getLocation(), MAX_TEXT_LENGTH);
    } else if (struct instanceof SerDeInfo serDe) {
      requireMaxLength("name of the SerDe", serDe.getSerializationLib(), MAX_TEXT_LENGTH);
      checkPropertyKeyLengths(serDe.getParameters(), MAX_PROPERTY_KEY_LENGTH);
    } else if (struct instanceof Function function) {
      requireMaxLength("name of the function", function.getFunctionName(), MAX_IDENTIFIER_LENGTH);
      requireMaxLength("class of the function", function.getClassName(), MAX_TEXT_LENGTH);
    }
  }

  private static void checkPropertyKeyLengths(@Nullable Map<String, String> properties, int limit) {
    if (properties != null) {
      properties.keySet().forEach(key -> requireMaxLength("name of the property", key, limit));
    }
  }

  private static void requireMaxLength(String fieldDescription, @Nullable String text, int limit) {
    if (text != null && text.length() > limit) {
      throw HiveErrors.ddlTaskError(
          ErrorCode.DDL_FAILED,
          HiveErrors.formatMetastoreException(
              "InvalidObjectException",
              "The "
                  + fieldDescription
                  + " '"
                  + text.substring(0, 40)
                  + "...' has "
                  + text.length()
                  + " characters; the metastore keeps at most "
                  + limit));
    }
  }
}
