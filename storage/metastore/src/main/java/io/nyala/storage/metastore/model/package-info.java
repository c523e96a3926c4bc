/**
 * Describes the Hive Metastore's data about databases and tables, and translates that data into the
 * types of {@code io.nyala.spi.catalog}. Nothing here calls the metastore. Read {@link
 * io.nyala.storage.metastore.model.MetastoreObjects} first; for file formats, read {@link
 * io.nyala.storage.format.FileFormat}.
 */
@NullMarked
package io.nyala.storage.metastore.model;

import org.jspecify.annotations.NullMarked;
