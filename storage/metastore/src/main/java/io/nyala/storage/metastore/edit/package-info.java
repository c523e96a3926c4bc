/**
 * Changes the catalog in the Hive Metastore: databases, tables, partitions, materialized views and
 * statistics. Callers must have authorized the change. Directories of tables are created and
 * removed here only when {@linkplain io.nyala.storage.hdfs.HdfsAccess#isImpersonating
 * impersonation} is on. Read {@link io.nyala.storage.metastore.edit.CatalogEditor} first.
 */
@NullMarked
package io.nyala.storage.metastore.edit;

import org.jspecify.annotations.NullMarked;
