/**
 * Shares a coordinator's threads among the statements of its users, and refuses statements when the
 * queue is full. Admission control for queries on the executors is in {@code engine.admission}.
 * Read {@link io.nyala.server.workload.StatementScheduler} first.
 */
@NullMarked
package io.nyala.server.workload;

import org.jspecify.annotations.NullMarked;
