package io.nyala.inprocess.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.server.testing.TestServices;
import io.nyala.spi.session.SqlDialect;
import io.nyala.spi.tenant.Tenant;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker that only a tenant's declaration allows. The executor knows no tenants. */
final class TenantBrokerTest {
  private static List<Tenant> tenantsWhereSalesHas(String... servers) {
    OptionalLong none = OptionalLong.empty();
    return List.of(
        new Tenant(
            "sales",
            List.of("sales"),
            none,
            none,
            Optional.empty(),
            List.of(servers),
            List.of(),
            Instant.EPOCH,
            SqlDialect.HIVE),
        TestServices.tenant("hr", "hr"));
  }

  @Test
  void onlyTheTenantsTablesUseItsBrokerAndOnlyWhileItIsDeclared(@TempDir Path directory)
      throws Exception {
    TestBroker broker = TestBroker.shared();
    broker.createTopic("sales_clicks", 1);
    String create =
        "create external table %s (id int) stored by kafka tblproperties ('kafka.topic'='sales_clicks', 'kafka.bootstrap.servers'='"
            + broker.address()
            + "')";
    try (LocalServer server =
        LocalServer.withSettings(directory, List.of("default", "sales", "hr"), Map.of())) {
      LocalServer.Client admin = server.client(TestAccessControl.ADMIN, new TestAccessControl());
      server.tenants().replace(tenantsWhereSalesHas(broker.url() + "/sales_*"));
      assertThat(admin.ask(create.formatted("hr.t")).error()).contains("may not connect");
      assertThat(admin.ask(create.formatted("default.t")).error()).contains("may not connect");
      assertThat(admin.ask(create.formatted("sales.t")).error()).isEmpty();
      assertThat(admin.ask("insert into sales.t values (7, null, null, null, null)").error())
          .isEmpty();
      assertThat(admin.ask("select id from sales.t").text()).isEqualTo("[[7]]");

      assertThat(
              admin
                  .ask(
                      "select id from sales.t",
                      () -> server.tenants().replace(tenantsWhereSalesHas()))
                  .error())
          .contains("may not connect");
      assertThat(admin.ask("select id from sales.t").error()).contains("may not connect");
    }
  }
}
