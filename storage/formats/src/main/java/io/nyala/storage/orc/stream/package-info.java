/**
 * Decodes ORC streams, the encoded byte sequences of a column, into vectors, one batch at a time.
 * The package {@code io.nyala.storage.orc} decides which streams and row groups are read.
 *
 * <p>The decoders validate their input. A damaged stream causes a {@link
 * io.nyala.storage.orc.stream.CorruptStreamException}, never an endless loop or an allocation that
 * is much larger than the bytes that were read.
 *
 * <p>Read {@link io.nyala.storage.orc.stream.ByteWindow} first, then {@link
 * io.nyala.storage.orc.stream.OrcColumnDecoder} and {@link
 * io.nyala.storage.orc.stream.NullableColumnDecoder}. A nested column is decoded by a tree of such
 * objects, one for each child column.
 */
@NullMarked
package io.nyala.storage.orc.stream;

import org.jspecify.annotations.NullMarked;
