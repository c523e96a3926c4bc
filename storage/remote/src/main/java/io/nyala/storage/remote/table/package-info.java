/**
 * Implements the table contracts for tables whose rows are in another server. What differs between
 * these servers is behind {@link io.nyala.storage.remote.RemoteHandler}. Read {@link
 * io.nyala.storage.remote.table.RemoteFormat} first.
 */
@NullMarked
package io.nyala.storage.remote.table;

import org.jspecify.annotations.NullMarked;
