/**
 * Creates, changes and drops views and materialized views. The package {@code server.query} first
 * analyses the query of a view. It also computes the rows of materialized views. Read {@link
 * io.nyala.server.ddl.view.ViewStatements} first.
 */
@NullMarked
package io.nyala.server.ddl.view;

import org.jspecify.annotations.NullMarked;
