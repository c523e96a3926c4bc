/**
 * Compaction of transactional tables: merges the directories of many writes into one.
 *
 * <p>The metastore keeps the queue of requests, and its cleaner deletes the directories that a
 * compaction has replaced. This package contains the workers that take requests from the queue and
 * merge the directories. Start with {@code Compaction}, which handles one request. Then read {@code
 * CompactionPlan} and {@code EventMerge}. The rules by which a reader chooses directories are in
 * {@link io.nyala.storage.acid}.
 */
@NullMarked
package io.nyala.storage.compaction;

import org.jspecify.annotations.NullMarked;
