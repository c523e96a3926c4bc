/**
 * Converts between Avro schemas and table columns. Columns are derived from the schema in the table
 * properties, and the schema of a new file is derived from the columns. Reading and writing files
 * belongs to {@code io.nyala.storage.avro}. Read {@link
 * io.nyala.storage.avro.schema.AvroTableSchema} first.
 */
@NullMarked
package io.nyala.storage.avro.schema;

import org.jspecify.annotations.NullMarked;
