package io.nyala.spi.function;

import static java.util.Objects.requireNonNull;

/**
 * A jar, file or archive of a user-defined function. The digest identifies the expected content of
 * the resource: a process rejects it if the file at the URI has a different digest.
 *
 * @param uri the complete URI, including scheme and authority
 * @param digest SHA-256 of the file, 64 lower-case hex digits
 * @param name the name of a file or archive in the function's working directory
 */
public record FunctionResource(String uri, String digest, ResourceKind kind, String name) {
  public FunctionResource {
    requireNonNull(uri);
    if (!digest.matches("[0-9a-f]{64}")) {
      throw new IllegalArgumentException(
          "The digest of a jar must be 64 lower-case hexadecimal digits (SHA-256), but is "
              + digest);
    }
  }
}
