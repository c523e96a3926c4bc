/**
 * Continues queries and other read-only statements when their coordinator is lost. The operation
 * handle carries the statement, and the client returns its position with each fetch, so another
 * coordinator can run the statement again and continue at the next row. The package {@code
 * server.result} verifies that the second run agrees with the rows that the client has received.
 * Read {@link io.nyala.server.takeover.read.ReadTakeover} first.
 */
@NullMarked
package io.nyala.server.takeover.read;

import org.jspecify.annotations.NullMarked;
