/**
 * Handles the differences between file systems. This package decides which file systems the server
 * may use, resolves mount tables, and identifies files. It also stages writes to object stores,
 * where a rename would copy the data.
 *
 * <p>Code that opens a file system or impersonates a user belongs in {@code io.nyala.storage.hdfs}.
 * Read {@link io.nyala.storage.filesystem.KnownFileSystems} first; for writes, read {@link
 * io.nyala.storage.filesystem.PendingUploads}.
 */
@NullMarked
package io.nyala.storage.filesystem;

import org.jspecify.annotations.NullMarked;
