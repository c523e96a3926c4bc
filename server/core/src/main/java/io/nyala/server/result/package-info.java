/**
 * Stores the batches of a result in memory and on disk, and lets a result continue when its query
 * must run again although the client has fetched rows. The package records which rows were
 * delivered, removes these rows from the second run, and verifies that the rows from both runs
 * together form one valid result. It knows nothing about clients or other coordinators. Read {@link
 * io.nyala.server.result.DeliveredRowFilter} first.
 */
@NullMarked
package io.nyala.server.result;

import org.jspecify.annotations.NullMarked;
