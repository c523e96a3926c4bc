/**
 * The figures that measurements return, and their files in the work directory. The layout of the
 * page is in {@code results}. Read {@link io.nyala.benchmarks.figures.FigureRow} first.
 */
@NullMarked
package io.nyala.benchmarks.figures;

import org.jspecify.annotations.NullMarked;
