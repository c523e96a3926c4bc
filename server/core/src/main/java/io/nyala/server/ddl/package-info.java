/**
 * Implements the statements that only read or change the catalog or the session: DDL, SHOW,
 * DESCRIBE, SET, GRANT and others. Each statement is authorized when it is compiled, and takes
 * effect when it runs. Statements that contain a query are in {@code server.query}.
 *
 * <p>This package contains the statements about databases, privileges and sessions. Every other
 * group of statements has its own subpackage. In each subpackage, a class whose name ends in {@code
 * Statements} registers the handlers. Shared code is in the subpackage {@code task}. Read {@link
 * io.nyala.server.ddl.CatalogStatements} first.
 */
@NullMarked
package io.nyala.server.ddl;

import org.jspecify.annotations.NullMarked;
