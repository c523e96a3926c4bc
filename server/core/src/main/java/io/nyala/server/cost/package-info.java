/**
 * Measures the statements and client calls of one coordinator, and adds up their costs by resource
 * pool, user and day. Storing and showing the totals belongs to the package {@code ledger}. Read
 * {@link io.nyala.server.cost.CoordinatorCosts} first.
 */
@NullMarked
package io.nyala.server.cost;

import org.jspecify.annotations.NullMarked;
