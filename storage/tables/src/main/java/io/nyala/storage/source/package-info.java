/**
 * Opens the reader for a split of a file in any format, and reads ahead on I/O threads. The readers
 * themselves belong to the packages of the file formats. Read {@link
 * io.nyala.storage.source.HdfsBatchSourceFactory} first.
 */
@NullMarked
package io.nyala.storage.source;

import org.jspecify.annotations.NullMarked;
