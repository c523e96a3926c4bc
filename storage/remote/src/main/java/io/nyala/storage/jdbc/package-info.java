/**
 * Implements tables STORED BY JDBC. The package parses Hive's table properties, opens connections,
 * divides reads into splits, and writes through a staging table. Read {@link
 * io.nyala.storage.jdbc.JdbcHandler} first. The subpackage {@code dialect} handles the differences
 * between databases, and the subpackage {@code sql} translates plans to SQL.
 */
@NullMarked
package io.nyala.storage.jdbc;

import org.jspecify.annotations.NullMarked;
