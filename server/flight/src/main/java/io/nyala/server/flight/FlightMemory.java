package io.nyala.server.flight;

import io.netty.util.internal.PlatformDependent;
import io.nyala.security.SecurityKeys;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.nio.file.Path;

/**
 * Divides the port's memory outside the heap. The JVM has one limit of direct memory for this port,
 * the Thrift ports and the exchange with executors, so the port may take at most half of it.
 *
 * @param spoolDirectory holds the batches that are too large for the memory
 */
public record FlightMemory(long totalBytes, Path spoolDirectory) {
  private static final long MIN_BYTES = 64L << 20;

  /**
   * Reads the limit from the configuration.
   *
   * @throws NyalaException INVALID_CONFIGURATION if it is too small, or too large for this JVM
   */
  public static FlightMemory from(SiteConfiguration configuration) {
    return new FlightMemory(
        chooseBytes(
            configuration.get(FlightKeys.MEMORY_BYTES), PlatformDependent.maxDirectMemory()),
        Path.of(configuration.get(SecurityKeys.WORK_DIR), "flight"));
  }

  static long chooseBytes(long configuredBytes, long directBytes) {
    long bytes = configuredBytes == 0 ? directBytes / 3 : configuredBytes;
    if (bytes < MIN_BYTES || bytes > directBytes / 2) {
      throw new NyalaException(
          ErrorCode.INVALID_CONFIGURATION,
          "%s: the Flight port cannot work with %d bytes. It needs at least %d, and may take half of"
                  .formatted(FlightKeys.MEMORY_BYTES.name(), bytes, MIN_BYTES)
              + " the JVM's "
              + directBytes
              + " bytes of direct memory. Change the key, or raise -XX:MaxDirectMemorySize.");
    }
    return bytes;
  }

  /** Returns the limit of Arrow's allocator. A batch needs it only until gRPC has copied it. */
  long arrowBytes() {
    return totalBytes / 4;
  }

  /** Returns the limit for what connections send before their first login. */
  long beforeLoginBytes() {
    return totalBytes / 8;
  }

  /** Returns the limit for the received and unsent messages of open calls. */
  long messageBytes() {
    return totalBytes - arrowBytes() - beforeLoginBytes();
  }
}
