/**
 * Writes and reads the audit log, which has one JSON line for each access decision and is stored on
 * the local disk and in HDFS. The decisions are made in {@code io.nyala.security.ranger}. Read
 * {@link io.nyala.security.audit.AuditLog} first.
 */
@NullMarked
package io.nyala.security.audit;

import org.jspecify.annotations.NullMarked;
