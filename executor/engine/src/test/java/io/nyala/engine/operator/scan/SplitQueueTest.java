package io.nyala.engine.operator.scan;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.plan.AssignedSplit;
import io.nyala.engine.plan.Locality;
import io.nyala.engine.plan.SplitPortion;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.source.KindDetails;
import io.nyala.spi.source.Split;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What tasks on several executors do with the splits of a scan. */
final class SplitQueueTest {
  private final ArrayDeque<CompletableFuture<Optional<AssignedSplit>>> asked = new ArrayDeque<>();

  private final SplitQueue.Lender lender =
      () -> {
        CompletableFuture<Optional<AssignedSplit>> answer = new CompletableFuture<>();
        asked.add(answer);
        return answer;
      };

  static AssignedSplit split(int ordinal) {
    return new AssignedSplit(
        new Split(
            ordinal,
            "f" + ordinal,
            1,
            1,
            1,
            0,
            1,
            new StorageFormat(StorageFormat.Kind.ORC, "", "", "", Map.of()),
            List.of(),
            List.of(),
            List.of(),
            OptionalInt.empty(),
            KindDetails.PLAIN),
        Locality.OFF_SWITCH);
  }

  /** More would wait here, while those who had them could have begun them. */
  @Test
  void aDriverTakesOverOneSplitAtATime() {
    SplitQueue splits =
        new SplitQueue(new SplitPortion(0, List.of(), 0), Collections.nCopies(3, lender), false);
    splits.registerDriver();
    for (int i = 0; i < 5; i++) {
      assertThat(splits.pollSplit()).isNull();
      assertThat(asked).hasSize(1);
      CompletableFuture<Void> news = splits.whenProgressPossible();
      assertThat(news).isNotDone();
      asked.remove().complete(Optional.of(split(i)));
      assertThat(news).isDone();
      assertThat(splits.pollSplit()).isEqualTo(split(i));
    }
    for (int i = 0; i < 3; i++) {
      assertThat(splits.pollSplit()).isNull();
      assertThat(splits.isExhausted()).isFalse();
      asked.remove().complete(Optional.empty());
    }
    assertThat(splits.pollSplit()).isNull();
    assertThat(splits.isExhausted()).isTrue();
  }

  @Test
  void splitsThatNobodyWantsAreNotGivenAway() {
    SplitQueue splits =
        new SplitQueue(new SplitPortion(0, List.of(split(0), split(1)), 0), List.of(), false);
    splits.registerDriver();
    assertThat(splits.pollSplit()).isEqualTo(split(0));
    splits.unregisterDriver();
    assertThat(splits.lendSplit("host", "rack")).isCompletedWithValue(Optional.empty());
  }

  @Test
  void aScanNeitherEndsNorStealsBeforeItsLastPortion() {
    SplitQueue splits =
        new SplitQueue(new SplitPortion(0, List.of(split(0)), 2), List.of(lender), false);
    splits.registerDriver();
    assertThat(splits.pollSplit()).isEqualTo(split(0));
    assertThat(splits.pollSplit()).isNull();
    assertThat(splits.isExhausted()).isFalse();
    assertThat(asked).isEmpty();
    CompletableFuture<Void> progress = splits.whenProgressPossible();
    CompletableFuture<Optional<AssignedSplit>> lent = splits.lendSplit("host", "rack");
    assertThat(progress).isNotDone();
    assertThat(lent).isNotDone();

    assertThat(splits.addPortion(new SplitPortion(1, List.of(split(1), split(2)), 0)))
        .isCompletedWithValue(false);
    assertThat(progress).isDone();
    assertThat(lent.join().orElseThrow().split()).isEqualTo(split(2).split());
    assertThat(splits.pollSplit()).isEqualTo(split(1));
    assertThat(splits.pollSplit()).isNull();
    assertThat(asked).hasSize(1);
  }

  @Test
  void theNextPortionIsRequestedWhenThereIsRoom() {
    SplitQueue splits = new SplitQueue(new SplitPortion(0, List.of(split(0)), 3), List.of(), false);
    splits.registerDriver();
    CompletableFuture<Boolean> wantsMore =
        splits.addPortion(new SplitPortion(1, List.of(split(1)), 2));
    assertThat(wantsMore).isNotDone();
    assertThat(splits.pollSplit()).isEqualTo(split(0));
    assertThat(wantsMore).isCompletedWithValue(true);

    wantsMore = splits.addPortion(new SplitPortion(2, List.of(split(2)), 1));
    splits.unregisterDriver();
    assertThat(wantsMore).isCompletedWithValue(false);
  }
}
