package io.nyala.server.operation;

/**
 * The memory use and waiting times of a result, which show whether its client fetches too slowly.
 *
 * @param idleNanos time since the last fetch; 0 while a fetch waits for rows
 * @param stalledNanos how long the running query has worked for a client that does not fetch: the
 *     time for which the producer has been writing to disk since the last fetch, or waiting for
 *     room because the disk is full too
 */
record ResultBacklog(long bytesInMemory, long idleNanos, long stalledNanos) {}
