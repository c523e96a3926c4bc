/**
 * Admission control for resource pools: estimates the memory of a query, and lets the query wait
 * until its pool has room on the whole cluster. The limit on the queries of one coordinator is in
 * {@code engine.admission}. Read {@link io.nyala.server.workload.admission.PoolQueues} first.
 */
@NullMarked
package io.nyala.server.workload.admission;

import org.jspecify.annotations.NullMarked;
