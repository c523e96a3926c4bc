package io.nyala.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.engine.cluster.ExecutorNode;
import io.nyala.engine.cluster.ProcessInfo;
import io.nyala.engine.cluster.RegisteredCoordinator;
import io.nyala.engine.cluster.RegisteredExecutor;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.rpc.RpcAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The coordinator c2 starts in a cluster of c1 and one executor. */
final class StartCheckTest {
  private static final ProcessInfo RIGHT = new ProcessInfo("1", "plan 1", "aaaa", 0, false);
  private static final ProcessInfo OTHER_KEY = new ProcessInfo("1", "plan 1", "bbbb", 0, false);
  private static final ProcessInfo NEWER = new ProcessInfo("2", "plan 2", "aaaa", 0, false);

  @TempDir private Path work;
  private List<RegisteredCoordinator> running = List.of(coordinator("c1", RIGHT, "/commits"));
  private final List<RegisteredExecutor> executors = new ArrayList<>(List.of(executor(RIGHT)));

  private static RegisteredCoordinator coordinator(String name, ProcessInfo info, String commits) {
    return new RegisteredCoordinator(name, name, info, Map.of("commits", commits));
  }

  private static RegisteredExecutor executor(ProcessInfo info) {
    return new RegisteredExecutor(
        new ExecutorNode("e", "e1", "/r", new RpcAddress("e1", 1, "p")), info);
  }

  private void start(ProcessInfo info, String commits, String... accepted) {
    new StartCheck(coordinator("c2", info, commits), Set.of(accepted), work)
        .run(running, executors);
  }

  private void assertStarts(ProcessInfo info, String commits, String... accepted) {
    assertThatCode(() -> start(info, commits, accepted)).doesNotThrowAnyException();
  }

  @Test
  void aWrongKeyIsRefusedAtEachStartWithBothSides() {
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> start(OTHER_KEY, "/commits"))
          .isInstanceOfSatisfying(
              NyalaException.class,
              e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_CONFIGURATION))
          .hasMessageContainingAll(
              "nyala.security.decision.key.file",
              "bbbb' on this coordinator (c2)",
              "aaaa' on coordinator c1");
    }
  }

  @Test
  void aNewVersionOrKeyBeginsWithAnExecutor() {
    assertThatThrownBy(() -> start(NEWER, "/commits")).hasMessageContainingAll("plan 1", "plan 2");
    executors.addAll(List.of(executor(NEWER), executor(OTHER_KEY)));
    assertStarts(NEWER, "/commits");
    assertStarts(OTHER_KEY, "/commits");
  }

  @Test
  void aPlannedChangeMustNameItsSetting() {
    assertThatThrownBy(() -> start(RIGHT, "/other", "version"))
        .hasMessageContainingAll("'/other'", "'/commits'", "accepted.differences to commits");
    assertStarts(RIGHT, "/other", "commits");
  }

  @Test
  void wrongExecutorsCannotKeepACoordinatorOut() {
    running = List.of();
    executors.set(0, executor(OTHER_KEY));
    assertStarts(RIGHT, "/commits");
  }

  @Test
  void aWrongCoordinatorCannotKeepAnUnchangedOneOut() {
    start(RIGHT, "/commits");
    running = List.of(coordinator("c1", OTHER_KEY, "/wrong"));
    executors.clear();
    assertStarts(RIGHT, "/commits");
  }

  @Test
  void itsOwnFormerRunAndDrainingCoordinatorsDoNotCount() {
    running = List.of(coordinator("c2", RIGHT, "/a"), coordinator("c1", RIGHT.draining(), "/a"));
    assertStarts(OTHER_KEY, "/b");
  }

  @Test
  void theStatusSaysWhyAnExecutorIsUnused() {
    executors.addAll(List.of(executor(NEWER), executor(OTHER_KEY), executor(RIGHT.draining())));
    assertThat(ClusterStatus.of(coordinator("c2", RIGHT, "/b"), running, executors).toString())
        .containsSubsequence(
            "name=c1, version=1",
            "commits is '/b' on this coordinator (c2), but '/commits' on coordinator c1",
            "unusedBecause=}",
            "runs version 2 (formats: plan 2), but this coordinator runs version 1",
            "bbbb on executor e1 (e1:1), but aaaa on this coordinator",
            "is draining");
  }

  @Test
  void aKilledCoordinatorDoesNotCountOnceItsRegistrationHasExpired() throws Exception {
    StartCheck check = new StartCheck(coordinator("c2", RIGHT, "/other"), Set.of(), work);
    assertThatThrownBy(() -> check.runWithRetries(() -> running, () -> executors, Duration.ZERO))
        .hasMessageContaining("'/commits' on coordinator c1");
    Iterator<List<RegisteredCoordinator>> views = List.of(running).iterator();
    check.runWithRetries(
        () -> views.hasNext() ? views.next() : List.of(), () -> executors, Duration.ofMinutes(1));
    assertThat(work.resolve("shared-settings.properties")).content().contains("/other");
  }
}
