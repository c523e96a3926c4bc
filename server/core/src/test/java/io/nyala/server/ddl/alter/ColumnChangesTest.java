package io.nyala.server.ddl.alter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.planner.testing.TestCatalog;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.TagPolicies;
import io.nyala.spi.type.DataType;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ColumnChangesTest {
  private final TableSnapshot table =
      new TestCatalog()
          .table("create table t (a int, b string) tblproperties ('nyala.tags.b'='PII')")
          .get("t");

  @Test
  void tagsStayWithTheValues() {
    Column a = new Column("a", DataType.INT, "");
    Column c = new Column("c", DataType.STRING, "");
    assertThat(ColumnChanges.inheritedTags(TagPolicies.NONE, table, List.of(a, c)))
        .containsExactly(Map.entry("c", Set.of("PII")));
    assertThatThrownBy(() -> ColumnChanges.inheritedTags(TagPolicies.NONE, table, List.of(a)))
        .isInstanceOf(NyalaException.class)
        .hasMessageContaining("column b because it has policy tags");
  }
}
