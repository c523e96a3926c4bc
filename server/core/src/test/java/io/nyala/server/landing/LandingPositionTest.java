package io.nyala.server.landing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.TableName;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

final class LandingPositionTest {
  private static final String NO_ID = Uuid.ZERO_UUID.toString();

  private static Landing landing(String stored, String topic, String topicId) {
    TableName source = new TableName("default", "source");
    TopicBounds bounds =
        new TopicBounds(topic, topicId, Map.of(0, 0L, 1, 0L), Map.of(0, 20L, 1, 20L), Map.of(0, 4));
    return new Landing(
        source,
        new TableName("default", "target"),
        Map.of(Landing.markName(source), stored),
        bounds,
        Map.of());
  }

  @Test
  void aPositionWithoutEpochsContinues() {
    assertThat(landing("1;clicks@id;3;0=12,1=7", "clicks", "id").checkedNextOffsets())
        .isEqualTo(Map.of(0, 12L, 1, 7L));
  }

  @Test
  void epochsAreStored() {
    for (String stored : new String[] {"2;clicks@id;3;0=12,1=7;0=4,1=0", "2;clicks@id;3;0=12;"}) {
      assertThat(LandingPosition.decode(stored).encode()).isEqualTo(stored);
    }
    assertThatThrownBy(() -> LandingPosition.decode("3;clicks@id;3;0=12;"))
        .hasMessageContaining("newer");
  }

  @Test
  void aTopicThatGetsAnIdIsNotReplaced() {
    String withoutId = "1;clicks@" + NO_ID + ";3;0=12,1=7";
    String withId = "1;clicks@id;3;0=12,1=7";
    assertThat(landing(withoutId, "clicks", "id").isTopicReplaced()).isFalse();
    assertThat(landing(withId, "clicks", NO_ID).isTopicReplaced()).isFalse();
    assertThat(landing(withoutId, "views", "id").isTopicReplaced()).isTrue();
    assertThat(landing(withId, "click", NO_ID).isTopicReplaced()).isTrue();
    assertThat(landing(withId, "clicks", "other").isTopicReplaced()).isTrue();
  }
}
