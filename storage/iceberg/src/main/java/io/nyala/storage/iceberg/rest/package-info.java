/**
 * The client for Iceberg REST catalogs. It maps namespaces and tables to SQL names, and handles
 * connections, credentials and commits. The parent package reads and writes the tables' files, in
 * the same way as for tables in the metastore. Read {@link
 * io.nyala.storage.iceberg.rest.RestCatalogs} first.
 *
 * <p>The protocol is specified in Iceberg's {@code open-api/rest-catalog-open-api.yaml}.
 */
@NullMarked
package io.nyala.storage.iceberg.rest;

import org.jspecify.annotations.NullMarked;
