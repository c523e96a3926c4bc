package io.nyala.server.query.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.coordinator.FragmentProgress;
import io.nyala.server.statement.QueryProgress;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ProgressRedactionTest {
  private static final List<FragmentProgress> FRAGMENTS =
      List.of(
          new FragmentProgress(0, 0, 1, 0, 0),
          new FragmentProgress(1, 1, 2, 3, 8),
          new FragmentProgress(2, 2, 2, 5, 5));

  @Test
  void showsSplitsOfWhatTheUserMayRead() {
    QueryProgress progress =
        ProgressRedaction.forFragments(Set.of(), Set.of()).redact(FRAGMENTS, "RUNNING");
    assertThat(progress.stages()).hasSize(3);
    assertThat(progress.stages().get(1).total()).isEqualTo(8);
    assertThat(progress.stages().get(1).completed()).isEqualTo(3);
  }

  @Test
  void leavesOutFragmentsOfPoliciesAndCountsProtectedScansAsOnePiece() {
    QueryProgress progress =
        ProgressRedaction.forFragments(Set.of(2), Set.of(1)).redact(FRAGMENTS, "RUNNING");
    assertThat(progress.stages())
        .extracting(QueryProgress.Stage::name)
        .containsExactly("Fragment 0", "Fragment 1");
    assertThat(progress.stages().get(1).total()).isEqualTo(1);
    assertThat(progress.stages().get(1).completed()).isZero();
  }
}
