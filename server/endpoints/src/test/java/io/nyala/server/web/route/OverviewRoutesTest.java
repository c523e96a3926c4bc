package io.nyala.server.web.route;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests what each user gets from the routes of the overview and of the query list. */
final class OverviewRoutesTest {
  private static SampleCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = new SampleCluster();
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  private static JsonNode get(String user, String path) throws Exception {
    return new ObjectMapper().readTree(cluster.web.get(user, path).body());
  }

  private static List<String> queryIds(String user, String filters) throws Exception {
    return get(user, "/api/ui/queries?" + filters).findValuesAsText("queryId");
  }

  private static int cancel(String user, String queryId) throws Exception {
    return cluster
        .web
        .send(user, "POST", "/api/ui/queries/" + queryId + "/cancel", "")
        .statusCode();
  }

  @Test
  void usersFindAndCountOnlyTheirOwnQueries() throws Exception {
    assertThat(queryIds("alice", "")).containsExactly("queued", "html", "old");
    assertThat(queryIds("alice", "user=etl")).isEmpty();
    assertThat(queryIds("bob", "text=select")).isEmpty();
    assertThat(get("alice", "/api/ui/query-counts?minutes=60").toString())
        .contains("\"RUNNING\":0", "\"QUEUED\":1", "\"FINISHED\":1", "\"FAILED\":0");
  }

  @Test
  void administratorsNeitherSeeNorFindTheValuesOfOtherUsers() throws Exception {
    assertThat(get("hue", "/api/ui/queries").findValuesAsText("statement"))
        .hasSize(5)
        .noneMatch(statement -> statement.contains("secret") || statement.contains("4711"));
    assertThat(queryIds("hue", "text=secret")).isEmpty();
    assertThat(queryIds("alice", "text=SECRET")).containsExactly("old");
  }

  @Test
  void eachFilterNarrowsTheList() throws Exception {
    assertThat(queryIds("hue", "user=etl")).containsExactly("running");
    assertThat(queryIds("hue", "pool=batch")).containsExactly("running");
    assertThat(queryIds("hue", "state=failed,QUEUED")).containsExactly("queued", "failed");
    assertThat(queryIds("hue", "minutes=60")).hasSize(4).doesNotContain("old");
    long anHourAgo = System.currentTimeMillis() - 3_600_000;
    assertThat(queryIds("hue", "until=" + anHourAgo)).containsExactly("old");
    assertThat(get("hue", "/api/ui/queries?limit=2").get("hasMore").asBoolean()).isTrue();
  }

  @Test
  void invalidFiltersAreRefused() throws Exception {
    for (String filter : List.of("state=slow", "limit=0", "limit=501", "minutes=-1", "until=x")) {
      assertThat(cluster.web.get("hue", "/api/ui/queries?" + filter).statusCode())
          .as(filter)
          .isEqualTo(400);
    }
  }

  @Test
  void cancellingRunsKillQueryAsTheUser() throws Exception {
    assertThat(cancel("alice", "queued'%20--")).isEqualTo(400);
    assertThat(cancel("alice", "running")).isEqualTo(403);
    assertThat(cancel("alice", "old")).as("her own ended query").isEqualTo(409);
    assertThat(cancel("bob", "old")).as("an ended query of another user").isEqualTo(403);
    assertThat(cluster.web.get("alice", "/api/ui/queries/queued/cancel").statusCode())
        .isEqualTo(405);
    assertThat(cluster.executedStatements).isEmpty();

    assertThat(cancel("alice", "queued")).isEqualTo(200);
    assertThat(cluster.executedStatements).containsExactly("alice: KILL QUERY 'queued'");
  }

  @Test
  @Timeout(60)
  void onlyAdministratorsSeeLoadAndHdfs() throws Exception {
    assertThat(get("alice", "/api/ui/cluster").toString())
        .contains("worker1", "c1:21050")
        .doesNotContain("reservedBytes", "usedBytes", "d1:9866");
    assertThat(cluster.hdfsReadCount).hasValue(0);

    String forAdministrator;
    do {
      // The route does not wait long for its sources, so a slow machine may need a second request.
      forAdministrator = get("hue", "/api/ui/cluster").toString();
    } while (!forAdministrator.contains("reservedBytes") || !forAdministrator.contains("d1:9866"));
    assertThat(forAdministrator).contains("\"missingBlocks\":17", "\"load\":null");
    assertThat(get("alice", "/api/ui/cluster").toString()).doesNotContain("Bytes", "d1:9866");
  }
}
