/**
 * Services that tests of the coordinator need, in memory. Tests in one process with planner and
 * engine ({@code integration-tests/in-process}) use them too.
 */
@NullMarked
package io.nyala.server.testing;

import org.jspecify.annotations.NullMarked;
