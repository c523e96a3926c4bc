package io.nyala.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.it.manual.ManualPage.Example;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** No SQL of the manual escapes {@link ManualExamplesTest} unnoticed. Needs no sandbox. */
final class ManualPageTest {
  @Test
  void blocksWithSqlHaveALabel() throws IOException {
    assertThat(ManualPage.readAll().stream().flatMap(page -> page.findUnlabelledSql().stream()))
        .as("label these blocks ```sql, or ```text if they cannot run in a sandbox")
        .isEmpty();
  }

  @Test
  void findsSqlWithoutALabel() {
    String markdown =
        """
        Select a table:

            nyala.remote.servers = kafka://broker1:9092

            GRANT ALL ON URI 'kafka://broker1:9092/clicks' TO USER etl;

        ```
        create table t (x int);
        ```
        1. A step
           ```SQL
           SET a=b;
           ```
        ```text
        DROP MASK [IF EXISTS] ON t
        ```

            export NAME=value
            DELETE /api/v1/tenants/sales
        """;

    assertThat(ManualPage.parse("p.md", markdown).findUnlabelledSql())
        .containsExactly("docs/p.md:3", "docs/p.md:8", "docs/p.md:12");
  }

  @Test
  void statementsKeepTheirLines() {
    String markdown =
        """
        ```sql
        -- A comment
        SELECT ';',  -- first
          2;         -- second

        SHOW TABLES
        ```
        """;

    assertThat(ManualPage.parse("p.md", markdown).parts().get(0).examples())
        .containsExactly(
            new Example(3, "SELECT ';',  -- first\n  2"), new Example(6, "SHOW TABLES"));
  }
}
