/**
 * Provides the consistent view that one query has of the catalog and of the files. Table
 * definitions come from a cache of the metastore. File lists come from cached directory listings,
 * which are checked before use. After a query has looked up a table or a directory, the query keeps
 * seeing that same state. Read {@link io.nyala.storage.snapshot.QuerySnapshot} first.
 */
@NullMarked
package io.nyala.storage.snapshot;

import org.jspecify.annotations.NullMarked;
