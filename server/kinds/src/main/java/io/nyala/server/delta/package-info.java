/**
 * The statements about Delta Lake tables, other than queries. Whatever has no handler here is
 * refused. Read {@link io.nyala.server.delta.DeltaStatements} first.
 */
@NullMarked
package io.nyala.server.delta;

import org.jspecify.annotations.NullMarked;
