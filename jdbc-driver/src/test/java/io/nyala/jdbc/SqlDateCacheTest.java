package io.nyala.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.jdbc.protocol.DateColumns;
import java.sql.Date;
import java.sql.SQLException;
import java.time.LocalDate;
import java.util.Random;
import org.junit.jupiter.api.Test;

@SuppressWarnings("JavaUtilDate") // JDBC returns java.sql.Date
final class SqlDateCacheTest {
  private final SqlDateCache cache = new SqlDateCache();

  @Test
  void daysThatShareASlotKeepTheirValues() throws SQLException {
    Random random = new Random(3);
    for (int i = 0; i < 3000; i++) {
      assertConverts(random.nextInt(3) - 1 + 4096 * (random.nextInt(5) - 2));
    }
  }

  @Test
  void changingAReturnedDateDoesNotChangeLaterDates() throws SQLException {
    for (int i = 0; i < 1010; i++) {
      cache.toDate(DateColumns.of(7), 0).setTime(0);
      assertConverts(7);
    }
  }

  @Test
  void aYearWithFiveDigitsFailsEachTime() {
    for (int i = 0; i < 1010; i++) {
      assertThatThrownBy(() -> cache.toDate(DateColumns.of(3_000_000), 0))
          .isInstanceOf(SQLException.class)
          .hasMessageContaining("not a valid date");
    }
  }

  private void assertConverts(int day) throws SQLException {
    assertThat(cache.toDate(DateColumns.of(day), 0).getTime())
        .isEqualTo(Date.valueOf(LocalDate.ofEpochDay(day)).getTime());
  }
}
