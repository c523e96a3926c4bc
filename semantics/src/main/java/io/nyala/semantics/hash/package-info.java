/**
 * Three hashes of values. Hive's bucketing hash determines the bucket file of a row. Hive's older
 * hash implements the function hash(). Nyala's own fast hash is used in joins and aggregations.
 * Message digests such as SHA-256 are in {@code io.nyala.semantics.kernel}. Read first: {@link
 * io.nyala.semantics.hash.BucketHash}.
 */
@NullMarked
package io.nyala.semantics.hash;

import org.jspecify.annotations.NullMarked;
