/**
 * The directory format of Hive's EXPORT TABLE and IMPORT: the file {@code _metadata}, and the data
 * files beside it. Privileges are checked by the statements in {@code io.nyala.server.export}, not
 * here. Read {@link io.nyala.storage.export.ExportDirectory} first.
 */
@NullMarked
package io.nyala.storage.export;

import org.jspecify.annotations.NullMarked;
