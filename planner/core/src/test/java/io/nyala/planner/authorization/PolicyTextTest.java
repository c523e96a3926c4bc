package io.nyala.planner.authorization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.planner.testing.PlannerFixture;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.planner.testing.TestCatalog;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.type.DataType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Statements as policies make them, for administrators. */
final class PolicyTextTest {
  private final TestAccessControl access =
      new TestAccessControl()
          .allow("ann", "default/people")
          .allow("ann", "default/open")
          .allow("ann", "default/v")
          .rowFilter("ann", "default.people", "id > 3")
          .mask("ann", "default.people", "ssn", "mask_hash(`ssn`)")
          .mask("ann", "default.people", "tags", "mask(`tags`)")
          .mask("ann", "default.v", "ssn", "'?'");
  private final PlannerFixture fixture =
      new PlannerFixture(
          new TestCatalog()
              .table("create table people (id int, ssn string, tags array<int>)")
              .table("create table open (id int)")
              .view(
                  "v",
                  "select id, ssn from people",
                  new Column("id", DataType.INT, ""),
                  new Column("ssn", DataType.STRING, "")),
          access);

  private String underPolicies(String user, String text) {
    return fixture
        .planner()
        .inlineRowFiltersAndMasks(fixture.planner().parse(text), text, fixture.context(user));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "select id from people p where id < 9"
            + "| select id from (SELECT `id` FROM `default`.`people` WHERE id > 3) p where id < 9",
        "select people.ssn from default.people"
            + "| select people.ssn from (SELECT CAST(mask_hash(`ssn`) AS string) AS `ssn`"
            + " FROM `default`.`people` WHERE id > 3) `people`",
        "select count(*) from people"
            + "| select count(*) from (SELECT 1 FROM `default`.`people` WHERE id > 3) `people`",
        "select tags from people"
            + "| select tags from (SELECT CAST(NULL AS array<int>) AS `tags`"
            + " FROM `default`.`people` WHERE id > 3) `people`",
        "with c as (select id from people) select * from c join open using (id)"
            + "| with c as (select id from (SELECT `id` FROM `default`.`people` WHERE id > 3)"
            + " `people`) select * from c join open using (id)",
        "explain select ssn from v"
            + "| explain select ssn from (SELECT CAST('?' AS string) AS `ssn` FROM `default`.`v`)"
            + " `v`",
        "select id from v|select id from v",
        "select id from open|select id from open",
        "show tables|show tables",
      })
  void filtersAndMasksStandInTheText(String text, String expected) {
    assertThat(underPolicies("ann", text)).isEqualTo(expected);
    assertThat(underPolicies(TestAccessControl.ADMIN, text)).isEqualTo(text);
  }

  @Test
  void theMaskOfAColumnNamedFilterAndTheRowFilterCanBothHaveSubqueries() {
    fixture
        .catalog()
        .table("create table photos (id int, `filter` int)")
        .table("create table caps (cap int)");
    access
        .allow("ann", "default/photos")
        .rowFilter("ann", "default.photos", "id in (select id from open)")
        .mask("ann", "default.photos", "filter", "(select max(cap) from caps)");

    assertThat(underPolicies("ann", "select `filter` from photos"))
        .contains("from open", "from caps");
  }

  @Test
  void whoMayNotReadGetsNoText() {
    assertThatThrownBy(() -> underPolicies("eve", "select id from people"))
        .hasMessageContaining("Permission denied")
        .hasMessageNotContaining("id > 3");
  }
}
