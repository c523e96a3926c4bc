/**
 * Authorizes and runs the statements EXPORT TABLE and IMPORT. The code that reads and writes the
 * export directory is in {@code io.nyala.storage.export}. Read {@link
 * io.nyala.server.export.TableExportStatements} first.
 */
@NullMarked
package io.nyala.server.export;

import org.jspecify.annotations.NullMarked;
