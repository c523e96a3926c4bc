/**
 * Stores the cost ledger of all coordinators in HDFS, and shows it as the table {@code sys.costs}
 * and in the web interface. The ledger records the cluster's resource usage by day, resource pool
 * and user. The code that measures the costs is in the package {@code cost}. Read {@link
 * io.nyala.server.ledger.CostLedger} first.
 */
@NullMarked
package io.nyala.server.ledger;

import org.jspecify.annotations.NullMarked;
