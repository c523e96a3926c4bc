package io.nyala.server.operation;

import io.nyala.engine.config.Pools;
import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import java.time.Duration;
import java.util.List;

/**
 * Limits for operations (statements and metadata calls).
 *
 * @param resultBufferBytes maximum bytes of one result that are buffered in memory until the client
 *     fetches them
 * @param pageBytes approximate maximum bytes of rows in one reply to a fetch. A limit is needed
 *     because client drivers fail on replies above 100 MB
 * @param maxRunningStatements maximum number of statements that run at the same time
 * @param maxWaitingStatements maximum number of statements that are queued until a running
 *     statement ends
 * @param maxEndedPerSession maximum number of ended operations that one session may leave open
 * @param handleDelay how long an asynchronous request waits for its statement to compile before the
 *     operation handle is returned anyway
 * @param pools the resource pools, whose weights divide the capacity for statements among users
 */
public record OperationLimits(
    long resultBufferBytes,
    long pageBytes,
    int maxRunningStatements,
    int maxWaitingStatements,
    int maxEndedPerSession,
    Duration handleDelay,
    Pools pools) {
  private static final int DEFAULT_MAX_ENDED_PER_SESSION = 1_000;

  public static final ConfigKey<Long> SPOOL_BYTES =
      ConfigKey.longInteger(
          "nyala.result.spool.bytes",
          32L << 20,
          1L << 16,
          1L << 34,
          "bytes",
          "Memory for rows of one result that the client has not fetched yet. When this memory is"
              + " full, the query waits for the client to fetch rows.");
  public static final ConfigKey<Long> PAGE_BYTES =
      ConfigKey.longInteger(
          "nyala.result.page.bytes",
          8L << 20,
          1L << 10,
          64L << 20,
          "bytes",
          "Approximate maximum size of the rows that one FetchResults call returns.");
  public static final ConfigKey<Integer> MAX_RUNNING =
      ConfigKey.integer(
          "nyala.operation.running.limit",
          100,
          1,
          10_000,
          "statements",
          "Maximum number of statements that the coordinator runs at the same time.");
  public static final ConfigKey<Integer> MAX_WAITING =
      ConfigKey.integer(
          "nyala.operation.waiting.limit",
          1_000,
          1,
          100_000,
          "statements",
          "Maximum number of statements that are queued until a running statement ends. Further"
              + " statements are refused.");

  public static final ConfigKey<Integer> MAX_ENDED_PER_SESSION =
      ConfigKey.integer(
          "nyala.operation.ended.limit",
          DEFAULT_MAX_ENDED_PER_SESSION,
          1,
          1_000_000,
          "statements",
          "Maximum number of ended statements and metadata calls that one session may leave open."
              + " The server closes the oldest ones if a session exceeds this number, or if their"
              + " SQL texts and logs together exceed 16 million characters.");

  public static final ConfigKey<Integer> HANDLE_DELAY =
      ConfigKey.integer(
          "nyala.operation.handle.delay",
          500,
          0,
          3_600_000,
          "milliseconds",
          "How long ExecuteStatement waits for the compilation of an asynchronous statement. After"
              + " this time the client gets the operation handle, so that it can cancel the"
              + " statement. If the compilation fails after that, GetOperationStatus reports the"
              + " error.");

  public static final List<ConfigKey<?>> KEYS =
      List.of(
          SPOOL_BYTES,
          PAGE_BYTES,
          MAX_RUNNING,
          MAX_WAITING,
          MAX_ENDED_PER_SESSION,
          HANDLE_DELAY,
          SlowClientMonitor.STALL_TIMEOUT);

  public static OperationLimits from(SiteConfiguration configuration) {
    return new OperationLimits(
        configuration.get(SPOOL_BYTES),
        configuration.get(PAGE_BYTES),
        configuration.get(MAX_RUNNING),
        configuration.get(MAX_WAITING),
        configuration.get(MAX_ENDED_PER_SESSION),
        Duration.ofMillis(configuration.get(HANDLE_DELAY)),
        Pools.from(configuration));
  }
}
