/**
 * Reads Delta Lake tables. The library delta-kernel replays the log in the coordinator, and our own
 * Parquet reader reads the data files in the executors. Nothing here writes a table or decides
 * access. Read {@link io.nyala.storage.delta.DeltaFormat} first.
 */
@NullMarked
package io.nyala.storage.delta;

import org.jspecify.annotations.NullMarked;
