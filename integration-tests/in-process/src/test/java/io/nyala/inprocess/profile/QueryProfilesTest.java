package io.nyala.inprocess.profile;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.testing.TestCluster;
import io.nyala.inprocess.secrecy.LocalServer;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.server.profile.ProfileDocument;
import io.nyala.server.profile.ProfileDocument.Advice;
import io.nyala.server.profile.ProfileDocument.Node;
import io.nyala.server.profile.ProfileDocument.Task;
import io.nyala.server.profile.ProfileJson;
import io.nyala.server.query.QueryDriver;
import io.nyala.spi.catalog.TableName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The profiles of real statements: their content, their advice, and what they conceal. */
final class QueryProfilesTest {
  private static final String NUMBERS = "(select posexplode(split(space(%d), ' ')) as (n, s)) x";

  @TempDir private static Path directory;
  private static LocalServer server;
  private static QueryDriver driver;
  private static ProfiledSession admin;

  @BeforeAll
  static void start() throws Exception {
    server = LocalServer.withSettings(directory, Map.of());
    TestAccessControl policies =
        new TestAccessControl()
            .allow("filtered", "default/crumbs")
            .rowFilter("filtered", "default.crumbs", "id in (select id from small where id < 4711)")
            .allow("masked", "default/crumbs")
            .mask("masked", "default.crumbs", "word", "concat('hush', word)")
            .allow("narrow", "default/crumbs/id")
            .allow("viewer", "default/opened");
    driver = server.driver(policies);
    admin = new ProfiledSession(driver, TestAccessControl.ADMIN);
    admin.run(
        "create table small (id int, kind int) stored as orc",
        "insert into small select n, n % 2 from " + numbers(2_000),
        "create table days (id int) partitioned by (dt string)",
        "insert into days select n, concat('2024-0', n % 4 + 1, '-1', n % 5) from " + numbers(200),
        "create table crumbs (id int, word string)",
        "create view opened as select id from crumbs where word <> 'inside'");
    writeFiles("crumbs", 120, 1);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static String numbers(int count) {
    return NUMBERS.formatted(count - 1);
  }

  /** Adds text files to a table without telling the metastore, as an external writer does. */
  private static void writeFiles(String table, int files, int rowsPerFile) throws IOException {
    Path location = Files.createDirectories(server.location(table));
    for (int file = 0; file < files; file++) {
      Files.writeString(
          location.resolve("part-" + file),
          IntStream.range(file * rowsPerFile, (file + 1) * rowsPerFile)
              .mapToObj(id -> id + "\u0001word" + id + "\n")
              .collect(Collectors.joining()));
    }
    server.storage().catalog().invalidate(new TableName("default", table));
  }

  private static Node node(ProfileDocument profile, String operator) {
    return profile.nodes().stream()
        .filter(node -> node.operator().equals(operator))
        .findFirst()
        .orElseThrow();
  }

  private static Advice onlyAdvice(ProfileDocument profile, String kind) {
    assertThat(profile.advice()).extracting(Advice::kind).containsExactly(kind);
    return profile.advice().get(0);
  }

  @Test
  void profileHasEstimatedAndActualValuesOfEachNode() {
    ProfileDocument profile =
        admin.run("select kind, sum(id + 1) from small where id % 10 = 0 group by kind");
    Node scan = node(profile, "TableScan");
    assertThat(scan.estimatedRows()).isEqualTo(2_000);
    assertThat(scan.rows()).isEqualTo(2_000);
    assertThat(scan.scan().files()).isEqualTo(1);
    assertThat(scan.usage().readBytes() + scan.usage().cachedBytes()).isPositive();
    assertThat(node(profile, "Filter").rows()).isEqualTo(200);
    assertThat(node(profile, "Aggregate").usage().memoryBytes()).isPositive();
    assertThat(profile.nodes().get(0).rows()).isEqualTo(1);
    assertThat(profile.nodes()).allMatch(Node::onSlowestPath);
    assertThat(profile.nodes())
        .allMatch(node -> node.inputs().stream().allMatch(input -> input > node.id()));
    assertThat(profile.tasks())
        .isNotEmpty()
        .allMatch(task -> task.state().equals("FINISHED"))
        .allMatch(task -> 0 <= task.firstRowMillis() && task.firstRowMillis() <= task.endMillis());
    assertThat(profile.tasks()).extracting(Task::receivedRows).contains(2_000L);
    assertThat(profile.advice()).isEmpty();
    assertThat(ProfileJson.read(ProfileJson.write(profile))).isEqualTo(profile);
  }

  @Test
  void runningQueryHasProfile() {
    List<ProfileDocument> whileRunning = new ArrayList<>();
    admin.run("select id from small", batch -> whileRunning.add(admin.currentProfile()));
    assertThat(node(whileRunning.get(0), "TableScan").scan().table()).isEqualTo("default.small");
    assertThat(whileRunning.get(0).tasks()).isNotEmpty();
  }

  @Test
  void timeInWhichTheClientBlocksIsCountedWhileItBlocks() {
    admin.run(
        "select id from small limit 1",
        batch ->
            assertThat(
                    TestCluster.await(() -> admin.currentProfile().phases().clientWaitMillis() > 5))
                .isTrue());
    assertThat(admin.currentProfile().phases().clientWaitMillis()).isGreaterThan(5);
  }

  @Test
  void writeHasProfileWithTheUsersNamesOfTemporaryTables() {
    ProfileDocument profile =
        new ProfiledSession(driver, TestAccessControl.ADMIN)
            .run(
                "create temporary table brief as select id from small",
                "insert into brief select id from brief");
    assertThat(node(profile, "TableWrite").detail()).startsWith("default.brief  writers: one per");
    assertThat(node(profile, "TableWrite").counters())
        .containsEntry("writers", 1L)
        .containsEntry("files written", 1L);
    assertThat(node(profile, "TableScan").scan().table()).isEqualTo("default.brief");
  }

  @Test
  void queryThatRunsOutOfMemoryGetsAdviceAndKeepsItsPlan() {
    ProfiledSession session = new ProfiledSession(driver, TestAccessControl.ADMIN);
    session.run("set nyala.query.memory.limit.mb = 1");
    ProfileDocument profile =
        session.runFailing("select collect_list(repeat(cast(id as string), 1000)) from small");
    assertThat(profile.advice().get(0).kind()).isEqualTo("MEMORY_LIMIT");
    assertThat(node(profile, "TableScan").scan()).isNotNull();
    session.run(
        profile.advice().get(0).statement(),
        "select collect_list(repeat(cast(id as string), 1000)) from small");
  }

  @Test
  @Tag("ci")
  void spillIsReported() {
    ProfileDocument profile =
        new ProfiledSession(driver, TestAccessControl.ADMIN)
            .run(
                "set nyala.query.forced.spill = true",
                "select md5(concat(id, '-', n)) as m from small, " + numbers(50) + " order by m");
    Advice advice = onlyAdvice(profile, "SPILL");
    assertThat(profile.nodes().get(advice.node()).operator()).isEqualTo("Sort");
  }

  @Test
  void mergeOfSmallFilesEndsTheAdvice() throws IOException {
    admin.run("create table bits (id int, word string)");
    writeFiles("bits", 100, 1);
    Advice advice = onlyAdvice(admin.run("select max(word) from bits"), "SMALL_FILES");
    assertThat(advice.title()).contains("default.bits", "100 small files");
    admin.run(advice.statement().split("; ", -1));
    assertThat(admin.run("select max(word) from bits").advice()).isEmpty();
  }

  @Test
  @Tag("ci")
  void smallFilesInAThousandPartitionsAreNotWorthAMerge() throws IOException {
    admin.run("create table slices (id int, word string) partitioned by (p int)");
    for (int p = 0; p < 1_000; p++) {
      Path partition = Files.createDirectories(server.location("slices").resolve("p=" + p));
      Files.writeString(partition.resolve("part-0"), p + "\u0001word\n");
    }
    admin.run("msck repair table slices");

    Advice advice = onlyAdvice(admin.run("select max(word) from slices"), "SMALL_PARTITIONS");
    assertThat(advice.toString()).contains("default.slices", "1,000 partitions");
    assertThat(advice.statement()).isEmpty();
    assertThat(admin.run("select max(word) from slices where p < 100").advice()).isEmpty();
  }

  @Test
  void analyzeEndsTheAdviceOnMissingAndStaleStatistics() throws IOException {
    String join = "select count(*) from big b left join small s on b.id = s.id where s.id is null";
    admin.run("create table big (id int, word string)", "analyze table big compute statistics");
    writeFiles("big", 1, 100_000);
    assertThat(admin.run("select max(id + 1) from big").advice()).as("without a join").isEmpty();
    Advice stale = onlyAdvice(admin.run(join), "STALE_STATISTICS");
    assertThat(admin.run(stale.statement(), join).advice()).isEmpty();

    String unknown = join.replace("big", "unknown_size");
    admin.run(
        "create external table unknown_size (id int, word string) location '"
            + Files.createDirectory(directory.resolve("unknown"))
            + "'");
    writeFiles("unknown_size", 1, 100_000);
    Advice missing = onlyAdvice(admin.run(unknown), "MISSING_STATISTICS");
    assertThat(admin.run(missing.statement(), unknown).advice()).isEmpty();
  }

  @Test
  void filterThatCannotPruneIsExplained() {
    ProfileDocument profile = admin.run("select id from days where dt = '2024-03-11' or id = 7");
    assertThat(onlyAdvice(profile, "NO_PRUNING").title()).contains("also reads id");
    assertThat(ProfileJson.write(profile.withoutValues())).doesNotContain("-03");
  }

  @ParameterizedTest
  @ValueSource(strings = {"dt like '%-03-%'", "substr(dt, 1, 7) = '2024-03'", "month(dt) = 3"})
  void functionsOfPartitionColumnsPruneAndGetNoAdvice(String condition) {
    ProfileDocument profile = admin.run("select id from days where " + condition);
    assertThat(node(profile, "TableScan").scan().partitions()).isEqualTo(5);
    assertThat(profile.advice()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select id from days where dt >= '2024' and id = 3",
        "select id from days where substr(dt, 1, 7) = '2024-03' and id < 10",
        "select id from days where substr(dt, 1, 4) = '2024' and id * 2 > 380",
        "select id from days where dt like '2024-03%'",
        "select id from days where upper(dt) <> 'X'",
        "select sum(a.id + b.kind) from small a join small b on a.id = b.id",
        "select sum(a.id + b.id) from small a join small b on a.id between b.id and b.id + 1",
        "select id from small where id > (select avg(id) from small)"
      })
  void healthyQueryGetsNoAdvice(String sql) {
    assertThat(admin.run(sql).advice()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "a.kind = b.kind, EXPLODING_JOIN, '2,000 and 2,000 rows became 2,000,000 rows'",
    "true, CROSS_JOIN, 'into 4,000,000 rows'",
    "a.kind = b.kind or a.id + b.id = 1, JOIN_WITHOUT_KEY, '2,000 and 2,000 rows'"
  })
  @Tag("ci")
  void joinThatMultipliesRowsIsReported(String condition, String kind, String figures) {
    ProfileDocument profile =
        admin.run("select max(a.id ^ b.id) from small a join small b on " + condition);
    Advice advice = onlyAdvice(profile, kind);
    assertThat(advice.title()).contains(figures);
    assertThat(profile.nodes().get(advice.node()).operator()).isEqualTo("Join");
  }

  @Test
  void explainAnalyzeShowsAdvice() {
    LocalServer.Client client = server.client(TestAccessControl.ADMIN, new TestAccessControl());
    assertThat(client.ask("explain analyze select * from crumbs").rows().toString())
        .contains("Advice: The scan of default.crumbs reads 120 small files", "CONCATENATE");
    assertThat(client.ask("explain analyze formatted select * from crumbs").rows().toString())
        .contains("\"advice\":[{\"kind\":\"SMALL_FILES\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"filtered", "masked", "narrow"})
  void protectedTableRevealsNeitherItsSizeNorItsPolicy(String user) {
    String columns = user.equals("narrow") ? "id" : "id, word";
    ProfileDocument profile =
        new ProfiledSession(driver, user).run("select " + columns + " from crumbs limit 3");
    assertThat(profile.advice()).isEmpty();
    assertThat(profile.tasks()).isEmpty();
    assertThat(profile.omissions()).singleElement().asString().contains("access policy");
    assertThat(profile.usage().readBytes() + profile.usage().cachedBytes()).isZero();
    assertThat(profile.nodes()).allMatch(node -> node.scan() == null && node.skew() == null);
    assertThat(profile.nodes()).allMatch(node -> node.rows() == null || node.rows() == 3);
    Node scan = profile.nodes().get(profile.nodes().size() - 1);
    assertThat(scan.usage()).isNull();
    assertThat(scan.fragment()).isZero();
    assertThat(profile.nodes().stream().map(Node::detail).collect(Collectors.joining()))
        .doesNotContain("4711", "small", "hush");
  }

  @Test
  void planBehindAViewIsConcealedEvenIfThePlanIsCached() {
    ProfiledSession viewer = new ProfiledSession(driver, "viewer");
    for (int run = 0; run < 2; run++) {
      ProfileDocument profile = viewer.run("select * from opened");
      assertThat(profile.nodes()).isEmpty();
      assertThat(profile.tasks()).isEmpty();
      assertThat(ProfileJson.write(profile))
          .contains("reads a view")
          .doesNotContain("crumbs", "inside");
    }
    assertThat(ProfileJson.write(admin.run("select * from opened"))).contains("crumbs", "inside");
  }
}
