/**
 * Creates, changes and drops views and materialized views. Another package, {@code server.query},
 * analyses a view's query beforehand and computes the rows of materialized views. Read {@link
 * io.nyala.server.ddl.view.ViewStatements} first.
 */
@NullMarked
package io.nyala.server.ddl.view;

import org.jspecify.annotations.NullMarked;
