package io.nyala.server.workload.admission;

import io.nyala.server.workload.WaitReason;

/**
 * The running and waiting queries of one resource pool, on all coordinators together.
 *
 * @param memoryBytes the memory on each executor that is set aside for the running queries
 * @param waitReason the limit that keeps the first waiting query from starting
 */
public record PoolOccupancy(int running, int waiting, long memoryBytes, WaitReason waitReason) {
  static final PoolOccupancy EMPTY = new PoolOccupancy(0, 0, 0, WaitReason.POOL_RUNNING_QUERIES);
}
