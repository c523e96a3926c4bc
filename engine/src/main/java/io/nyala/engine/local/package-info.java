/**
 * Runs plans inside one process, without a network and without access control. Benchmarks and the
 * executor's warm-up use {@link io.nyala.engine.local.LocalEngine}. Statements of users never run
 * here.
 */
package io.nyala.engine.local;
