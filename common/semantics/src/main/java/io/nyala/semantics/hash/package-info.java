/**
 * Computes three kinds of hashes of SQL values. Hive's Murmur3 hash determines the bucket of a row
 * in a bucketed table. Hive's hash in the style of Java's hashCode implements the SQL function
 * hash(). Nyala's own fast hash, {@link io.nyala.semantics.hash.ValueHash}, is used in joins and
 * aggregations. Message digests such as SHA-256 are in {@code io.nyala.semantics.kernel}. Read
 * first: {@link io.nyala.semantics.hash.HiveHashes}.
 */
@NullMarked
package io.nyala.semantics.hash;

import org.jspecify.annotations.NullMarked;
