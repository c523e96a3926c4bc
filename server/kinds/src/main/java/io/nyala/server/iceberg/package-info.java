/**
 * What only Iceberg tables have in the server: branches, tags, conversion, and their own handlers
 * of common statements. The table format itself is in {@code io.nyala.storage.iceberg}. Only the
 * launcher depends on this package. Read {@link io.nyala.server.iceberg.IcebergStatements} first.
 */
@NullMarked
package io.nyala.server.iceberg;

import org.jspecify.annotations.NullMarked;
