/**
 * Pruning of partitions by values that are known only at run time: the keys of a join, the result
 * of a subquery, and the greatest or least partition value that has a row. The coordinator runs
 * small parts of a plan as preliminary queries before it lists the files of the other scans.
 * Pruning by constants belongs to the planner. Read {@link
 * io.nyala.server.query.pruning.RuntimePruning} first.
 */
@NullMarked
package io.nyala.server.query.pruning;

import org.jspecify.annotations.NullMarked;
