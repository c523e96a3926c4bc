/**
 * Entry point of the planner. {@link io.nyala.planner.Planner} parses SQL text, analyses and
 * authorizes the statement as a relational tree, and turns the tree into a distributed plan. Each
 * of these steps has a package of its own; only the entry point belongs in this package. Read
 * {@link io.nyala.planner.Planner} first.
 */
@NullMarked
package io.nyala.planner;

import org.jspecify.annotations.NullMarked;
