/**
 * Measures how much the load of one pool slows the short queries of another, on the processes of a
 * sandbox. Read {@link io.nyala.benchmarks.neighbour.NeighbourRun} first.
 */
@NullMarked
package io.nyala.benchmarks.neighbour;

import org.jspecify.annotations.NullMarked;
