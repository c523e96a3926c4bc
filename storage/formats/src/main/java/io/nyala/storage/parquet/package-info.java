/**
 * Reads and writes Parquet files. The Parquet library reads footers, statistics and indexes,
 * selects the rows that may match, and encodes written files. This package reads the pages, and
 * {@link io.nyala.storage.parquet.page} decodes them. Read {@link
 * io.nyala.storage.parquet.ParquetReaders} first, then {@link
 * io.nyala.storage.parquet.ParquetColumnResolver}.
 */
@NullMarked
package io.nyala.storage.parquet;

import org.jspecify.annotations.NullMarked;
