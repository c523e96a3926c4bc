/**
 * Connects to the Hive Metastore, and handles authentication, retries, length limits and errors.
 * {@link io.nyala.storage.metastore.client.CatalogRouter} stands above the connections, and selects
 * the source of each table, so callers need not know where a table is kept. Read that class first.
 */
@NullMarked
package io.nyala.storage.metastore.client;

import org.jspecify.annotations.NullMarked;
