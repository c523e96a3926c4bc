package io.nyala.inprocess.oversight;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.assess.command.AssessMain;
import io.nyala.cli.client.ConsolePrompter;
import io.nyala.cli.client.ProgressBar;
import io.nyala.inprocess.secrecy.PolicyServices;
import io.nyala.server.thrift.TestEndpoint;
import io.nyala.spi.catalog.Materialization;
import io.nyala.spi.catalog.TableName;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code nyala assess --catalog} names the views between tenants that their readers cannot use. */
@Tag("ci")
final class AssessedSharesTest {
  @Test
  void theReportListsExactlyTheViewsThatLendNothing(@TempDir Path directory) throws Exception {
    try (TenantCluster cluster = new TenantCluster(directory);
        TestEndpoint endpoint =
            cluster.server.endpoint(
                PolicyServices.withTestSignatures(
                    cluster.policies.enforcement().accessControl()))) {
      cluster.apply(
          "{'name': 'sales', 'databases': ['sales'], 'administrators': {'users': ['sara']}}");
      cluster.apply("{'name': 'hr', 'databases': ['hr'], 'administrators': {'users': ['hana']}}");
      Stream.of(
              "create table sales.t (a int)",
              "create table sales.u (a int)",
              "create view sales.inside as select a from sales.t",
              "grant select on table sales.t to user hana with grant option",
              "grant select on table sales.u to user hana")
          .forEach(sql -> cluster.rows("sara", sql));
      Stream.of(
              "create view hr.lent as select a from sales.t",
              "create view hr.unsigned as select a from sales.t",
              "create view hr.borrowed as select a from sales.u",
              "create view hr.nested as select a from hr.unsigned",
              "grant select on database hr to user uma")
          .forEach(sql -> cluster.rows("hana", sql));
      // Earlier releases and other engines record no author.
      cluster
          .server
          .storage()
          .editors()
          .tableEditor()
          .alterParameters(
              new TableName("hr", "unsigned"),
              "hana",
              Collections.singletonMap(Materialization.VIEW_AUTHOR_PARAMETER, null));

      String report = assess(endpoint);
      assertThat(report).contains("outside its tenant").doesNotContain("hr.lent", "sales.inside");
      cluster.rows("uma", "select * from hr.lent");
      for (String view : List.of("hr.unsigned", "hr.borrowed", "hr.nested")) {
        assertThat(report).contains(view);
        assertThat(cluster.ask("uma", "select * from " + view).error()).isNotEmpty();
      }

      cluster.rows("hana", "alter view hr.unsigned as select a from sales.t");
      cluster.rows("sara", "grant select on table sales.u to user hana with grant option");
      assertThat(assess(endpoint)).contains("Everything works");
      cluster.rows("uma", "select * from hr.nested, hr.borrowed");
    }
  }

  private static String assess(TestEndpoint endpoint) throws Exception {
    String url =
        "jdbc:nyala://localhost:%d/default;principal=%s@NYALA.TEST;user.principal=admin;keytab=%s"
            .formatted(endpoint.port(), TestEndpoint.SERVICE, TestEndpoint.REALM.keytab("admin"));
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    String[] arguments = {"assess", "-u", url, "--catalog"};
    int unused =
        AssessMain.RUNNER.run(
            new ConsolePrompter(out, null, new ProgressBar(null)), out, out, arguments);
    return text.toString();
  }
}
