package io.nyala.inprocess.secrecy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the tests of self-service against a mock of Ranger Admin. The empty overrides leave out the
 * tests of what only the policy admin has: its own routes, and recorded editors and grantors.
 */
@Tag("ci")
final class SelfServiceWithRangerTest extends SelfServiceTest {
  @Test
  void aSubqueryNeedsALookupTable() {
    lab.create("sub");
    assertThat(
            lab.ask(
                    "etl",
                    "create row filter on sales.sub to user sam using (id in (select id from plain))")
                .error())
        .contains("Add the table to nyala.policy.lookup.tables");
  }

  @Test
  void aSubqueryEndsWithTheRightOfItsAuthor() {
    lab.create("borrowing");
    lab.run(
        "admin",
        "create view hr.lent as select 'secret' code",
        "grant select on hr.lent to user etl");
    lab.run(
        "etl",
        "create mask on sales.borrowing (ssn) to user sam using ((select max(code) from hr.lent))");
    String query = "select ssn from sales.borrowing";
    assertThat(lab.run("sam", query)).contains("secret");
    lab.run("admin", "revoke select on hr.lent from user etl");
    assertThat(lab.ask("sam", query).error()).contains("cannot be evaluated");
  }

  @Override
  void aSubqueryNeverGainsTheRightsOfAnotherEditor() {}

  @Override
  void onlyThePlatformsRulesReadTheLookupTables() {}

  @Override
  void aPolicyWithoutAnAuthorKeepsItsEditorAndStaysWithThePlatform() {}

  @Override
  void aRoleThatWasStoredWithoutGrantorsNamesItsCreator() {}

  @Override
  void aTestOfAccessListsNoRolesOfItsUser() {}

  @Override
  void restAnswersStayWithinOwnObjects() {}

  @Override
  void aStatementTestRevealsNoOtherTable() {}

  @Override
  void theAuditShowsOwnTablesWithoutTheStatementsOfOthers() {}

  @Override
  void permittedStatementsLeaveNoDenialInTheAudit() {}

  @Override
  void theAuditAndTheVersionsBeginWithTheDelegation() {}
}
