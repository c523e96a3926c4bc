package io.nyala.inprocess.secrecy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restricted user cannot steer a rule through the tables that it reads. */
final class LookupWritersTest {
  private static final String REFUSAL = "reads a table that this user may change";

  @Test
  void onlyUsersWhoControlARuleMayChangeItsTables(@TempDir Path directory) throws Exception {
    try (SelfServiceLab lab = new SelfServiceLab(directory)) {
      lab.create("t");
      lab.run(
          "etl",
          "create table sales.secret as select 1 id",
          "create view sales.ids as select id from sales.secret",
          "create row filter on sales.t to public using (id in (select id from ids))");
      String query = "select id from sales.t";
      assertThat(lab.run("eve", query)).isEqualTo("[[1]]");
      LocalServer.Client session = lab.session("sam");
      assertThat(session.ask(query).text()).isEqualTo("[[1]]");

      lab.run(
          "admin",
          "grant update on table sales.secret to role hr_readers",
          "grant role hr_readers to user sam");
      assertThat(session.ask(query).error()).contains(REFUSAL).doesNotContain("secret");
      assertThat(session.ask("set role sales_readers").error()).isEmpty();
      assertThat(session.ask(query).error()).contains(REFUSAL);

      lab.run("admin", "create table sales.u as select 5 id, 6 ssn");
      lab.run(
          "admin", "create mask on sales.u (id) to user eve using ((select max(id) from secret))");
      assertThat(lab.ask("eve", "select id from sales.u").error()).contains(REFUSAL);
      lab.run("eve", "select ssn from sales.u");

      lab.run("admin", "create row filter on sales.secret to user eve using (id > 0)");
      LocalServer.Client filtered = lab.session("eve");
      assertThat(filtered.ask("insert into sales.secret values (2)").error()).contains("UPDATE");
      assertThat(filtered.ask("create temporary table sales.secret as select 2 id").error())
          .isEmpty();
      assertThat(filtered.ask("select id from sales.secret").text()).isEqualTo("[[2]]");
      assertThat(filtered.ask("select max(id) from sales.u").text()).isEqualTo("[[1]]");
    }
  }
}
