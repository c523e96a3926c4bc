package io.nyala.server.ingest;

import io.nyala.server.ingest.rows.BatchFormat;
import io.nyala.server.ingest.rows.BodyCompression;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.security.UserIdentity;
import java.io.InputStream;
import java.util.Optional;

/**
 * An HTTP request to write a batch of rows to a table.
 *
 * @param key the client's idempotency key, by which the server recognizes a retry of the same
 *     request; empty if the client has sent none
 * @param isKeyedByContent whether the digest of the body serves as the idempotency key. This is for
 *     clients that cannot send a different Idempotency-Key header with each request
 * @param body the request body. It is read only after the user is authorized, and is left open
 */
public record PostedBatch(
    UserIdentity user,
    TableName table,
    BatchFormat format,
    Optional<String> key,
    boolean isKeyedByContent,
    BodyCompression compression,
    InputStream body) {

  /**
   * Returns whether the batch has an idempotency key, either from the client or from the body's
   * digest.
   */
  boolean isKeyed() {
    return key.isPresent() || isKeyedByContent;
  }
}
