package io.nyala.server.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.server.thrift.TestEndpoint;
import io.nyala.spi.error.NyalaException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

final class StatementObserversTest {
  private record LineageObserver(BooleanSupplier answer) implements StatementWatch {
    @Override
    public boolean wantsLineage(boolean isWrite) {
      return answer.getAsBoolean();
    }

    @Override
    public void onEnded(Optional<NyalaException> failure, long modifiedRows, long endedAtMillis) {}
  }

  @Test
  void aFailingObserverAffectsNeitherTheStatementNorOtherObservers() {
    WatchedStatement statement =
        new WatchedStatement(
            "query",
            TestEndpoint.identities().identify("alice@NYALA.TEST", "127.0.0.1"),
            "default",
            "select 1",
            0);
    StatementObservers observers = new StatementObservers();
    observers.add(
        unused ->
            new LineageObserver(
                () -> {
                  throw new IllegalStateException("broken observer");
                }));
    assertThat(observers.createListenerFor(statement).wantsLineage(true)).isFalse();

    observers.add(unused -> new LineageObserver(() -> true));
    assertThat(observers.createListenerFor(statement).wantsLineage(true)).isTrue();
  }
}
