/**
 * Lets a session move from one coordinator to another. This package stores each session as a record
 * in ZooKeeper, changes the coordinator that owns the session, and removes abandoned records. The
 * takeover of queries and writes does not belong here. Read {@link
 * io.nyala.server.session.takeover.SessionTakeover} first; {@code docs/design/takeover.md} explains
 * the protocol.
 */
@NullMarked
package io.nyala.server.session.takeover;

import org.jspecify.annotations.NullMarked;
