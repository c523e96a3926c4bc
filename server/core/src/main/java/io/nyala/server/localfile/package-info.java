/**
 * Runs INSERT OVERWRITE LOCAL DIRECTORY and LOAD DATA LOCAL in the permitted directories of the
 * coordinator's disk. The files pass through a private directory in HDFS, where executors can reach
 * them. Files that a client sends belong to the package {@code upload}. Start with {@link
 * io.nyala.server.localfile.LocalTarget}.
 */
@NullMarked
package io.nyala.server.localfile;

import org.jspecify.annotations.NullMarked;
