package io.nyala.server.ddl.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.planner.grammar.hive.GrammarLimits;
import io.nyala.planner.parser.AlterStatement.AddConstraint;
import io.nyala.planner.parser.AlterStatement.AlterTable;
import io.nyala.planner.parser.reader.StatementParser;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.planner.testing.TestCatalog;
import io.nyala.server.statement.TestContext;
import io.nyala.spi.catalog.TableName;
import org.junit.jupiter.api.Test;

class ConstraintStatementsTest {
  /** Else success or failure would tell which columns there are. */
  @Test
  void aForeignKeyNeedsTheRightToReadTheColumnsItNames() {
    AlterTable statement =
        (AlterTable)
            new StatementParser(GrammarLimits.DEFAULT)
                .parse(
                    "alter table own add constraint f foreign key (a) references people(salary)"
                        + " disable novalidate");
    TestAccessControl policies = new TestAccessControl().allow("ann", "default/people");
    ConstraintStatements.toConstraint(
        TestContext.of("ann", policies, new TestCatalog().table("create table people (id int)")),
        new TableName("default", "own"),
        ((AddConstraint) statement.change()).constraint());
    assertThat(policies.asked()).contains("SELECT default/people/salary");
  }
}
