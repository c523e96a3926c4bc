package io.nyala.server.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.security.UserIdentity;
import java.time.Clock;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class SessionRegistryTest {
  private final SessionRegistry sessions =
      new SessionRegistry(
          new SessionLimits(2, 3, Duration.ZERO, Set.of("admin")), Clock.systemUTC(), closed -> {});

  private Session open(String user, long connectionId) {
    return sessions.open(
        new UserIdentity(user, user + "@NYALA.TEST", Set.of(), "127.0.0.1"), connectionId);
  }

  @Test
  void closedSessionsFreeTheirPlacesOnce() {
    Session first = open("alice", 1);
    Session second = open("alice", 2);
    assertThatThrownBy(() -> open("alice", 3)).hasMessageContaining("nyala.session.limit.per.user");
    sessions.closeConnectionSessions(1);
    sessions.close(first);
    assertThat(sessions.openSessions()).containsExactly(second);
    assertThat(sessions.sessionsOpenedBy(1)).isEmpty();
    assertThat(open("alice", 2).isClosed()).isFalse();
    assertThat(sessions.sessionsOpenedBy(2)).hasSize(2);
    assertThatThrownBy(() -> open("alice", 3)).hasMessageContaining("has 2 open sessions");
  }

  @Test
  void onlyAdministratorsGetASessionBeyondTheLimit() {
    open("alice", 1);
    open("alice", 2);
    open("bob", 3);
    assertThatThrownBy(() -> open("bob", 4)).hasMessageContaining("(nyala.session.limit)");
    assertThat(open("admin", 5).isClosed()).isFalse();
  }
}
