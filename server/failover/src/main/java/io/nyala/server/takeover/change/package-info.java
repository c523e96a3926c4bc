/**
 * Makes sure that a statement which changes something takes effect at most once, even if the client
 * sends it twice or its coordinator dies. Read-only statements do not belong here. The code that
 * checks in the metastore or the commit log whether an interrupted write or DDL step took effect
 * belongs to the module {@code storage}.
 *
 * <p>Read {@link io.nyala.server.takeover.change.ChangeTakeover} first, then {@link
 * io.nyala.server.takeover.change.ChangeRun}.
 */
@NullMarked
package io.nyala.server.takeover.change;

import org.jspecify.annotations.NullMarked;
