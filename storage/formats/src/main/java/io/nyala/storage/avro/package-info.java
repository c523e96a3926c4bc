/**
 * Reads and writes Avro container files. The Avro library handles headers and blocks. This package
 * converts between records and vectors. Read {@link io.nyala.storage.avro.AvroReader} first.
 */
@NullMarked
package io.nyala.storage.avro;

import org.jspecify.annotations.NullMarked;
