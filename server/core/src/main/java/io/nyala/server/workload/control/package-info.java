/**
 * Lets administrators change and see resource pools: stores the definitions for all coordinators,
 * applies changes of the pool file, and serves the REST routes and {@code sys.pools}. The
 * enforcement of limits belongs elsewhere. Read {@link io.nyala.server.workload.control.PoolStore}
 * first.
 */
@NullMarked
package io.nyala.server.workload.control;

import org.jspecify.annotations.NullMarked;
