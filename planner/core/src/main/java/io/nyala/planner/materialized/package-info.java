/**
 * Rewrites queries to read materialized views instead of tables. The classes here compare a query
 * with the queries of views. The package {@code analyzer} finds the views that a user may read, and
 * the catalog decides whether a view is up to date. Read {@link
 * io.nyala.planner.materialized.MaterializedViewRewriter} first.
 */
@NullMarked
package io.nyala.planner.materialized;

import org.jspecify.annotations.NullMarked;
