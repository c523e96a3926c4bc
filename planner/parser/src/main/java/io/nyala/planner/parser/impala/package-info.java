/**
 * Reads the statements that Hive's grammar lacks but Impala or old versions of Hive have. Parts
 * that Hive's grammar knows, such as columns and queries, are passed to that grammar. Impala's
 * queries are not read here. Read {@link io.nyala.planner.parser.impala.ImpalaReader} first.
 */
@NullMarked
package io.nyala.planner.parser.impala;

import org.jspecify.annotations.NullMarked;
