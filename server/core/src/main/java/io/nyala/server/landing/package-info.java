/**
 * Implements the LAND statement, which copies the new records of a Kafka table into a target table
 * exactly once. The Kafka offsets that have been copied are stored in a {@linkplain
 * io.nyala.storage.marks write mark}: a small named value of the target table that is committed
 * atomically with the rows. After a failure, the next run continues from these offsets.
 *
 * <p>The code that reads Kafka is in the storage module. To run LAND periodically, users create a
 * scheduled query. Read {@link io.nyala.server.landing.LandingRun} first.
 */
@NullMarked
package io.nyala.server.landing;

import org.jspecify.annotations.NullMarked;
