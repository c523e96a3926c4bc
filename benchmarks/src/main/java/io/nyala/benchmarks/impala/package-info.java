/**
 * Measures how many of Impala's own test queries compile. Nothing runs, and no file of Impala is a
 * part of this project. Read {@link io.nyala.benchmarks.impala.ImpalaQueriesRun} first.
 */
package io.nyala.benchmarks.impala;
