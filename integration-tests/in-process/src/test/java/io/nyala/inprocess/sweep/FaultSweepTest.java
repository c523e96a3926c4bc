package io.nyala.inprocess.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.inprocess.kinds.StatementCase;
import io.nyala.inprocess.kinds.TestedKind;
import io.nyala.inprocess.sweep.FaultSweep.Choice;
import io.nyala.inprocess.sweep.FaultSweep.Subject;
import io.nyala.planner.Planner;
import io.nyala.planner.parser.AlterStatement;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.statement.ResultSchema;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Fails and delays the calls of each changing statement, on each writable kind of table. Runs a
 * fixed sample unless the properties {@code nyala.sweep.*} say otherwise; see {@code
 * docs/design/testing.md}.
 */
@Tag("ci")
final class FaultSweepTest {
  private static final int SAMPLED_SUBJECTS = 30;
  private static final int SAMPLED_DELAYED_SUBJECTS = 6;
  private static final int SAMPLED_FAULTS = 5;

  /**
   * Whether a statement makes these calls depends on caches and timers. The sample leaves them out,
   * so that it is the same in each run.
   */
  private static final Pattern TIMED_CALLS =
      Pattern.compile("metastore (heartbeat|check_lock|get|show|open_txns)|files (get|list|open)");

  /** Nyala does not write their rows. Any other kind is swept. */
  private static final Set<TestedKind> READ_ONLY_KINDS =
      Set.of(TestedKind.DELTA, TestedKind.SPARK, TestedKind.SYSTEM, TestedKind.FOREIGN);

  private static final Pattern UNSWEPT_CASES =
      Pattern.compile(
          "(select|prepare|explain|describe|show|refresh|(create|drop) (mask|row filter)) .*");

  /** Patterns for the entries of the statement registry that have no case, by reason. */
  private static final Map<String, String> EXEMPT =
      Map.of(
          "only reads",
          "Show.* Describe.* Explain.* QueryStatement ListResources",
          "changes only the session, a cache or a running query",
          """
          SetRole UseDatabase KillQuery SetSetting ResetSettings AddResources DeleteResources
          ReloadFunctions CreateMacro DropMacro InvalidateMetadata Refresh.* UnsetQueryOptions Prepare
          """,
          "changes only the policy admin, whose failures ChangeTakeoverTest covers",
          "CreateRole DropRole RoleGrant PrivilegeGrant CreateRestriction DropRestriction",
          "changes no table, and needs a worker process for functions",
          "CreateFunction CreateMissingFunction DropFunction",
          "ends the unfinished work of another statement",
          "AbortTransactions EndCommit",
          "only prepares another statement",
          "Execute WithWarning WithComputedPartitions CreateTableLikeFile");

  @TempDir private static Path directory;
  private static SweepServices services;
  private static List<StatementCase> ownCases;
  private static List<Subject> subjects;
  private static List<Subject> chosen;
  private static Choice choice;
  private static boolean isSample;

  @BeforeAll
  static void start() throws Exception {
    ownCases = StatementCase.readBeside(FaultSweepTest.class);
    List<String> matrix = Files.readAllLines(Path.of("../../docs/reference/table-kinds.md"));
    subjects =
        Stream.concat(ownCases.stream(), StatementCase.readAll().stream())
            .filter(each -> !UNSWEPT_CASES.matcher(each.statement()).matches())
            .flatMap(each -> kindsOf(each).map(kind -> new Subject(each, kind)))
            .filter(subject -> !isRefused(subject, matrix))
            .toList();
    isSample =
        !Boolean.getBoolean("nyala.sweep.all")
            && Stream.of("statement", "kind", "call")
                .allMatch(name -> System.getProperty("nyala.sweep." + name) == null);
    choice =
        new Choice(
            selection("call").and(call -> !isSample || !TIMED_CALLS.matcher(call).lookingAt()),
            Integer.getInteger("nyala.sweep.faults", isSample ? SAMPLED_FAULTS : Integer.MAX_VALUE),
            Boolean.getBoolean("nyala.sweep.distinct"),
            Long.getLong("nyala.sweep.seed", 1));
    chosen =
        subjects.stream()
            .filter(subject -> selection("statement").test(subject.statement().title()))
            .filter(subject -> selection("kind").test(subject.kind().name()))
            .filter(subject -> !isSample || !subject.needsKafka())
            // Statements with several steps come first more often.
            .sorted(
                Comparator.comparing(subject ->
                    choice.rank(subject) / (ownCases.contains(subject.statement()) ? 8 : 1)))
            .limit(isSample ? SAMPLED_SUBJECTS : Long.MAX_VALUE)
            .toList();
    services = new SweepServices(directory, chosen.stream().anyMatch(Subject::needsKafka));
  }

  /** Returns whether the page that StatementsByKindTest checks has an SQLSTATE for the subject. */
  private static boolean isRefused(Subject subject, List<String> matrix) {
    return matrix.stream()
        .filter(line -> line.startsWith("|" + subject.statement().title() + "|"))
        .anyMatch(line ->
            line.split("\\|")[List.of(TestedKind.values()).indexOf(subject.kind()) + 2].matches(
                "\\d.*"));
  }

  private static Stream<TestedKind> kindsOf(StatementCase statement) {
    if (!statement.all("kinds").isEmpty()) {
      return Stream.of(statement.all("kinds").get(0).split(" ")).map(TestedKind::valueOf);
    }
    return Stream.of(TestedKind.values())
        .filter(kind -> !READ_ONLY_KINDS.contains(kind))
        .filter(kind -> !kind.definition.isEmpty() || !ownCases.contains(statement));
  }

  @AfterAll
  static void stop() throws Exception {
    services.close();
  }

  private static SweepSite newSite() throws Exception {
    return new SweepSite(directory, services, UnaryOperator.identity());
  }

  private static Predicate<String> selection(String name) {
    return Pattern.compile(System.getProperty("nyala.sweep." + name, "")).asPredicate();
  }

  @Test
  void aSuccessHasItsWholeEffectAndAnErrorHasNone() throws Exception {

    sweep(
        System.getProperty("nyala.sweep.report", "target/fault-sweep.txt"),
        chosen,
        FaultSweepTest::newSite);
  }

  @Test
  void theDriverReportsTheTrueOutcomeAfterATimeout() throws Exception {
    sweep(
        System.getProperty("nyala.sweep.delay.report", "target/delay-sweep.txt"),
        isSample ? chosen.subList(0, SAMPLED_DELAYED_SUBJECTS) : chosen,
        () -> newSite().withDriver());
  }

  private static void sweep(String reportName, List<Subject> swept, Callable<SweepSite> sites)
      throws Exception {
    Path report = Path.of(reportName);
    FaultSweep sweep = new FaultSweep(choice, report);
    sweep.run(swept, Integer.getInteger("nyala.sweep.sites", 3), sites);

    System.out.println("Fault sweep: " + sweep.counts);
    assertThat(sweep.violations.stream().limit(20))
        .as("%d violations; %s has their calls", sweep.violations.size(), report)
        .isEmpty();
    assertThat(sweep.counts.getOrDefault("call not made", 0))
        .as("Most planned faults must happen: %s", sweep.counts)
        .isLessThan(
            Stream.of("success", "error", "unknown")
                .mapToInt(outcome -> sweep.counts.getOrDefault(outcome, 0))
                .sum());
  }

  /** A statement that reports success after a quota has rolled it back. */
  private record QuotaIgnored(CompiledStatement statement) implements CompiledStatement {
    @Override
    public Optional<ResultSchema> schema() {
      return statement.schema();
    }

    @Override
    public long run(ResultConsumer consumer, CancellationToken cancellation) {
      try {
        return statement.run(consumer, cancellation);
      } catch (NyalaException e) {
        if (e.code() != ErrorCode.FILE_SYSTEM_QUOTA) {
          throw e;
        }
        return 1;
      }
    }
  }

  @Test
  void findsAPlantedLossOfRows() throws Exception {
    FaultSweep sweep =
        new FaultSweep(
            new Choice(fault -> fault.matches("files rename /tables.*GOOD"), 2, false, 1),
            directory.resolve("planted.txt"));

    sweep.run(
        subjects.subList(0, 1), 1, () -> new SweepSite(directory, services, QuotaIgnored::new));

    assertThat(sweep.violations)
        .isNotEmpty()
        .allSatisfy(violation ->
            assertThat(violation)
                .contains("success lacks its effect", "Nyala: select", "rows of sweepN.tN"));
  }

  /** Faults that have revealed a defect, and that the sample does not choose. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "IMPORT, as a new table | .* | metastore get_table_req.*GOOD",
        "INSERT OVERWRITE, after a change of format | MANAGED | metastore alter_.*GOOD",
        "… CONCATENATE | MANAGED | '(files open /tables/tN/N_0|metastore alter_table).*#1 .*GOOD'",
        "… EXECUTE EXPIRE_SNAPSHOTS | ICEBERG | '(metastore get_table|files delete).*GOOD'",
        "… SET TBLPROPERTIES, transactional | MANAGED | metastore get_partition_names.*GOOD",
        "ALTER MAT. VIEW … ENABLE REWRITE | MATERIALIZED_VIEW | metastore get_table.*GOOD",
        "CREATE TABLE, with a constraint | INSERT_ONLY | metastore add_primary_key.*GOOD",
        "CONVERT TO ICEBERG, partitioned | EXTERNAL | metastore get_table_req #[6-9] .*GOOD",
        "… EXCHANGE PARTITION, outwards | MANAGED | metastore get_table_req.*ONCE",
        "RENAME TO, in two steps | MANAGED | metastore alter_table.*GOOD",
        "CREATE MATERIALIZED VIEW | ICEBERG | files list .*/newN #.*GOOD",
        "INSERT, old and new partitions | FULL_ACID | metastore get_partitions_by.*GOOD",
        "EXPORT TABLE | INSERT_ONLY | files rename .*_metadata.*LOST"
      })
  void answerMatchesTheEffect(String title, String kinds, String faults) throws Exception {
    assertThat(sweepWithoutViolation(title, kinds, faults)).containsKey("error");
  }

  /** Only the first call, which removes the old row count before the commit, fails the write. */
  @Test
  void refusedStatisticsUndoNoWrite() throws Exception {
    assertThat(
            sweepWithoutViolation(
                "FROM … INSERT … INSERT, two tables", "EXTERNAL", "metastore alter_table.*GOOD"))
        .containsKey("success")
        .containsEntry("error", 1);
  }

  /** Returns how often each outcome has occurred. */
  private static Map<String, Integer> sweepWithoutViolation(
      String title, String kinds, String faults) throws Exception {
    FaultSweep sweep =
        new FaultSweep(
            new Choice(fault -> fault.matches(faults), Integer.MAX_VALUE, false, 1),
            directory.resolve("refusals.txt"));

    sweep.run(
        subjects.stream()
            .filter(subject -> subject.statement().title().equals(title))
            .filter(subject -> subject.kind().name().matches(kinds))
            .toList(),
        1,
        FaultSweepTest::newSite);

    assertThat(sweep.violations).isEmpty();
    return sweep.counts;
  }

  @Test
  void everyStatementIsSweptOrExempt() throws Exception {
    Set<String> covered = new TreeSet<>();
    EXEMPT.values().forEach(names -> covered.addAll(List.of(names.split("\\s+"))));
    Planner planner = new Planner();
    try (SweepSite site = newSite()) {
      for (StatementCase each : subjects.stream().map(Subject::statement).distinct().toList()) {
        Object statement =
            planner.parse(
                new SweepFixture(site, each, TestedKind.MANAGED).expand(each.statement()));
        covered.add(statement.getClass().getSimpleName());
        if (statement instanceof AlterStatement.AlterTable alter) {
          covered.add(alter.change().getClass().getSimpleName());
        } else if (statement instanceof AlterStatement.AlterDatabase alter) {
          covered.add(alter.change().getClass().getSimpleName());
        }
      }
      assertThat(site.server.driver(new TestAccessControl()).statements().entries())
          .map(entry -> entry.type().getSimpleName())
          .filteredOn(name -> covered.stream().noneMatch(name::matches))
          .as("Add a case to cases.txt, or a reason to EXEMPT")
          .isEmpty();
      assertThat(site.server.storage().commits().formats().all())
          .map(format -> format.getClass().getSimpleName().replace("Format", ""))
          .as("Add a new kind of table to TestedKind, and then here")
          .containsOnly(
              "Plain", "Acid", "Iceberg", "Remote", "Delta", "Spark", "System", "Foreign");
    }
  }
}
