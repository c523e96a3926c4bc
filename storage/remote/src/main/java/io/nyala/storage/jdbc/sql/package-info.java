/**
 * Translates parts of plans to the SQL of another database. A part is translated only if that
 * database returns the same result as Hive would. Read {@link
 * io.nyala.storage.jdbc.sql.SelectTranslator} first. Nothing here uses the network.
 */
@NullMarked
package io.nyala.storage.jdbc.sql;

import org.jspecify.annotations.NullMarked;
