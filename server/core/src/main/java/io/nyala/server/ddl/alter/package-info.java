/**
 * Implements ALTER TABLE, ALTER VIEW and TRUNCATE TABLE. Changes that move partitions or the
 * directory of a table are in the package {@code ddl.partition}. Read {@link
 * io.nyala.server.ddl.alter.AlterStatements} first.
 */
@NullMarked
package io.nyala.server.ddl.alter;

import org.jspecify.annotations.NullMarked;
