/**
 * Encodes the pages of the most common Parquet columns, many values at a time. The Parquet library
 * encodes all other columns value by value, and writes headers, indexes and footers for both. The
 * encodings follow Encodings.md of the project parquet-format. Read {@link
 * io.nyala.storage.parquet.encode.ChunkEncoder} first.
 */
@NullMarked
package io.nyala.storage.parquet.encode;

import org.jspecify.annotations.NullMarked;
