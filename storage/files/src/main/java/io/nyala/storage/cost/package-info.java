/**
 * Counts the calls and bytes of Hadoop's and Hive's clients, so that the cost of each statement can
 * be recorded. Read {@link io.nyala.storage.cost.CountingRpcEngine} first.
 */
@NullMarked
package io.nyala.storage.cost;

import org.jspecify.annotations.NullMarked;
