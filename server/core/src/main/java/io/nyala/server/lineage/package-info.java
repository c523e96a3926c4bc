/**
 * Publishes the lineage of statements (which tables and columns they read and write) as OpenLineage
 * events and as Hive's lineage log. The planner computes the lineage; this package adds the query
 * id, user and text, and delivers the result in the background. Read {@link
 * io.nyala.server.lineage.LineageEvents} first.
 */
@NullMarked
package io.nyala.server.lineage;

import org.jspecify.annotations.NullMarked;
