/**
 * Creates and drops tables. Also validates the columns, formats, constraints and tags of tables.
 * Changes of existing tables are in {@code ddl.alter}, which uses these checks, too. Read {@link
 * io.nyala.server.ddl.table.TableStatements} first.
 */
@NullMarked
package io.nyala.server.ddl.table;

import org.jspecify.annotations.NullMarked;
