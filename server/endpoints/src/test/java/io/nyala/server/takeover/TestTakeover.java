package io.nyala.server.takeover;

import io.nyala.security.kerberos.IdentityResolver;
import io.nyala.server.session.Session;
import io.nyala.server.session.takeover.SessionStorage;
import io.nyala.server.session.takeover.TakeoverConfig;
import io.nyala.server.store.SharedStore;
import io.nyala.server.thrift.TestEndpoint;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * How a {@link TestEndpoint} takes part in takeovers.
 *
 * @param onSessionClose drops the temporary tables of a closed session
 */
public record TestTakeover(
    SharedStore store,
    SessionStorage storage,
    TakeoverConfig config,
    IdentityResolver identities,
    LongSupplier nanoTime,
    Consumer<Session> onSessionClose) {

  /** Has a short lease, so that tests wait little. */
  public static final TakeoverConfig CONFIG =
      new TakeoverConfig(
          true,
          Duration.ofMinutes(2),
          Duration.ofHours(4),
          400_000,
          Duration.ofMillis(250),
          Duration.ZERO);

  /** Returns the setup of a coordinator without temporary tables, and with markers of its own. */
  public static TestTakeover of(SharedStore store) {
    return of(store, new InMemorySessionStorage(ConcurrentHashMap.newKeySet()), session -> {});
  }

  public static TestTakeover of(
      SharedStore store, SessionStorage storage, Consumer<Session> onSessionClose) {
    return new TestTakeover(
        store, storage, CONFIG, TestEndpoint.identities(), System::nanoTime, onSessionClose);
  }
}
