/**
 * The query history: one record for each statement of any coordinator, from its arrival until the
 * retention period ends. Unfinished statements are shared through ZooKeeper. Ended statements are
 * appended to files in HDFS. This package defines the SQL tables over the history, and the package
 * {@code system} registers them.
 *
 * <p>Read {@link io.nyala.server.history.QueryHistory} first, then {@link
 * io.nyala.server.history.HistoryView}, which decides what a user sees.
 */
@NullMarked
package io.nyala.server.history;

import org.jspecify.annotations.NullMarked;
