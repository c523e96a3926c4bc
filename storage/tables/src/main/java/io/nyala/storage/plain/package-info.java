/**
 * Implements the table contracts for plain Hive tables, whose rows are all files in the directories
 * of their partitions, and for the tables of other engines that only look like them. Read {@link
 * io.nyala.storage.plain.PlainFormat} first.
 */
@NullMarked
package io.nyala.storage.plain;

import org.jspecify.annotations.NullMarked;
