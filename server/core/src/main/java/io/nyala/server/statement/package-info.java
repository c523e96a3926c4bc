/**
 * The registry of supported statements. It has one entry for each statement and for each change
 * that ALTER TABLE and ALTER DATABASE can make. An entry declares the statement's syntax, required
 * privileges, support for impersonation, and handler. A kind of table can replace handlers with
 * {@link io.nyala.server.statement.KindHandlers}.
 *
 * <p>The package also holds what handlers need to know about a statement: its context, the session
 * with its settings, and the form of its result. The handlers and the declarations of their entries
 * are in {@code server.ddl} and {@code server.query}. Both packages depend on this one. Read {@link
 * io.nyala.server.statement.StatementRegistry} first.
 */
@NullMarked
package io.nyala.server.statement;

import org.jspecify.annotations.NullMarked;
