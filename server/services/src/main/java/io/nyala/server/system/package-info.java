/**
 * The tables of the database {@code sys}, which show the server's own state: access policies,
 * sessions, the audit log, queries, executors and the tables of the metastore. Each table's columns
 * are declared beside the code that produces its rows. The code that scans system tables is in the
 * storage module. Read {@link io.nyala.server.system.SystemCatalog} first.
 */
@NullMarked
package io.nyala.server.system;

import org.jspecify.annotations.NullMarked;
