package io.nyala.storage.jdbc;

import io.nyala.spi.catalog.RemoteTable;
import io.nyala.storage.remote.CredentialStores;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the URL, user and password of JDBC tables. Caches passwords for a short time, because a
 * credential store is deliberately slow to decrypt and each split needs its password. Thread-safe.
 */
final class DatabaseLoginResolver {
  private static final Duration CACHE_DURATION = Duration.ofSeconds(30);

  private record CachedPassword(String password, Instant expiresAt) {}

  private final CredentialStores credentialStores;
  private final Clock clock;
  private final Map<List<String>, CachedPassword> passwords = new ConcurrentHashMap<>();

  DatabaseLoginResolver(CredentialStores credentialStores, Clock clock) {
    this.credentialStores = credentialStores;
    this.clock = clock;
  }

  /**
   * Returns the login of a table. A user and a password are required, because some drivers would
   * otherwise log in with the identity of this process.
   */
  DatabaseLogin loginOf(RemoteTable table) {
    String user = table.requiredProperty(JdbcProperties.USER);
    String password =
        Optional.ofNullable(table.properties().get(JdbcProperties.PASSWORD))
            .filter(plain -> !plain.isEmpty())
            .orElseGet(() -> storedPassword(table));
    if (password.isEmpty()) {
      throw table.invalidPropertyError(
          JdbcProperties.PASSWORD_ALIAS, "refers to an empty password");
    }
    return new DatabaseLogin(new JdbcProperties(table).validatedUrl(), user, password);
  }

  private String storedPassword(RemoteTable table) {
    String store = table.requiredProperty(JdbcProperties.PASSWORD_STORE);
    String alias = table.requiredProperty(JdbcProperties.PASSWORD_ALIAS);
    Instant now = clock.instant();
    passwords.values().removeIf(cached -> cached.expiresAt().isBefore(now));
    List<String> key = List.of(store, alias, table.owner());
    CachedPassword cached = passwords.get(key);
    if (cached == null) {
      cached =
          new CachedPassword(
              credentialStores.readPassword(store, alias, table.owner()), now.plus(CACHE_DURATION));
      passwords.put(key, cached);
    }
    return cached.password();
  }
}
