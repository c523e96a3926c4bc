/**
 * Implements {@code nyala check}, which tries everything that a server process needs and reports a
 * verdict and a remedy for each step. The steps call the code that the process runs at its start.
 * They change nothing except one probe file in HDFS. Read {@link
 * io.nyala.server.setup.check.CheckMain} first.
 */
@NullMarked
package io.nyala.server.setup.check;

import org.jspecify.annotations.NullMarked;
