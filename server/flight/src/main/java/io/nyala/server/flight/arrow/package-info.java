/**
 * Converts between Nyala's types and vectors and those of Arrow: results to record batches, and
 * Arrow values to the parameters of a statement. Calls, sessions and memory limits do not belong
 * here. Read {@link io.nyala.server.flight.arrow.ArrowResultEncoder} first.
 */
@NullMarked
package io.nyala.server.flight.arrow;

import org.jspecify.annotations.NullMarked;
