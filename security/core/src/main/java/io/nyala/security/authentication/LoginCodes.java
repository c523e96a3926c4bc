package io.nyala.security.authentication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Holds the random codes of login links. A user who has logged in on the command line requests a
 * code. The user's browser then exchanges the code for a cookie. Each code works once, for a short
 * time, and only in the process that issued it. Thread-safe.
 *
 * @param <T> the login that a code stands for
 */
public final class LoginCodes<T> {
  public static final Duration LIFETIME = Duration.ofMinutes(5);

  /** A user's oldest unused code becomes invalid when the user requests more codes than this. */
  public static final int MAX_CODES_PER_USER = 5;

  private record IssuedCode<T>(String owner, T login, Instant expiresAt) {}

  private final InstantSource clock;
  private final SecureRandom random = new SecureRandom();

  /** The unused codes, oldest first. */
  @GuardedBy("this")
  private final Map<String, IssuedCode<T>> codes = new LinkedHashMap<>();

  public LoginCodes(InstantSource clock) {
    this.clock = clock;
  }

  /** Returns a new code with which a browser can log in as {@code owner}. */
  public synchronized String issue(String owner, T login) {
    Instant now = clock.instant();
    codes.values().removeIf(issued -> !now.isBefore(issued.expiresAt()));
    List<String> codesOfOwner =
        codes.entrySet().stream()
            .filter(entry -> entry.getValue().owner().equals(owner))
            .map(Map.Entry::getKey)
            .toList();
    if (codesOfOwner.size() >= MAX_CODES_PER_USER) {
      codes.remove(codesOfOwner.get(0));
    }
    byte[] bytes = new byte[24];
    random.nextBytes(bytes);
    String code = Base64.getUrlEncoder().encodeToString(bytes);
    codes.put(code, new IssuedCode<>(owner, login, now.plus(LIFETIME)));
    return code;
  }

  /** Invalidates a code and returns its login; empty if the code is unknown, used or expired. */
  public synchronized Optional<T> redeem(String code) {
    return Optional.ofNullable(codes.remove(code))
        .filter(issued -> clock.instant().isBefore(issued.expiresAt()))
        .map(IssuedCode::login);
  }
}
