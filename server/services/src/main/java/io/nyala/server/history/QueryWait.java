package io.nyala.server.history;

/**
 * Explains why a queued statement has not started yet.
 *
 * @param reason a sentence that the statement's user may see
 * @param position the place in the queue, where 1 starts next; 0 if unknown
 * @param estimatedStartMillis the expected start, in milliseconds since the epoch; 0 if unknown
 */
public record QueryWait(String reason, int position, long estimatedStartMillis) {}
