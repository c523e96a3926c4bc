/**
 * Decodes Parquet pages: the bytes of a page become the arrays of vectors, one batch at a time.
 * Which pages are read is decided in {@code io.nyala.storage.parquet}.
 *
 * <p>The decoders validate their input. A damaged page causes a {@link
 * io.nyala.storage.parquet.page.CorruptPageException}, never an endless loop or an allocation that
 * is out of proportion to the page's size.
 *
 * <p>Read {@link io.nyala.storage.parquet.page.ParquetColumnDecoder} first, then {@link
 * io.nyala.storage.parquet.page.PageValues}. For nested columns, begin with {@link
 * io.nyala.storage.parquet.page.Nesting}.
 */
@NullMarked
package io.nyala.storage.parquet.page;

import org.jspecify.annotations.NullMarked;
