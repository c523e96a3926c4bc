package io.nyala.server.takeover.read;

import io.nyala.server.statement.ResultSchema;
import io.nyala.spi.security.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Computes 64-bit digests with which a coordinator checks that a statement has the same result
 * columns, temporary objects (tables, functions and macros) and access rules as on the coordinator
 * that began the statement.
 */
final class Digests {
  private Digests() {}

  /** Returns 64 bits of the SHA-256 digest of a text. The result is never 0. */
  static long of(String text) {
    return ByteBuffer.wrap(Sha256.newDigest().digest(text.getBytes(StandardCharsets.UTF_8)))
            .getLong()
        | 1;
  }

  static long of(ResultSchema schema) {
    StringBuilder text = new StringBuilder(schema.zone().getId());
    for (ResultSchema.ResultColumn column : schema.columns()) {
      text.append('\n').append(column.type().hiveName()).append('\n').append(column.label());
    }
    return of(text.toString());
  }
}
