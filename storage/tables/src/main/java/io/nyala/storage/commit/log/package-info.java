/**
 * Reads and writes the commit records in HDFS. A coordinator uses the records to complete or undo
 * the writes of a coordinator that died. Queries use the records to determine which files to
 * ignore.
 *
 * <p>Old record formats must stay readable, because records written by an earlier Nyala version may
 * still await recovery. The steps of a commit are implemented in {@code io.nyala.storage.commit}.
 * Read {@link io.nyala.storage.commit.log.CommitLog} first.
 */
@NullMarked
package io.nyala.storage.commit.log;

import org.jspecify.annotations.NullMarked;
