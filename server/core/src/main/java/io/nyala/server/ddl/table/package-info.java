/**
 * Creates and drops tables. Also validates the columns, formats, constraints and tags of tables.
 * The statements that alter existing tables are in {@code ddl.alter}; they use the same
 * validations. Read {@link io.nyala.server.ddl.table.TableStatements} first.
 */
@NullMarked
package io.nyala.server.ddl.table;

import org.jspecify.annotations.NullMarked;
