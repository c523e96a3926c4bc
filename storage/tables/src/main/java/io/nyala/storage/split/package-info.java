/**
 * Plans the splits of a scan on the coordinator. Executors open them with {@code
 * io.nyala.storage.source}. Read {@link io.nyala.storage.split.SplitPlanner} first.
 */
@NullMarked
package io.nyala.storage.split;

import org.jspecify.annotations.NullMarked;
