/**
 * Reads posted JSON and CSV strictly. Hive's readers turn a value that does not fit into NULL or
 * into another value. The readers here refuse it instead, and write the accepted rows as JSON lines
 * that Hive's JSON format reads without loss. Read {@link
 * io.nyala.server.ingest.rows.PostedRowValidator} first.
 */
@NullMarked
package io.nyala.server.ingest.rows;

import org.jspecify.annotations.NullMarked;
