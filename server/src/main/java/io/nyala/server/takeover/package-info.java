/**
 * Stores the encrypted state that coordinators share, so that one coordinator can take over the
 * work of another. The records for sessions, queries and writes are defined in their own packages,
 * on which this package does not depend. Read {@link io.nyala.server.store.SharedStore} first.
 */
@NullMarked
package io.nyala.server.takeover;

import org.jspecify.annotations.NullMarked;
