package io.nyala.server.thrift;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.server.session.Session;
import io.nyala.server.session.SessionLimits;
import io.nyala.server.session.SessionRegistry;
import io.nyala.spi.security.UserIdentity;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class SessionConfigurationTest {
  @Test
  void whatAClientSaysOfItselfTakesLittleMemory() {
    Session session =
        new SessionRegistry(
                new SessionLimits(1, 1, Duration.ZERO, Set.of()), Clock.systemUTC(), closed -> {})
            .open(new UserIdentity("alice", "alice@R", Set.of(), "127.0.0.1"), 1);
    SessionConfiguration.storeClientInfo(
        session, Map.of("ApplicationName", "report", "endless", "x".repeat(1 << 20)));
    assertThat(session.clientInfo()).containsOnlyKeys("ApplicationName");
  }
}
