/**
 * Shared code of the DDL and SHOW statements: factories for compiled statements, result rows, table
 * locking and errors. No class here is specific to one statement. Read {@link
 * io.nyala.server.ddl.task.CatalogStatementFactory} first, then {@link
 * io.nyala.server.ddl.task.TableChangeCompiler}.
 */
@NullMarked
package io.nyala.server.ddl.task;

import org.jspecify.annotations.NullMarked;
