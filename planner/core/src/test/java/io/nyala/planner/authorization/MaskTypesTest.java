package io.nyala.planner.authorization;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.planner.testing.PlannerFixture;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.planner.testing.TestCatalog;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Ranger's masks are applied to columns of every type. What they make of values that they do not
 * know, NULL, stands in {@code functions/mask.test}.
 */
final class MaskTypesTest {
  /** What the masks of Ranger's Hive service stand for. */
  private static final List<String> MASKS =
      List.of(
          "mask(`c`)",
          "mask_show_last_n(`c`, 4, 'x', 'x', 'x', -1, '1')",
          "mask_show_first_n(`c`, 4, 'x', 'x', 'x', -1, '1')",
          "mask_hash(`c`)",
          "mask(`c`, 'x', 'x', 'x', -1, '1', 1, 0, -1)",
          "NULL");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "boolean",
        "tinyint",
        "smallint",
        "int",
        "bigint",
        "float",
        "double",
        "decimal(10,2)",
        "string",
        "varchar(5)",
        "char(5)",
        "binary",
        "date",
        "timestamp",
        "array<int>",
        "map<string,int>",
        "struct<a:string>",
        "uniontype<int,string>",
      })
  void showsNoValueAsItIs(String type) {
    for (String mask : MASKS) {
      TestAccessControl access =
          new TestAccessControl().allow("ann", "default/t").mask("ann", "default.t", "c", mask);
      PlannerFixture fixture =
          new PlannerFixture(
              new TestCatalog().table("create table t (id int, c " + type + ")"), access);
      assertThat(AuthorizationTest.scans(fixture.analyze("ann", "select c from t").root()))
          .singleElement()
          .satisfies(
              scan ->
                  assertThat(PlannerFixture.explain(scan.innerTree()))
                      .as(mask)
                      .containsPattern("(?i)c=\\[.*(mask|null:)"));
    }
  }
}
