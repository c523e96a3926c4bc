package io.nyala.security.ranger;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.security.ranger.PolicySimulation.Answer;
import io.nyala.security.ranger.StatementEvaluationRequest.Decision;
import java.util.List;
import org.junit.jupiter.api.Test;

class PolicySimulationTest {
  private static Answer filteredBy(String digest) {
    Decision decision =
        new Decision("select", "sales/flights", List.of(), true, 7, "row filter applies", digest);
    return Answer.of(
        new StatementEvaluationRequest.Answer(true, "", "select id from v", List.of(decision)));
  }

  /** The text of the statement shows nothing of it. */
  @Test
  void anotherFilterBelowAViewIsADifference() {
    assertThat(filteredBy("a").isEquivalentTo(filteredBy("a"))).isTrue();
    assertThat(filteredBy("a").isEquivalentTo(filteredBy("b"))).isFalse();
  }
}
