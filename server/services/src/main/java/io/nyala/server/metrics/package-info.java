/**
 * The metrics of a coordinator and its executors, for Prometheus. A label never holds a user, a
 * table or a query id. The resource usage of statements is taken from their query profiles. The
 * package {@code http} decides who may read the metrics. Read {@link
 * io.nyala.server.metrics.ServerMetrics} first.
 */
@NullMarked
package io.nyala.server.metrics;

import org.jspecify.annotations.NullMarked;
