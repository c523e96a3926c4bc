/**
 * Merges the small files of writers that commit many small batches: the LAND statement, which
 * copies from Kafka, and the endpoint for rows posted over HTTP. Read {@link
 * io.nyala.server.batch.BatchFileMerger} first.
 */
@NullMarked
package io.nyala.server.batch;

import org.jspecify.annotations.NullMarked;
