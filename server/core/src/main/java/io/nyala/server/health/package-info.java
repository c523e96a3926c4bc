/**
 * Checks the files and blocks of tables, and recommends repairs. SHOW HDFS HEALTH returns the
 * result as rows, and {@code nyala hdfs health} prints these rows. The code that collects the block
 * and capacity figures from HDFS is in {@code io.nyala.storage.health}. Read {@link
 * io.nyala.server.health.HealthCheck} first.
 */
@NullMarked
package io.nyala.server.health;

import org.jspecify.annotations.NullMarked;
