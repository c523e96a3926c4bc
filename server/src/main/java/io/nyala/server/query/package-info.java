/**
 * Compiles and runs statements: parsing, authorization and planning. All statements with a query
 * belong here: SELECT, INSERT, LOAD DATA, CREATE TABLE AS, views, ANALYZE and EXPLAIN. Statements
 * that only read or change the catalog or the session are in {@code server.ddl}. Plans run on the
 * executors by {@code server.query.execution}. The package accesses sessions and clients only
 * through {@link io.nyala.server.statement.StatementSession} and {@link
 * io.nyala.server.statement.ResultConsumer}, and does not depend on Thrift. Read {@link
 * io.nyala.server.query.StatementExecutor} first, then {@link io.nyala.server.query.QueryDriver}.
 */
@NullMarked
package io.nyala.server.query;

import org.jspecify.annotations.NullMarked;
