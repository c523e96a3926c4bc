/**
 * Reads files in the container format of the program lzop, and their index files. The package
 * {@code text} finds the lines in the decompressed bytes. Start with {@link
 * io.nyala.storage.lzo.LzopInputStream}.
 */
@NullMarked
package io.nyala.storage.lzo;

import org.jspecify.annotations.NullMarked;
