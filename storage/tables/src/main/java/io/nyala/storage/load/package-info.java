/**
 * Finds the files that LOAD DATA moves into a table, and inspects their content to check that they
 * have the table's format. Keeps the files that clients send until they are loaded. The files are
 * moved by {@code io.nyala.storage.commit}. Read {@link io.nyala.storage.load.SourceFiles} first.
 */
@NullMarked
package io.nyala.storage.load;

import org.jspecify.annotations.NullMarked;
