/**
 * Defines resource pools: their shares and limits, the rules that select the pool of a statement,
 * and the JSON document in which administrators write them. The code that enforces the limits
 * belongs elsewhere. Read {@link io.nyala.server.workload.pool.PoolDefinitions} first.
 */
@NullMarked
package io.nyala.server.workload.pool;

import org.jspecify.annotations.NullMarked;
