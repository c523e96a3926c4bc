/**
 * Distributes the rows of a write to staging files, by partition and bucket. This package serves
 * all file formats; the file writers themselves are in the package of each format. The package
 * {@code io.nyala.storage.commit} later makes the files visible to readers. Read {@link
 * io.nyala.storage.sink.HdfsBatchSinkFactory} first.
 */
@NullMarked
package io.nyala.storage.sink;

import org.jspecify.annotations.NullMarked;
