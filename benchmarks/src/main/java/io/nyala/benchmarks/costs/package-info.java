/**
 * Compares the cost ledger, Nyala's record of resource usage, with the counters of Linux, HDFS and
 * the metastore. Read {@link io.nyala.benchmarks.costs.LedgerCheck} first.
 */
@NullMarked
package io.nyala.benchmarks.costs;

import org.jspecify.annotations.NullMarked;
