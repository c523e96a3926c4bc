package io.nyala.server.flight;

import io.nyala.spi.config.ConfigKey;
import java.util.List;

/** Configuration keys of the port for Arrow Flight SQL. This class loads nothing of Arrow. */
public final class FlightKeys {
  /** The name of the port in {@code nyala.tls.listeners}, in metrics and in the ready file. */
  public static final String LISTENER = "flight";

  public static final ConfigKey<Integer> PORT =
      ConfigKey.integer(
          "nyala.flight.port",
          -1,
          -1,
          65_535,
          "port",
          "Port of Arrow Flight SQL; 0 selects a free port, -1 disables the port. It requires TLS.");

  public static final ConfigKey<Long> MEMORY_BYTES =
      ConfigKey.longInteger(
          "nyala.flight.memory",
          0,
          0,
          1L << 40,
          "bytes",
          "Memory outside the heap for Arrow's batches and for messages on the Flight port: at least"
              + " 64 MiB, and at most half of the JVM's limit of direct memory"
              + " (-XX:MaxDirectMemorySize, by default the size of the heap). 0 selects a third of"
              + " that limit.");

  public static final ConfigKey<Long> TOKEN_LIFETIME =
      ConfigKey.longInteger(
          "nyala.flight.token.lifetime",
          8 * 3_600_000L,
          1_000,
          7 * 24 * 3_600_000L,
          "ms",
          "How long a login by Kerberos or password lasts on the Flight port, and the longest"
              + " lifetime of a token from nyala token.");

  public static final List<ConfigKey<?>> KEYS = List.of(PORT, MEMORY_BYTES, TOKEN_LIFETIME);

  private FlightKeys() {}
}
