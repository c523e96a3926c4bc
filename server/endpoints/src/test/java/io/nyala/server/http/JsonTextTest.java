package io.nyala.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.DayOfWeek;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class JsonTextTest {
  record Sample(
      String text, boolean isEnded, Optional<Sample> next, OptionalLong rows, double share) {
    public boolean isSecret() {
      return true;
    }

    public String getSecret() {
      return "secret";
    }
  }

  @Test
  void writesOnlyTheComponentsOfARecord() {
    Sample last = new Sample("<&>", false, Optional.empty(), OptionalLong.empty(), Double.NaN);

    assertThat(
            JsonText.of(new Sample("a", true, Optional.of(last), OptionalLong.of(3), 0.5))
                .replace('"', '\''))
        .isEqualTo(
            "{'text':'a','isEnded':true,'next':{'text':'\\u003c\\u0026\\u003e','isEnded':false,"
                + "'next':null,'rows':null,'share':null},'rows':3,'share':0.5}");
  }

  @Test
  void writesTimesAndEnumsAsStrings() {
    assertThat(JsonText.of(Map.of(DayOfWeek.MONDAY, List.of(LocalDate.EPOCH, Duration.ZERO))))
        .isEqualTo("{\"MONDAY\":[\"1970-01-01\",\"PT0S\"]}");
  }
}
