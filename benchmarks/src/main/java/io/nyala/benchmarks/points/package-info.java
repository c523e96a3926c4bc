/**
 * Measures the fetching of large results through JDBC. {@link
 * io.nyala.benchmarks.points.PointQueries} is the command. The engines are in {@code sidebyside}.
 */
@NullMarked
package io.nyala.benchmarks.points;

import org.jspecify.annotations.NullMarked;
