/**
 * Reads the catalog in the Hive Metastore: tables with their partitions, constraints, functions and
 * owners. Tables are cached, and the notification log of the metastore reports which tables
 * changed. This package also manages the metastore's locks and transactions. Data files are not
 * read or written here.
 *
 * <p>The connections are in {@code metastore.client}, the types of the stored objects in {@code
 * metastore.model}, and the code that changes the catalog in {@code metastore.edit}. Read {@link
 * io.nyala.storage.metastore.MetastoreCatalog} first.
 */
@NullMarked
package io.nyala.storage.metastore;

import org.jspecify.annotations.NullMarked;
