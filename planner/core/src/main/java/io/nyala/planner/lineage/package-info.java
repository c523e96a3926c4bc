/**
 * Describes where the data of a statement comes from, for lineage catalogs. The description holds
 * names only: no expression, no literal, and nothing that a row filter or mask reads. A separate
 * feature copies security tags, such as PII, to derived columns. That feature does not use this
 * package, because it needs a more complete set of source columns, which {@code
 * logical.ColumnLineage} computes. Read {@link io.nyala.planner.lineage.StatementLineage} first.
 */
@NullMarked
package io.nyala.planner.lineage;

import org.jspecify.annotations.NullMarked;
