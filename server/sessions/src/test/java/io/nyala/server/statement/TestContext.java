package io.nyala.server.statement;

import io.nyala.server.session.SessionLimits;
import io.nyala.server.session.SessionRegistry;
import io.nyala.server.testing.TestServices;
import io.nyala.spi.catalog.CatalogSnapshot;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.workload.PoolShare;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What a statement of a user sees. */
public final class TestContext {
  private TestContext() {}

  public static StatementContext of(String user, AccessControl policies, CatalogSnapshot catalog) {
    UserIdentity identity = new UserIdentity(user, user + "@R", Set.of(), "127.0.0.1");
    return new StatementContext(
        new SessionRegistry(
                new SessionLimits(9, 9, Duration.ofHours(1), Set.of()),
                Clock.systemUTC(),
                closed -> {})
            .open(identity, 1),
        new AccessContext(identity, "q", "s"),
        policies,
        catalog,
        TestServices.locations("file:///"),
        location -> List.of(),
        (location, wanted) -> Optional.empty(),
        PoolShare.NONE);
  }
}
