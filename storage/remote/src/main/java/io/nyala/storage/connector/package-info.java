/**
 * Presents the tables of other database servers as JDBC tables. Nyala reaches these servers through
 * connectors, which are Hive 4's named connections. Connections and SQL are handled in {@code
 * io.nyala.storage.jdbc}, and privileges in {@code io.nyala.server.remote}. Read {@link
 * io.nyala.storage.connector.ConnectorTables} first.
 */
@NullMarked
package io.nyala.storage.connector;

import org.jspecify.annotations.NullMarked;
