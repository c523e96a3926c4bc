/**
 * Implements the table contracts for Hive's transactional tables. The layout of their files is in
 * the parent package. Read {@link io.nyala.storage.acid.table.AcidFormat} first.
 */
@NullMarked
package io.nyala.storage.acid.table;

import org.jspecify.annotations.NullMarked;
