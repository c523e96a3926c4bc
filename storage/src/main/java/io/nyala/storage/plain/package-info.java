/**
 * Implements the table contracts for plain Hive tables, whose rows are all files in the directories
 * of their partitions. Read {@link io.nyala.storage.plain.PlainFormat} first.
 */
@NullMarked
package io.nyala.storage.plain;

import org.jspecify.annotations.NullMarked;
