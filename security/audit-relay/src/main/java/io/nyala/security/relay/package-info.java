/**
 * The process that sends the audit from HDFS to Ranger's audit store in Solr. It is a process of
 * its own, because Ranger's destination replaces the JVM's default TLS context and Kerberos
 * settings. The audit is written in {@code io.nyala.security.audit}. Read {@link
 * io.nyala.security.relay.AuditRelay} first.
 */
@NullMarked
package io.nyala.security.relay;

import org.jspecify.annotations.NullMarked;
