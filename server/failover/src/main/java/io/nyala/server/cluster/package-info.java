/**
 * Handles a coordinator's membership in the cluster: the check of its settings at startup, its
 * drain (graceful shutdown), the status of all processes, and KILL QUERY across coordinators. The
 * code that continues another coordinator's sessions is in {@code io.nyala.server.takeover}. Read
 * {@link io.nyala.server.cluster.CoordinatorDrain} first.
 */
@NullMarked
package io.nyala.server.cluster;

import org.jspecify.annotations.NullMarked;
