/**
 * Reads the files of Spark's data source tables as Spark does: its schema, its options, and its
 * dialects of CSV and JSON. Which files a table has is decided elsewhere. Start with {@link
 * io.nyala.storage.spark.SparkReaders}.
 */
@NullMarked
package io.nyala.storage.spark;

import org.jspecify.annotations.NullMarked;
