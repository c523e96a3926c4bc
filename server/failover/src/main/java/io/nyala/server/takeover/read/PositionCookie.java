package io.nyala.server.takeover.read;

import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The cookie in which a client of the HTTP port keeps its {@link FetchPosition}s. A position says
 * which rows of a result the client has received. Another coordinator needs the position to
 * continue the result after the first coordinator is lost.
 *
 * <p>Hive's drivers send no position, but they do return cookies. A cookie arrives in the same HTTP
 * response as the page of rows that it describes, so a client receives both or neither.
 *
 * <p>The value is {@code session~number~operation.position~…}. The number is Thrift's sequence
 * number of the call whose response set the cookie. A position is trusted only in the call with the
 * next number. After a gap in the numbers, the client may have received a page without storing its
 * cookie.
 *
 * <p>An instance serves one request. Not thread-safe.
 *
 * <p>The id of an operation has two halves. The first half identifies the session, and the second
 * half identifies the operation within the session.
 */
public final class PositionCookie {
  public static final String NAME = "nyala.positions";

  /** The maximum number of positions. It keeps the cookie below 2 KiB, which proxies accept. */
  private static final int MAX_ENTRIES = 24;

  private static final Pattern ENTRY = Pattern.compile("[0-9a-f]{16}\\.[A-Za-z0-9_-]{0,100}");
  private static final Pattern SESSION_AND_CALL_NUMBER =
      Pattern.compile("[0-9a-f]{16}~[0-9]{1,10}");

  /** The encoded positions, oldest first. The key is the second half of the operation's id. */
  private final Map<String, String> positions = new LinkedHashMap<>();

  private final boolean wasReceived;
  private String sessionKey = "";
  private long callNumberInCookie = -1;
  private int callNumber;

  /**
   * @param value the cookie's value in the request; a malformed value is ignored
   */
  public PositionCookie(Optional<String> value) {
    wasReceived = value.isPresent();
    String[] parts = value.orElse("").split("~", MAX_ENTRIES + 3);
    if (parts.length > 2 && SESSION_AND_CALL_NUMBER.matcher(parts[0] + "~" + parts[1]).matches()) {
      sessionKey = parts[0];
      callNumberInCookie = Long.parseLong(parts[1]);
      for (int i = 2; i < parts.length; i++) {
        if (ENTRY.matcher(parts[i]).matches()) {
          positions.put(parts[i].substring(0, 16), parts[i].substring(17));
        }
      }
    }
  }

  /**
   * Sets Thrift's sequence number of the request's call, and drops positions that may be outdated.
   */
  public void setCallNumber(int number) {
    if (callNumber == 0 && number != callNumberInCookie + 1) {
      // The cookie is not from the previous call, so its positions may be stale. If they were kept,
      // the response would label them with the current call number.
      positions.clear();
    }
    callNumber = number;
  }

  /**
   * Returns whether the client sends Thrift sequence numbers. A client that sends none gets no
   * cookie.
   */
  public boolean clientNumbersCalls() {
    return callNumber > 0;
  }

  /** Returns the client's position in a result, if the cookie has it and is provably current. */
  public Optional<FetchPosition> get(UUID operation) {
    boolean isCurrent =
        callNumber == callNumberInCookie + 1 && sessionKey.equals(sessionKeyOf(operation));
    return Optional.ofNullable(
            clientNumbersCalls() && isCurrent ? positions.get(operationKeyOf(operation)) : null)
        .map(FetchPosition::decode);
  }

  public void put(UUID operation, FetchPosition position) {
    if (!sessionKey.equals(sessionKeyOf(operation))) {
      positions.clear();
      sessionKey = sessionKeyOf(operation);
    }
    remove(operation);
    positions.put(operationKeyOf(operation), position.encode());
    if (positions.size() > MAX_ENTRIES) {
      positions.remove(positions.keySet().iterator().next());
    }
  }

  public void remove(UUID operation) {
    positions.remove(operationKeyOf(operation));
  }

  /** Returns the first half of an operation's id, which identifies the operation's session. */
  private static String sessionKeyOf(UUID operation) {
    return HexFormat.of().toHexDigits(operation.getMostSignificantBits());
  }

  private static String operationKeyOf(UUID operation) {
    return HexFormat.of().toHexDigits(operation.getLeastSignificantBits());
  }

  /**
   * Returns the cookie's value for the response. An empty string clears the cookie. An empty
   * Optional means that the response needs no cookie.
   */
  public Optional<String> responseValue() {
    if (positions.isEmpty() || !clientNumbersCalls()) {
      return wasReceived ? Optional.of("") : Optional.empty();
    }
    StringBuilder value = new StringBuilder(sessionKey).append('~').append(callNumber);
    positions.forEach(
        (key, position) -> value.append('~').append(key).append('.').append(position));
    return Optional.of(value.toString());
  }
}
