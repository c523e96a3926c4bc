package io.nyala.server.operation;

import static java.util.Objects.requireNonNull;

import io.nyala.planner.parser.reader.StatementOutline;
import io.nyala.server.session.CallOrder;
import io.nyala.server.session.Session;
import io.nyala.server.upload.UploadChunk;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * A client's request to run a statement.
 *
 * @param settings settings that apply to this statement only
 * @param async whether the call may return while the statement is still running. If false, the call
 *     returns only when rows can be fetched or the statement has ended
 * @param timeout time after which the statement is cancelled; zero for the session's timeout
 * @param callNumber the client's Thrift sequence number of the call. A driver that retries a
 *     request over HTTP repeats the number. The value is 0 if the client never retries or its
 *     sequence numbers are not reliable
 * @param callOrdinal the call's place in its session's {@link CallOrder}
 */
public record StatementRequest(
    String text,
    Map<String, String> settings,
    boolean async,
    Duration timeout,
    int callNumber,
    long callOrdinal) {
  /**
   * The setting in which Nyala's JDBC driver sends a unique id for each execution of a statement. A
   * retry carries the same id.
   */
  public static final String OPERATION_ID_KEY = "nyala.operation.id";

  public StatementRequest {
    requireNonNull(text);
    settings = Map.copyOf(settings);
  }

  /** Creates a request whose place in the order of calls is unknown. */
  public StatementRequest(
      String text, Map<String, String> settings, boolean async, Duration timeout, int callNumber) {
    this(text, settings, async, timeout, callNumber, CallOrder.UNKNOWN);
  }

  /** Creates a request without settings, from a client that never retries. */
  public static StatementRequest of(String text, boolean async, Duration timeout) {
    return new StatementRequest(text, Map.of(), async, timeout, 0);
  }

  /**
   * Returns whether the client will upload files for the statement. A synchronous request cannot
   * upload files, because its client gets the operation's id only when the statement has ended.
   */
  public boolean announcesFiles() {
    return async && settings.containsKey(UploadChunk.ANNOUNCEMENT_KEY);
  }

  /**
   * Returns those entries of the request's settings that are session settings. Nyala's driver also
   * uses the settings map to send the operation id and to announce a file upload; those two entries
   * are left out.
   */
  public Map<String, String> sessionSettings() {
    if (settings.isEmpty()) {
      return settings;
    }
    Map<String, String> others = new TreeMap<>(settings);
    others.remove(UploadChunk.ANNOUNCEMENT_KEY);
    others.remove(OPERATION_ID_KEY);
    return others;
  }

  /**
   * Returns whether the statement may change data, the catalog or its session, judging by its
   * keywords.
   */
  public boolean mayHaveSideEffects(Session session) {
    try {
      String substituted =
          text.contains("${")
              ? VariableSubstitution.apply(
                  text, session.settings().withOverrides(sessionSettings()))
              : text;
      return StatementOutline.mayHaveSideEffects(
          StatementOutline.executedStatementName(substituted)
              .map(name -> session.definitions().requirePrepared(name).withNulls())
              .orElse(substituted));
    } catch (NyalaException e) {
      // The text is invalid now, but a concurrent SET or PREPARE may make it a valid write.
      return true;
    }
  }

  /**
   * Returns a number that is equal for a request and its retry; empty if retries cannot be
   * recognized.
   */
  public OptionalLong retryKey() {
    boolean hasId = settings.containsKey(OPERATION_ID_KEY);
    if (!hasId && callNumber == 0) {
      return OptionalLong.empty();
    }
    String digest =
        hasId ? new StatementRequest(text, settings, async, Duration.ZERO, 0).digest() : digest();
    return OptionalLong.of(HexFormat.fromHexDigitsToLong(digest, 0, 2 * Long.BYTES));
  }

  /** Returns a short digest that is equal for a request and its retry. */
  public String digest() {
    MessageDigest digest = Sha256.newDigest();
    addToDigest(digest, callNumber + " " + async + " " + timeout);
    addToDigest(digest, text);
    new TreeMap<>(settings)
        .forEach(
            (key, value) -> {
              addToDigest(digest, key);
              addToDigest(digest, value);
            });
    return HexFormat.of().formatHex(digest.digest());
  }

  private static void addToDigest(MessageDigest digest, String part) {
    byte[] bytes = part.getBytes(StandardCharsets.UTF_8);
    digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).flip());
    digest.update(bytes);
  }
}
