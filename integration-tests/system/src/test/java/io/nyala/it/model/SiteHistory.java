package io.nyala.it.model;

import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.security.UserGroupInformation;

/**
 * Runs steps in databases of its own, and judges each one:
 *
 * <ul>
 *   <li>A success has its whole effect, and an error has none.
 *   <li>An error names a reason that the model knows. An unknown outcome has none.
 *   <li>The model knows no reason that comes from another tenant's step or from a broken table.
 *   <li>Two statements at the same time act as if one had run after the other.
 * </ul>
 */
final class SiteHistory implements HistoryRunner.History<SiteModel, SiteStep> {
  /** The manual promises that changes of other engines are visible after one second. */
  private static final long FRESHNESS_MILLIS = 1100;

  private static final String LOST_RACE =
      "^40001|not found|not exist|doesn't exist|already|(was|been) dropped|(has|was) changed";

  /** Queries are repeated in runs of this many steps, so that they meet fresh cache entries. */
  private static final int STEPS_PER_RUN = 3;

  private static final int RUNS_PER_REPETITION = 4;

  private record Attempt(ExpectedChange change, SiteSession.Reply reply) {}

  private final List<String> script = new ArrayList<>();
  private final SiteTotals totals;
  private final SiteFiles files;
  private final SiteMetastore metastore;
  private final SiteSessions sessions;
  private final List<String> tenants = new ArrayList<>();
  private final SiteComparison comparison;
  private SiteModel site;
  private int steps;
  private int repetitions;
  private boolean hasReused;
  private Optional<HdfsObstacle> obstacle = Optional.empty();

  /**
   * Takes the beginning of the names of the history's databases, and that of its tenants' users.
   */
  SiteHistory(
      String prefix,
      String userPrefix,
      UserGroupInformation superuser,
      DistributedFileSystem hdfs,
      SiteTotals totals)
      throws Exception {
    this.totals = totals;
    site = new SiteModel(prefix);
    files = new SiteFiles(hdfs, script::add);
    metastore = new SiteMetastore(superuser, script::add);
    sessions = new SiteSessions(userPrefix);
    comparison = new SiteComparison(sessions, metastore, files);
    files.createDirectory(new Path(site.home()));
  }

  @Override
  public List<String> script() {
    return script;
  }

  @Override
  public SiteModel model() {
    return site;
  }

  @Override
  public void run(SiteStep step) throws Exception {
    try {
      runAndJudge(step);
    } catch (BrokenPromise e) {
      List<String> others = new ArrayList<>(metastore.brokenTables(""));
      others.removeIf(name -> name.startsWith(site.prefix));
      if (!others.isEmpty()) {
        script.add("-- Other histories have these broken tables: " + others);
      }
      throw e;
    }
  }

  private void runAndJudge(SiteStep step) throws Exception {
    List<ExpectedChange> changes =
        step.moves().stream()
            .filter(move -> step.moves().size() == 1 || SiteGenerator.canRace(move, site))
            .flatMap(move -> move.plan(site).stream())
            .toList();
    if (changes.isEmpty()) {
      return;
    }
    long time = System.nanoTime();
    prepare(changes, step);
    Map<Long, String> filesToErase =
        changes.size() > 1 || obstacle.filter(HdfsObstacle::keepsDeletedFiles).isPresent()
            ? Map.of()
            : comparison.filesToErase(site, changes.get(0));
    time = totals.addTime("preparation", time);
    List<Attempt> attempts = send(changes);
    totals.addTime("statements", time);
    for (Attempt attempt : attempts) {
      judgeReply(
          attempt,
          attempts.size() > 1 && attempts.stream().anyMatch(each -> each.reply().isSuccess()));
    }
    SiteModel before = site;
    boolean hasMetQuota =
        obstacle.filter(HdfsObstacle::limitsNames).isPresent()
            && attempts.stream()
                .allMatch(each ->
                    !each.reply().isSuccess() && each.reply().errorText().contains("quota"));
    site = explain(attempts);
    site.hasMetQuota = hasMetQuota;
    if (attempts.get(0).reply().isSuccess()) {
      comparison.requireErased(filesToErase);
    }
    if (++steps / STEPS_PER_RUN % RUNS_PER_REPETITION == 1) {
      repeatQuery(attempts);
    }
    if (changes.size() == 1 && changes.get(0).usesTrash) {
      comparison.compareTrash(before, site, attempts.get(0).reply().log());
    }
    if (obstacle.isPresent() && obstacle.get().expires()) {
      liftObstacle();
    }
    attempts.forEach(
        attempt -> totals.addStatement(attempt.change().action, attempt.reply().isSuccess()));
  }

  /**
   * Asks both coordinators for the rows again. Each still keeps the results of earlier steps. The
   * remote one must see committed rows at once, and other changes after a second.
   */
  private void repeatQuery(List<Attempt> attempts) throws Exception {
    long time = System.nanoTime();
    // Queries on empty tables run no task, and leave no result to reuse.
    repetitions += site.tables.values().stream().allMatch(table -> table.rows.isEmpty()) ? 0 : 1;
    countReuse(comparison.compareRows(site));
    Predicate<String> isShared = name -> site.table(name).kind != ModelKind.TEMPORARY;
    try {
      countReuse(comparison.compareRows(site, sessions.remote(site), isShared));
    } catch (BrokenPromise early) {
      // Before the first step of a run, the remote coordinator may have missed other changes.
      if (steps % STEPS_PER_RUN > 0
          && attempts.stream().allMatch(attempt -> attempt.change().isCommit())) {
        throw new BrokenPromise("second coordinator", early.getMessage());
      }
      Thread.sleep(FRESHNESS_MILLIS);
      countReuse(comparison.compareRows(site, sessions.remote(site), isShared));
    }
    totals.addTime("repetitions", time);
  }

  private void countReuse(boolean wasReused) {
    if (wasReused) {
      hasReused = true;
      totals.addStatement("reuse of a result", true);
    }
  }

  private void prepare(List<ExpectedChange> changes, SiteStep step) throws Exception {
    for (ExpectedChange change : changes) {
      if (change.preparation != null) {
        liftObstacle();
        change.preparation.run(files, metastore);
      }
      if (change.declaresTenants) {
        declareTenants();
      }
      if (!change.earlierSql.isEmpty()) {
        liftObstacle();
        execute(change.user, change.earlierSql);
      }
      if (change.hazard != null) {
        liftObstacle();
        new RepeatedQueries(site, sessions.atBothCoordinators(), files, script::add)
            .run(change.hazard);
      }
      if (change.needsFreshness) {
        Thread.sleep(FRESHNESS_MILLIS);
      }
    }
    if (step.obstacleSeed() != 0) {
      liftObstacle();
      obstacle =
          HdfsObstacle.place(files, List.copyOf(changes.get(0).directories), site.prefix, step);
    }
  }

  private void declareTenants() throws IOException, InterruptedException {
    for (String tenant : SiteModel.TENANTS) {
      String name = site.prefix + tenant;
      files.createDirectory(new Path(site.pathOf(name)));
      tenantRequests()
          .apply(
              name,
              "'administrators': {'users': ['%s']}, 'paths': ['%s']"
                  .formatted(sessions.userOf(tenant), site.pathOf(name)));
      tenants.add(name);
    }
  }

  private SiteTenants tenantRequests() {
    return new SiteTenants(SiteSessions.coordinatorOf(site), script::add);
  }

  /** Runs a statement that must succeed. */
  private void execute(String user, String sql) throws SQLException, BrokenPromise {
    note(user, sql);
    SiteSession.Reply reply = sessions.of(site, user).send(sql);
    if (!reply.isSuccess()) {
      throw new BrokenPromise("error without a reason", reply.errorText());
    }
  }

  private void note(String user, String sql) {
    script.add((user.equals(SiteModel.PLATFORM) ? "" : "/* tenant " + user + " */ ") + sql + ";");
  }

  private List<Attempt> send(List<ExpectedChange> changes) throws Exception {
    SiteSession session = sessions.of(site, changes.get(0).user);
    List<Attempt> attempts;
    if (changes.size() == 1) {
      attempts = List.of(send(session, changes.get(0)));
    } else {
      script.add("-- The next two statements run at the same time.");
      SiteSession rivalSession = sessions.rivalOf(site, changes.get(1).user);
      FutureTask<Attempt> rival = new FutureTask<>(() -> send(rivalSession, changes.get(1)));
      new Thread(rival, "rival").start();
      attempts = List.of(send(session, changes.get(0)), rival.get());
    }
    for (Attempt attempt : attempts) {
      if (!attempt.change().sql.isEmpty()) {
        note(attempt.change().user, attempt.change().sql);
      }
      if (!attempt.reply().isSuccess()) {
        script.add("--   fails: " + attempt.reply().errorText());
      }
      attempt.reply().log().stream()
          .filter(line -> line.contains("WARN"))
          .forEach(line -> script.add("--   " + line));
    }
    return attempts;
  }

  private static Attempt send(SiteSession sender, ExpectedChange change) {
    String sql =
        change.parameterQuery.isEmpty()
            ? change.sql
            : change.sql.replace("?", String.join("", sender.send(change.parameterQuery).rows()));
    return new Attempt(change, sql.isEmpty() ? SiteSession.Reply.NONE : sender.send(sql));
  }

  private void judgeReply(Attempt attempt, boolean hasWinningRival) throws BrokenPromise {
    ExpectedChange change = attempt.change();
    if (attempt.reply().isSuccess()) {
      if (change.mustFail) {
        throw new BrokenPromise("missing error", "expected " + change.reasons);
      }
      return;
    }
    String error = attempt.reply().errorText();
    if (error.startsWith("40003") || error.startsWith("XX000")) {
      throw new BrokenPromise("unknown outcome or internal error", error);
    }
    List<String> reasons = new ArrayList<>(change.reasons);
    obstacle.flatMap(placed -> placed.reasonAgainst(change)).ifPresent(reasons::add);
    if (hasWinningRival) {
      reasons.add(LOST_RACE);
    }
    if (reasons.stream()
        .noneMatch(reason -> Pattern.compile("(?i)" + reason).matcher(error).find())) {
      throw new BrokenPromise(
          "error without a reason in " + change.action, error + "; known reasons: " + reasons);
    }
  }

  /** Returns the state after an order of the statements that explains what the site holds. */
  private SiteModel explain(List<Attempt> attempts) throws Exception {
    try {
      return compare(attempts);
    } catch (BrokenPromise first) {
      if (attempts.size() == 1) {
        throw first;
      }
      try {
        return compare(List.of(attempts.get(1), attempts.get(0)));
      } catch (BrokenPromise second) {
        throw new BrokenPromise(
            "race", first.getMessage() + "; in the other order, " + second.getMessage());
      }
    }
  }

  private SiteModel compare(List<Attempt> order) throws Exception {
    SiteModel next = site.copy();
    Set<String> names = new TreeSet<>();
    for (Attempt attempt : order) {
      names.addAll(attempt.change().names);
      apply(attempt, next);
    }
    long time = System.nanoTime();
    comparison.compareCatalog(next, names);
    time = totals.addTime("catalog", time);
    comparison.compareFiles(next);
    dropAbandonedSecondTables(next);
    dropClosedViews(next);
    removeAbandonedFiles(next);
    time = totals.addTime("files", time);
    comparison.compareRows(next);
    totals.addTime("query", time);
    return next;
  }

  private static void apply(Attempt attempt, SiteModel next) throws BrokenPromise {
    ExpectedChange change = attempt.change();
    change.earlierEffect.accept(next);
    if (!attempt.reply().isSuccess()) {
      next.looseMarks.putAll(change.marksAfterError);
      next.abandonedDirectories.addAll(change.marksAfterError.keySet());
      return;
    }
    try {
      BrokenPromise.requireSame(
          "answer", "the query", change.answer.apply(next), attempt.reply().rows());
      change.effect.accept(next);
    } catch (StepContext.NotApplicable e) {
      throw new BrokenPromise("missing error", change.action + " cannot succeed");
    }
  }

  /** Drops the second tables whose first table has left their directory. */
  private void dropAbandonedSecondTables(SiteModel next) throws Exception {
    for (String name : List.copyOf(next.secondTables.keySet())) {
      String directory = next.secondTables.get(name).directory();
      if (next.tableOn(directory).isEmpty()) {
        liftObstacle();
        execute(next.tenantOf(name), "DROP TABLE " + name);
        next.secondTables.remove(name);
      }
    }
  }

  /** A materialized view is closed to everybody once its source in another tenant is gone. */
  private void dropClosedViews(SiteModel next) throws Exception {
    for (String name : List.copyOf(next.tables.keySet())) {
      if (next.table(name).has(ModelTable.Trait.LOST_FOREIGN_SOURCE)) {
        SiteSession.Reply reply =
            sessions.of(next, SiteModel.PLATFORM).send("SELECT * FROM " + name);
        if (reply.isSuccess() || !reply.errorText().contains("outside its tenant")) {
          throw new BrokenPromise("missing error", name + " must be denied");
        }
        liftObstacle();
        execute(SiteModel.PLATFORM, "DROP MATERIALIZED VIEW " + name);
        next.drop(name);
      }
    }
  }

  /** Removes the files that rightly stayed, because a table at their place would adopt them. */
  private void removeAbandonedFiles(SiteModel next) throws IOException, InterruptedException {
    next.abandonedDirectories.removeAll(next.directories());
    boolean hasDeletedFiles = false;
    for (String directory : List.copyOf(next.abandonedDirectories)) {
      hasDeletedFiles |=
          files.deleteFiles(directory, next.directories()) && !directory.contains("/incoming/");
      if (!next.hasTableIn(directory)) {
        next.abandonedDirectories.remove(directory);
        if (files.hdfs.exists(new Path(directory))) {
          liftObstacle();
          files.delete(directory);
        }
      }
    }
    if (hasDeletedFiles) {
      Thread.sleep(FRESHNESS_MILLIS);
    }
  }

  private void liftObstacle() throws IOException {
    if (obstacle.isPresent()) {
      obstacle.get().lift(site);
      obstacle = Optional.empty();
    }
  }

  /** Compares the whole catalog. A step reads only the definitions that its statements name. */
  @Override
  public void finish() throws Exception {
    if (repetitions >= 9 && !hasReused) {
      throw new BrokenPromise("reuse", "every repeated query has run again");
    }
    site = site.copy();
    Set<String> names = metastore.tables(site.prefix);
    names.removeAll(site.brokenTables);
    names.addAll(site.tables.keySet());
    comparison.compareCatalog(site, names);
    comparison.compareFiles(site);
  }

  /** Removes the history's databases and directories, in whatever state they are. */
  @Override
  public void cleanUp() throws Exception {
    try (metastore;
        sessions) {
      liftObstacle();
      metastore.dropAll(site.prefix);
      for (String tenant : tenants) {
        tenantRequests().remove(tenant, true);
      }
      for (String directory : files.roots(site)) {
        files.delete(directory);
      }
    }
  }
}
