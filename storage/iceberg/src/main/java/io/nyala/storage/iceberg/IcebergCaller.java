package io.nyala.storage.iceberg;

import io.nyala.spi.session.CancellationToken;

/**
 * The context of a statement that changes an Iceberg table: the user for file access, the query id
 * and the cancellation token.
 *
 * @param hdfsUser the user to impersonate when reading, writing and deleting files; empty for the
 *     server's own user
 * @param queryId the statement's id. SHOW LOCKS displays it with the statement's lock on the table
 * @param cancellation signals that the user has cancelled the statement, which ends the wait for
 *     the table's lock. Once the statement has sent a commit to the metastore, cancellation has no
 *     effect
 */
public record IcebergCaller(String hdfsUser, String queryId, CancellationToken cancellation) {}
