/**
 * Measures how long the sandbox and a coordinator take to start, and what first queries cost. Read
 * {@link io.nyala.benchmarks.startup.StartupTimes} first.
 */
@NullMarked
package io.nyala.benchmarks.startup;

import org.jspecify.annotations.NullMarked;
