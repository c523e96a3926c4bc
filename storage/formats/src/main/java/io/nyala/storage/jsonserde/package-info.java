/**
 * Gives lines of JSON the meaning that the SerDes of third parties give them. A line is rewritten
 * into plain JSON with one member for each column; the package {@code text} turns that into
 * vectors. Start with {@link io.nyala.storage.jsonserde.JsonSerde}.
 */
@NullMarked
package io.nyala.storage.jsonserde;

import org.jspecify.annotations.NullMarked;
