/**
 * Rehearses statements: authorizes and compiles them, and applies their declared effects to the
 * overlay of the session. The overlay itself belongs to the metastore's client. Read {@link
 * io.nyala.server.rehearsal.StatementRehearsal} first.
 */
@NullMarked
package io.nyala.server.rehearsal;

import org.jspecify.annotations.NullMarked;
