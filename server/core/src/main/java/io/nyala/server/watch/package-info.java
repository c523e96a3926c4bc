/**
 * Defines the listeners through which metrics and lineage collectors observe statements from start
 * to end. The package {@code operation} calls the listeners without depending on their
 * implementations. Read {@link io.nyala.server.watch.StatementWatch} first.
 */
@NullMarked
package io.nyala.server.watch;

import org.jspecify.annotations.NullMarked;
