package io.nyala.server.profile;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.server.profile.ProfileDocument.Advice;
import io.nyala.server.profile.ProfileDocument.Phases;
import io.nyala.spi.error.ErrorCode;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The advice on waits and on failures. */
final class StatementAdviceTest {
  private static List<Advice> adviceOn(ErrorCode failure) {
    return ProfileSource.NONE
        .buildDocument(new StatementFacts(5, 0, 0, "", 0, Optional.of(failure)))
        .advice();
  }

  @ParameterizedTest
  @CsvSource({
    "10000, 9000, 0, 0, QUEUE",
    "10000, 0, 9000, 0, SLOW_CLIENT",
    "10000, 0, 0, 9000, NAMENODE_BUDGET",
    "1000, 900, 0, 0, ''",
    "600000, 9000, 9000, 9000, ''"
  })
  void waitIsReportedIfItIsLongAndALargePartOfTheTime(
      long elapsed, long queued, long clientWait, long nameNodeWait, String kind) {
    List<Advice> advice =
        StatementAdvice.of(
            new StatementFacts(elapsed, 0, queued, "", nameNodeWait, Optional.empty()),
            new Phases(0, queued, elapsed - queued, clientWait),
            List.of());
    assertThat(String.join(",", advice.stream().map(Advice::kind).toList())).isEqualTo(kind);
  }

  @ParameterizedTest
  @CsvSource({"14800, 12800, SLOW_PLANNING", "1900, 1800, ''", "600000, 12800, ''", "14800, 0, ''"})
  void planningIsReportedIfItIsLongAndALargePartOfTheTime(
      long elapsed, long planning, String kind) {
    StatementFacts facts = new StatementFacts(elapsed, planning, 0, "", 0, Optional.empty());
    assertThat(ProfileSource.NONE.buildDocument(facts).advice().stream().map(Advice::kind))
        .containsExactlyElementsOf(kind.isEmpty() ? List.of() : List.of(kind));
  }

  @Test
  void adviceOnTheQueueNamesTheReason() {
    ProfileDocument profile =
        ProfileSource.NONE.buildDocument(
            new StatementFacts(4_000, 0, 3_500, "The pool was full.", 0, Optional.empty()));
    assertThat(profile.phases()).isEqualTo(new Phases(500, 3_500, 0, 0));
    assertThat(profile.advice().get(0).title()).contains("3.5 s");
    assertThat(profile.advice().get(0).text()).startsWith("The pool was full. ");
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "MEMORY_LIMIT",
        "SPILL_LIMIT",
        "TIMED_OUT",
        "QUEUE_FULL",
        "EXECUTOR_LOST",
        "POOL_LIMIT",
      })
  void failureForLackOfResourcesGetsAdvice(ErrorCode failure) {
    assertThat(adviceOn(failure)).extracting(Advice::kind).containsExactly(failure.name());
  }

  @Test
  void failureThatItsMessageExplainsGetsNoAdvice() {
    assertThat(adviceOn(ErrorCode.PARSE_ERROR)).isEmpty();
  }
}
