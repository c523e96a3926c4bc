package io.nyala.server.web.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.planner.testing.TestAccessControl;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The web interface shows no data of a system table that a policy restricts for the user. */
final class RestrictedSystemTablesTest {
  private static final List<String> QUERY_ROUTES =
      List.of(
          "/api/ui/queries",
          "/api/ui/query-counts",
          "/api/ui/queries/old",
          "/api/ui/queries/old/runs");

  static Stream<Consumer<TestAccessControl>> restrictionsOfQueries() {
    return Stream.of(
        policies -> policies.rowFilter("hue", "sys.queries", "user_name <> 'alice'"),
        policies -> policies.mask("hue", "sys.queries", "user_name", "NULL"),
        policies ->
            policies.allow("hue", "sys/queries").denyColumn("hue", "sys/queries/statement"));
  }

  @ParameterizedTest
  @MethodSource("restrictionsOfQueries")
  void restrictedAdministratorGetsNoQueries(Consumer<TestAccessControl> restriction)
      throws Exception {
    TestAccessControl policies = new TestAccessControl();
    restriction.accept(policies);
    try (SampleCluster cluster = new SampleCluster(policies)) {
      for (String path : QUERY_ROUTES) {
        HttpResponse<String> response = cluster.web.get("hue", path);
        assertThat(response.statusCode()).as(path).isEqualTo(403);
        assertThat(response.body()).contains("sys.queries").doesNotContain("alice");
        assertThat(cluster.web.get("alice", path).statusCode()).as(path).isEqualTo(200);
      }
      assertThat(cluster.audited)
          .hasSameSizeAs(QUERY_ROUTES)
          .allMatch(
              entry ->
                  !entry.outcome().allowed() && entry.access().resource().equals("sys/queries"));
      assertThat(cluster.web.get("hue", "/api/ui/cluster").body()).contains("worker1");
    }
  }

  @Test
  void eachOtherTableWithholdsOnlyItsOwnData() throws Exception {
    TestAccessControl policies =
        new TestAccessControl()
            .allow("hue", "sys/queries")
            .mask("hue", "sys.query_operators", "table_name", "NULL")
            .rowFilter("hue", "sys.executors", "rack = '/rack2'")
            .rowFilter("hue", "sys.pools", "name = 'batch'");
    try (SampleCluster cluster = new SampleCluster(policies)) {
      assertThat(cluster.web.get("hue", "/api/ui/queries/old").body())
          .contains("alice", "sys.query_operators");
      assertThat(cluster.web.get("hue", "/api/ui/cluster").body())
          .contains("c1:21050", "sys.executors")
          .doesNotContain("worker1");
      assertThat(cluster.web.get("hue", "/api/v1/pools").statusCode()).isEqualTo(403);
    }
  }
}
