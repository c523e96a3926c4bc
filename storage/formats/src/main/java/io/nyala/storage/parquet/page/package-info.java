/**
 * Decodes Parquet pages into vectors, one batch at a time. The package {@code
 * io.nyala.storage.parquet} decides which pages are read.
 *
 * <p>The decoders validate their input. A damaged page causes a {@link
 * io.nyala.storage.parquet.page.CorruptPageException}, never an endless loop or an allocation that
 * is out of proportion to the page's size.
 *
 * <p>Read {@link io.nyala.storage.parquet.page.ParquetColumnDecoder} first, then {@link
 * io.nyala.storage.parquet.page.PageValueDecoder}. For nested columns, begin with {@link
 * io.nyala.storage.parquet.page.NestedTypeNode}.
 */
@NullMarked
package io.nyala.storage.parquet.page;

import org.jspecify.annotations.NullMarked;
