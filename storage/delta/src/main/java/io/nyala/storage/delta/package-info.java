/** Reads Delta Lake tables. */
@NullMarked
package io.nyala.storage.delta;

import org.jspecify.annotations.NullMarked;
