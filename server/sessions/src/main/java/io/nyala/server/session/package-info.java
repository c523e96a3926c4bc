/**
 * Client sessions: identity, current database, settings and lifetime. Session handles, ownership
 * checks and session limits belong here. The wire protocol ({@code server.thrift}) and the
 * execution of statements ({@code server.operation}) do not. Read {@link
 * io.nyala.server.session.SessionRegistry} first.
 */
@NullMarked
package io.nyala.server.session;

import org.jspecify.annotations.NullMarked;
