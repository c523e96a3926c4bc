/**
 * Writes batches into staging files, one for each partition and bucket, in every format that Nyala
 * writes. The writers themselves belong to the packages of the file formats. The package {@code
 * io.nyala.storage.commit} later makes the files visible to readers. Read {@link
 * io.nyala.storage.sink.HdfsBatchSinkFactory} first.
 */
@NullMarked
package io.nyala.storage.sink;

import org.jspecify.annotations.NullMarked;
