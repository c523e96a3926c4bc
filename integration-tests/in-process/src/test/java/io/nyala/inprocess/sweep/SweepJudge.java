package io.nyala.inprocess.sweep;

import io.nyala.inprocess.kinds.StatementCase;
import io.nyala.inprocess.kinds.TestedKind;
import io.nyala.inprocess.sweep.CallFaults.Fault;
import io.nyala.inprocess.sweep.CallFaults.Mode;
import io.nyala.inprocess.sweep.SweepSite.Told;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Judges the runs of one statement on one kind of table. A success must leave the facts that a run
 * without faults leaves, and an error must leave the facts as they were.
 *
 * @param calls the calls of the run without faults
 * @param isWritable whether the table can be overwritten after that run
 */
record SweepJudge(
    StatementCase statement,
    TestedKind kind,
    Map<String, @Nullable String> before,
    Map<String, @Nullable String> after,
    List<String> calls,
    boolean isWritable) {
  private static final String OUTCOME_UNKNOWN = "40003";
  private static final String NEXT_WRITE = "insert overwrite table {t} select * from {t}";

  /**
   * The result of one run.
   *
   * @param violation the rule that was broken; empty if none
   */
  record Verdict(String outcome, String violation, String message, List<String> calls) {}

  /** Runs the statement without faults. Returns empty if the kind of table refuses it. */
  static Optional<SweepJudge> learn(SweepSite site, StatementCase statement, TestedKind kind)
      throws Exception {
    List<String> calls;
    Map<String, @Nullable String> after;
    boolean isWritable;
    site.openNewSession();
    try (SweepFixture fixture = new SweepFixture(site, statement, kind)) {
      String sql = fixture.prepare();
      site.faults.begin(null);
      Told told = site.ask(sql);
      calls = site.faults.endRecording();
      if (!told.isSuccess()) {
        if (!statement.all("kinds").isEmpty()) {
          throw new IllegalStateException(told.error());
        }
        return Optional.empty();
      }
      after = fixture.observe();
      isWritable = site.ask(fixture.expand(NEXT_WRITE)).isSuccess();
    }
    requireExpectedRows(statement, kind, after);
    // A second table, because observing the first one would have filled caches and saved calls.
    try (SweepFixture fixture = new SweepFixture(site, statement, kind)) {
      String unused = fixture.prepare();
      return Optional.of(
          new SweepJudge(statement, kind, fixture.observe(), after, calls, isWritable));
    }
  }

  /** Checks the run without faults against the rows that the case states, for both readers. */
  private static void requireExpectedRows(
      StatementCase statement, TestedKind kind, Map<String, @Nullable String> facts) {
    List<String> readers =
        new ArrayList<>(List.of(SweepFixture.NYALA + SweepFixture.rowsQuery(kind)));
    if (kind != TestedKind.TEMPORARY && kind != TestedKind.VIEW) {
      readers.add("rows of sweepN.tN");
    }
    for (String expected : statement.all("rows")) {
      for (String reader : readers) {
        String rows = facts.getOrDefault(reader, SweepFixture.NOT_FOUND);
        String values =
            Stream.of(rows.split("; "))
                .map(row -> row.replaceFirst("\\D*(\\d).*", "$1"))
                .sorted()
                .collect(Collectors.joining(" "));
        if (!values.equals(expected)) {
          throw new IllegalStateException(reader + " is " + rows + " instead of " + expected);
        }
      }
    }
  }

  Verdict run(SweepSite site, Fault fault) throws Exception {
    try (SweepFixture fixture = new SweepFixture(site, statement, kind)) {
      String sql = fixture.prepare();
      Told told = site.ask(sql, fault);
      List<String> made = site.faults.endRecording();
      String outcome =
          site.faults.failures() == 0
              ? "call not made"
              : told.isSuccess() ? "success" : isUnknown(told) ? "unknown" : "error";
      return new Verdict(
          outcome,
          findViolation(site, fixture, sql, fault, told),
          (told.sqlState() + " " + told.error() + told.warnings()).strip(),
          made);
    } finally {
      if (fault.call().startsWith("zookeeper")) {
        site.openNewSession();
      }
    }
  }

  private static boolean isUnknown(Told told) {
    return told.sqlState().equals(OUTCOME_UNKNOWN);
  }

  private String findViolation(
      SweepSite site, SweepFixture fixture, String sql, Fault fault, Told told) throws Exception {
    Map<String, @Nullable String> atOnce = fixture.observe();
    // Failed tasks delete their files in the background.
    for (int round = 0;
        round < 9 && !told.isSuccess() && !isUnknown(told) && hasOnlyLooseFiles(atOnce);
        round++) {
      Thread.sleep(20L << round);
      atOnce = fixture.observe();
    }
    site.faults.heal();
    if (!site.recover()) {
      return "a lock stays";
    }
    Map<String, @Nullable String> recovered =
        atOnce.containsValue(null) || site.faults.hasChangedSinceHealing()
            ? fixture.observe()
            : new TreeMap<>(atOnce);
    if (!told.warnings().isEmpty()) {
      // A success may leave files that it could not delete, if its log says so. Recovery must
      // remove them.
      atOnce
          .keySet()
          .removeIf(name -> name.startsWith(OutsideReader.LEFTOVER) && !after.containsKey(name));
      if (told.warnings().toString().contains("nyala_dropped_")) {
        // The same holds for the view with which a drop clears write ids.
        atOnce.keySet().removeIf(name -> name.contains(".nyala_dropped_"));
      }
      if (told.warnings().toString().contains("Its statistics")) {
        // No client can correct a row count while the metastore refuses changes. Recovery must.
        atOnce.keySet().removeIf(name -> name.startsWith(OutsideReader.WRONG_COUNT));
      }
    }
    boolean isDone = isUnknown(told) ? differences(true, recovered).isEmpty() : told.isSuccess();
    String rule =
        isUnknown(told)
            ? "unknown outcome is half done"
            : isDone ? "success lacks its effect" : "error has an effect";
    if (!differences(isDone, recovered).isEmpty()) {
      return rule + " after recovery: " + differences(isDone, recovered);
    }
    if (!isUnknown(told)) {
      if (!differences(isDone, atOnce).isEmpty()) {
        return rule + " until recovery: " + differences(isDone, atOnce);
      }
    } else if (fault.mode().isDelay()) {
      if (!told.error().matches("(?s).*(may still take effect|committed a part).*")) {
        return "outcome is unknown although the statement has ended";
      }
    } else if (fault.mode() != Mode.REFUSED_FOR_GOOD || !CallFaults.isRead(fault.call())) {
      return "outcome is unknown although every lookup works";
    } else if (!told.error().contains(CallFaults.CAUSE)) {
      return "unknown outcome does not name its cause";
    }
    if (isDone) {
      String error = isWritable ? site.ask(fixture.expand(NEXT_WRITE)).error() : "";
      return error.isEmpty() ? "" : "next write fails: " + error;
    }
    Told again = site.ask(sql);
    if (!again.isSuccess()) {
      return "second attempt fails: " + again.error();
    }
    List<String> wrong = differences(true, fixture.observe());
    return wrong.isEmpty() ? "" : "second attempt lacks its effect: " + wrong;
  }

  private boolean hasOnlyLooseFiles(Map<String, @Nullable String> facts) {
    List<String> found = differences(false, facts);
    return !found.isEmpty()
        && found.stream().allMatch(fact -> fact.startsWith(OutsideReader.LEFTOVER + "files"));
  }

  /** Statistics and the layout of files count only where they are the statement's whole effect. */
  private List<String> differences(boolean isDone, Map<String, @Nullable String> facts) {
    return differences(
        isDone ? after : before,
        facts,
        isDone
            && differences(before, after, false).isEmpty()
            && statement.statement().matches(".*(stat|concatenate).*"));
  }

  private static List<String> differences(
      Map<String, @Nullable String> expected,
      Map<String, @Nullable String> facts,
      boolean includesUpkeep) {
    Set<String> names = new TreeSet<>(expected.keySet());
    names.addAll(facts.keySet());
    List<String> found = new ArrayList<>();
    for (String name : names) {
      String actual = facts.getOrDefault(name, "absent");
      String wanted = expected.getOrDefault(name, "absent");
      if (actual != null
          && !actual.equals(wanted)
          && (includesUpkeep || !name.startsWith(OutsideReader.UPKEEP))) {
        found.add(name + " is <" + actual + "> instead of <" + wanted + ">");
      }
    }
    return found;
  }
}
