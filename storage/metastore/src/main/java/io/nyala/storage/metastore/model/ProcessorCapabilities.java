package io.nyala.storage.metastore.model;

import static org.apache.hadoop.hive.metastore.api.hive_metastoreConstants.ACCESSTYPE_NONE;
import static org.apache.hadoop.hive.metastore.api.hive_metastoreConstants.ACCESSTYPE_READONLY;
import static org.apache.hadoop.hive.metastore.api.hive_metastoreConstants.ACCESSTYPE_WRITEONLY;

import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.List;
import org.apache.hadoop.hive.metastore.api.Table;

/**
 * Lists the table features (capabilities) that Nyala declares to the metastore, and checks the
 * access type that the metastore returns for a table. "Processor" is the metastore's word for a
 * query engine. The metastore compares the declared features with those that a table requires, and
 * sets the table's access type, such as read-only (MetastoreDefaultTransformer in Hive 4.0.1). The
 * metastore does not enforce the access type, so the client must check it. Hive 3.1 sets no access
 * type.
 */
public final class ProcessorCapabilities {
  /**
   * The capabilities that Nyala declares. If a client does not declare them, the metastore modifies
   * the table definitions that it returns, or refuses to create tables.
   */
  public static final List<String> DECLARED_CAPABILITIES =
      List.of(
          "EXTREAD",
          "EXTWRITE",
          "HIVEBUCKET2",
          "HIVEFULLACIDREAD",
          "HIVEFULLACIDWRITE",
          "HIVEMANAGEDINSERTREAD",
          "HIVEMANAGEDINSERTWRITE",
          "HIVEMANAGESTATS",
          "HIVECACHEINVALIDATE",
          "HIVESQL",
          "CONNECTORREAD",
          "CONNECTORWRITE");

  /** The name under which Nyala declares its capabilities. */
  public static final String PROCESSOR_NAME = "nyala";

  private ProcessorCapabilities() {}

  /**
   * Throws NOT_SUPPORTED unless a table's access type allows reading or writing its rows. Views and
   * materialized views are not checked. The access type of a view never allows writing, and only
   * describes how Hive maintains the view.
   */
  public static void requireAccess(Table table, boolean isWrite) {
    boolean view =
        TableKind.VIRTUAL_VIEW.name().equals(table.getTableType())
            || TableKind.MATERIALIZED_VIEW.name().equals(table.getTableType());
    byte access = table.getAccessType();
    if (!view
        && (access == ACCESSTYPE_NONE
            || access == (isWrite ? ACCESSTYPE_READONLY : ACCESSTYPE_WRITEONLY))) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Table "
              + table.getDbName()
              + "."
              + table.getTableName()
              + " cannot be "
              + (isWrite ? "written" : "read")
              + ": the metastore requires capabilities that Nyala does not have. Use a query engine"
              + " that has the capabilities listed in the table property OBJCAPABILITIES");
    }
  }
}
