/**
 * Gives the text of Spark's views its meaning, by translating it to Hive's SQL or refusing it.
 * Conversions between types are in {@code expression.SparkConversions}. Start with {@link
 * io.nyala.planner.analyzer.spark.SparkQueryTranslator}.
 */
@NullMarked
package io.nyala.planner.analyzer.spark;

import org.jspecify.annotations.NullMarked;
