package io.nyala.server.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nyala.security.admin.Browser;
import io.nyala.server.history.QueryHistory;
import io.nyala.server.history.QueryRecord;
import io.nyala.server.history.StatementState;
import io.nyala.server.history.TestHistories;
import io.nyala.server.profile.ProfileDocument;
import io.nyala.server.profile.ProfileDocument.Advice;
import io.nyala.server.profile.ProfileDocument.Node;
import io.nyala.server.profile.ProfileDocument.Phases;
import io.nyala.server.profile.ProfileDocument.Usage;
import io.nyala.server.profile.ProfileJson;
import io.nyala.server.profile.ProfileJsonTest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The page of one query and the comparison of two runs: their routes, and the pages in Chromium.
 */
@Tag("ci")
final class QueryPageTest {
  private static final String MARKUP = "<img src=x id=injected>";
  private static final String FOCUSED_NODE = "document.activeElement.dataset.key";

  @TempDir private static Path directory;
  private static QueryHistory history;
  private static TestWebServer web;
  private static Browser browser;

  @BeforeAll
  static void start() throws Exception {
    history = TestHistories.inMemory(TestWebServer.ACCESS);
    ProfileDocument skewed = ProfileJson.read(ProfileJsonTest.storedProfile());
    TestHistories.add(history, query("skewed", "alice").build(), Optional.of(skewed));
    TestHistories.add(history, query("large", "alice").build(), Optional.of(largePlan()));
    TestHistories.add(history, query("of-bob", "bob").build(), Optional.of(skewed));
    TestHistories.add(
        history,
        query("failed", "alice")
            .state(StatementState.FAILED)
            .errorCode("PARSE_ERROR")
            .errorMessage("Unexpected " + MARKUP)
            .build(),
        Optional.empty());
    web = new TestWebServer(new QueryProfileRoutes(history, Clock.systemUTC())::addTo);
    if (Browser.program().isPresent()) {
      browser = new Browser(directory.resolve("browser"), Map.of());
      browser.open(web.loginUrl("alice"));
      browser.await("document.body.dataset.page");
    }
  }

  @AfterAll
  static void stop() throws Exception {
    try {
      if (browser != null) {
        browser.close();
        assertThat(browser.complaints()).isEmpty();
      }
    } finally {
      web.close();
    }
  }

  private static QueryRecord.Builder query(String id, String user) {
    long now = System.currentTimeMillis();
    return QueryRecord.builder(id, user, now - 5_000)
        .endedAtMillis(now)
        .state(StatementState.FINISHED)
        .fingerprint("same")
        .statement("select '" + MARKUP + "'");
  }

  /** Returns a profile with a random tree of 60 nodes, in which one node is read twice. */
  private static ProfileDocument largePlan() {
    Random random = new Random(3);
    List<List<Integer>> inputs = new ArrayList<>();
    for (int id = 0; id < 60; id++) {
      inputs.add(new ArrayList<>());
      if (id > 0) {
        inputs.get(random.nextInt(4) == 0 ? random.nextInt(id) : id - 1).add(id);
      }
    }
    inputs.get(0).add(59);
    Usage usage = new Usage(1, 1_000_000, 0, 0, 1, 0, 0, 0, 0, 0, 0);
    List<Node> nodes = new ArrayList<>();
    for (int id = 0; id < inputs.size(); id++) {
      nodes.add(
          new Node(
              id, 0, "Join", MARKUP, inputs.get(id), 5L, 7L, usage, Map.of(), null, null, false));
    }
    return new ProfileDocument(
        ProfileDocument.VERSION,
        new Phases(1, 0, 1, 0),
        usage,
        nodes,
        List.of(),
        List.of(new Advice("CROSS_JOIN", "A title.", "A text.", "SELECT '" + MARKUP + "'", 40)),
        List.of(),
        List.of(),
        List.of(new ProfileDocument.ProtectedScan("shop", "orders", List.of("dt"), 1, 24)));
  }

  private static void open(String fragment) throws Exception {
    assumeTrue(browser != null, "Chromium is not installed");
    var unused = browser.value("delete document.body.dataset.page");
    browser.open(web.url("/#" + fragment + "?visit=" + System.nanoTime()));
    browser.await("document.body.dataset.page");
  }

  private static int countOf(String selector) throws Exception {
    return browser.value("document.querySelectorAll('" + selector + "').length").asInt();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "/runs"})
  void queryOfAnotherUserLooksLikeAnUnknownQuery(String suffix) throws Exception {
    HttpResponse<String> denied = web.get("bob", "/api/ui/queries/skewed" + suffix);
    assertThat(denied.statusCode()).isEqualTo(404);
    assertThat(denied.body()).isEqualTo(web.get("bob", "/api/ui/queries/none" + suffix).body());
    assertThat(
            web.sendWithHeaders("GET", "/api/ui/queries/skewed" + suffix, "", Map.of())
                .statusCode())
        .isEqualTo(401);
  }

  @Test
  void otherRunsAreThoseOfTheSameUser() throws Exception {
    assertThat(web.get("alice", "/api/ui/queries/skewed/runs").body())
        .contains("large", "failed")
        .doesNotContain("of-bob", "skewed");
  }

  @Test
  void administratorSeesTheProfileOfAnotherUserWithoutValues() throws Exception {
    assertThat(web.get("alice", "/api/ui/queries/large").body())
        .contains("injected")
        .doesNotContain("shop");
    assertThat(web.get("hue", "/api/ui/queries/large").body())
        .contains("CROSS_JOIN", "Join", "shop")
        .doesNotContain("injected");
  }

  @Test
  void pageShowsAdvicePlanTasksAndData() throws Exception {
    open("query/skewed");
    assertThat(browser.text())
        .containsSubsequence(
            "Advice",
            "One value of the key (visitor)",
            MARKUP,
            "Plan",
            "Tasks by executor",
            "Data read",
            "slow.clicks",
            "Same host",
            "Most frequent key",
            "Spill");
    ProfileDocument profile = ProfileJson.read(ProfileJsonTest.storedProfile());
    assertThat(countOf("svg .node")).isEqualTo(profile.nodes().size());
    assertThat(countOf("svg .node.slowest"))
        .isEqualTo(profile.nodes().stream().filter(Node::onSlowestPath).count());
    assertThat(countOf(".tasks .task")).isEqualTo(profile.tasks().size());
    assertThat(browser.text()).doesNotContain("undefined", "NaN", "[object");
  }

  @Test
  void keyboardLeadsFromTheAdviceThroughThePlan() throws Exception {
    open("query/large");
    browser.tabTo("[data-key='Show in the plan 0']");
    browser.press("Enter");
    assertThat(browser.value(FOCUSED_NODE).asText()).isEqualTo("node 40");
    browser.press("Home");
    browser.press("ArrowDown");
    assertThat(browser.value(FOCUSED_NODE).asText()).isEqualTo("node 1");
    browser.press("ArrowUp");
    assertThat(browser.value(FOCUSED_NODE).asText()).isEqualTo("node 0");
    assertThat(countOf("svg [tabindex=\"0\"]")).as("the plan is one stop of Tab").isEqualTo(1);
  }

  @Test
  void nodesOfALargePlanDoNotOverlapAndTextStaysText() throws Exception {
    open("query/large");
    assertThat(
            browser
                .value(
                    "new Set([...document.querySelectorAll('svg .node')]"
                        + ".map(node => node.getAttribute('transform'))).size")
                .asInt())
        .as("60 nodes, and the second reference to the shared node")
        .isEqualTo(61);
    assertThat(countOf("#injected")).isZero();
  }

  @Test
  void failedQueryShowsItsError() throws Exception {
    open("query/failed");
    assertThat(browser.text()).contains("PARSE_ERROR: Unexpected " + MARKUP, "has no profile");
  }

  @Test
  void twoRunsAreCompared() throws Exception {
    open("query/skewed");
    browser.tabTo("input[name=other]");
    browser.type("large");
    browser.press("Enter");
    browser.await("document.body.dataset.page === 'compare'");
    assertThat(browser.text())
        .contains("The plans differ.", "only in A", "only in B", "times less");
    assertThat(countOf("#injected")).isZero();
    open("compare/skewed/skewed");
    assertThat(browser.text()).contains("same operators").doesNotContain("only in", "times less");
    open("compare/skewed/of-bob");
    assertThat(browser.text()).contains("Not found");
  }
}
