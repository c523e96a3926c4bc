package io.nyala.it.cluster.campaign;

import io.nyala.cli.HomeDirectory;
import io.nyala.it.cluster.ClusterTopology;
import io.nyala.it.cluster.NamespaceCluster;
import io.nyala.it.cluster.fault.FaultKinds;
import io.nyala.it.cluster.fault.FaultSchedule;
import io.nyala.it.cluster.fault.PlannedFault;
import io.nyala.it.cluster.load.ClusterConnections;
import io.nyala.it.cluster.load.MixedLoad;
import io.nyala.it.cluster.load.ObservedCall;
import io.nyala.it.cluster.load.Violation;
import io.nyala.it.cluster.load.Violation.Promise;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Builds a cluster, causes faults in it while users work, and checks afterwards that no promise was
 * broken. The script {@code integration-tests/cluster/run} starts this class. The exit status is 0
 * if no check has found a violation.
 */
@Command(name = "integration-tests/cluster/run", showDefaultValues = true, sortOptions = false)
public final class FaultCampaign implements Callable<Integer> {
  /**
   * Coordinators delete late staging files ten minutes after their write, and look for them once a
   * minute.
   */
  private static final Duration CLEANUP_LIMIT = Duration.ofMinutes(12);

  private static final Path SOURCE_TREE = Path.of(System.getProperty("nyala.cluster.source.tree"));

  @Option(
      names = "--seed",
      description = "Chooses the faults, their targets, times and durations, and the statements.")
  private long seed = 1;

  @Option(
      names = "--kinds",
      split = ",",
      completionCandidates = KindNames.class,
      description = "Kinds of faults; by default all of: ${COMPLETION-CANDIDATES}.")
  private List<String> kinds = new ArrayList<>();

  @Option(names = "--moments", description = "Number of faults of each kind.")
  private int faultsPerKind = 1;

  @Option(
      names = "--overlap",
      description =
          "Causes several faults at once, but takes at most one host or rack from each service.")
  private boolean overlaps;

  @Option(
      names = "--hosts",
      split = ",",
      description = "Hosts on which faults happen; by default all.")
  private List<String> hosts = new ArrayList<>();

  @Option(
      names = "--minutes",
      description = "Begins no further fault after this time; 0 for no limit.")
  private int minutes = 0;

  @Option(
      names = "--workers",
      description = "Number of hosts with DataNode and executor, from 4 to 20.")
  private int workers = 6;

  @Option(
      names = "--small",
      description = "Uses the small cluster of three hosts, and only Nyala's driver.")
  private boolean isSmall;

  @Option(
      names = "--plant-defects",
      description = "Plants a defect for each check in the end, and fails unless all are found.")
  private boolean plantsDefects;

  @Option(names = "--results", description = "Directory in which the results of all runs add up.")
  private Path resultsDirectory = SOURCE_TREE.resolve("integration-tests/cluster/target/results");

  @Option(names = "--report", description = "Only prints the table of the results.")
  private boolean onlyReports;

  @Option(names = "--help", usageHelp = true, description = "Prints this text.")
  boolean showsHelp;

  /** Supplies the names of the kinds for the help text. */
  static final class KindNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return FaultKinds.names().iterator();
    }
  }

  public static void main(String[] arguments) {
    // The users' threads may still run after a failure.
    System.exit(new CommandLine(new FaultCampaign()).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    if (onlyReports) {
      System.out.print(CampaignResults.report(resultsDirectory));
      return 0;
    }
    ClusterTopology topology = isSmall ? ClusterTopology.small() : ClusterTopology.whole(workers);
    if (!topology.expendableHosts().containsAll(hosts)) {
      System.err.println(
          "--hosts "
              + String.join(",", hosts)
              + " is invalid. This cluster can lose the hosts "
              + String.join(",", topology.expendableHosts()));
      return 2;
    }
    if (!hosts.isEmpty()) {
      topology = topology.withExpendableHosts(hosts);
    }
    Optional<String> mistake = findMistakeInOptions(topology);
    if (mistake.isPresent()) {
      System.err.println(mistake.get());
      return 2;
    }
    String name = "seed" + seed + "_" + System.currentTimeMillis() / 1000;
    CampaignResults results = new CampaignResults(resultsDirectory, name);
    NamespaceCluster cluster =
        new NamespaceCluster(topology, directories(results), kinds.contains(FaultKinds.CLOCK));
    cluster.start(this::print);
    if (!isSmall) {
      cluster.startBalancer(SOURCE_TREE);
    }
    ClusterConnections connections =
        new ClusterConnections(cluster, Path.of(System.getProperty("nyala.cluster.hive.driver")));
    MixedLoad load = new MixedLoad(cluster.sandbox(), connections, name, seed, !isSmall);
    List<Violation> violations = runMoments(cluster, load, results);
    Leftovers leftovers = new Leftovers(cluster, connections);
    List<Violation> finalViolations = new ArrayList<>(awaitCleanup(leftovers));
    load.checkEffects();
    finalViolations.addAll(load.takeViolations());
    results.checkShareOfFailedReads().ifPresent(finalViolations::add);
    results.add(finalViolations);
    results.markChecked();
    System.out.print(CampaignResults.report(resultsDirectory));
    boolean checksWork = !plantsDefects || findsPlantedDefects(load, leftovers);
    return violations.isEmpty() && finalViolations.isEmpty() && checksWork ? 0 : 1;
  }

  private Optional<String> findMistakeInOptions(ClusterTopology topology) {
    List<String> possible = FaultKinds.namesFor(topology);
    if (kinds.isEmpty()) {
      kinds = possible;
    }
    if (!possible.containsAll(kinds)) {
      return Optional.of(
          "--kinds "
              + String.join(",", kinds)
              + " is invalid. These hosts allow the kinds "
              + String.join(",", possible));
    }
    if (seed < 0 || faultsPerKind < 0 || minutes < 0 || workers < 4 || workers > 20) {
      return Optional.of(
          "--seed, --moments and --minutes must not be negative, and --workers must be from 4 to 20");
    }
    return Optional.empty();
  }

  private static NamespaceCluster.Directories directories(CampaignResults results) {
    Path scripts = SOURCE_TREE.resolve("integration-tests/cluster");
    return new NamespaceCluster.Directories(
        HomeDirectory.path(),
        scripts,
        Path.of(System.getProperty("nyala.cluster.maven.repository")),
        Path.of(
            System.getProperty(
                "nyala.cluster.data", results.directory().resolve("cluster").toString())),
        scripts.resolve("target/class-data"));
  }

  /**
   * Starts the load, runs the moments one after the other, and stops the load. Returns the
   * violations that users have noticed.
   */
  private List<Violation> runMoments(
      NamespaceCluster cluster, MixedLoad load, CampaignResults results) throws Exception {
    load.prepare();
    print("created the tables and policies");
    long loadBegin = System.nanoTime();
    load.start();
    MomentRunner runner = new MomentRunner(cluster, load, seed, this::print);
    runner.awaitHealth(loadBegin);
    // The first statements of new processes are slow, and must not count as pauses of a fault.
    runner.awaitHealth(System.nanoTime());
    if (!isSmall) {
      cluster.archiveClassesInBackground(this::print);
    }
    printErrors(load.takeCalls());
    print("every user has completed two statements");
    List<Violation> violations = new ArrayList<>();
    long firstFault = System.nanoTime();
    FaultSchedule schedule = new FaultSchedule(cluster.topology(), kinds, seed);
    List<List<PlannedFault>> moments =
        overlaps ? schedule.overlapping(faultsPerKind) : schedule.oneByOne(faultsPerKind);
    for (int i = 0; i < moments.size(); i++) {
      if (results.isStopRequested()
          || (minutes > 0 && System.nanoTime() - firstFault > TimeUnit.MINUTES.toNanos(minutes))) {
        break;
      }
      print("moment %d of %d".formatted(i + 1, moments.size()));
      try {
        runner.run(moments.get(i));
      } finally {
        storeMoment(moments.get(i), load.takeCalls(), results);
      }
      violations.addAll(storeViolations(load, results));
    }
    load.stop();
    printErrors(load.takeCalls());
    violations.addAll(storeViolations(load, results));
    return violations;
  }

  private List<Violation> storeViolations(MixedLoad load, CampaignResults results)
      throws IOException {
    List<Violation> found = load.takeViolations();
    found.forEach(violation -> print("VIOLATION " + violation));
    results.add(found);
    return found;
  }

  private void storeMoment(
      List<PlannedFault> faults, List<ObservedCall> calls, CampaignResults results)
      throws IOException {
    MomentResult result = MomentResult.of(faults.stream().map(PlannedFault::kind).toList(), calls);
    results.add(result, faults.toString(), calls);
    printErrors(calls);
    print(
        "  %d calls, %d failures, longest pause %d ms (%.60s)"
            .formatted(
                calls.size(),
                result.failures(),
                result.longestPauseMillis(),
                calls.stream()
                    .max(Comparator.comparing(ObservedCall::pauseNanos))
                    .map(ObservedCall::description)
                    .orElse("")));
  }

  /** Waits until nothing is left behind. Returns what is still there when the time is over. */
  private List<Violation> awaitCleanup(Leftovers leftovers) throws Exception {
    long deadline = System.nanoTime() + CLEANUP_LIMIT.toNanos();
    List<Violation> left = leftovers.find();
    long pauseMillis = 2000;
    while (!left.isEmpty() && System.nanoTime() < deadline) {
      Map<Promise, String> examples = new EnumMap<>(Promise.class);
      left.forEach(leftover -> examples.putIfAbsent(leftover.promise(), leftover.detail()));
      print(
          "waiting for the cleanup of " + left.size() + " leftovers, such as " + examples.values());
      Thread.sleep(pauseMillis);
      pauseMillis = Math.min(2 * pauseMillis, 30_000);
      left = leftovers.find();
    }
    print(left.size() + " leftovers remain");
    return left;
  }

  private boolean findsPlantedDefects(MixedLoad load, Leftovers leftovers) throws Exception {
    load.plantDefectsAndCheck();
    // The share of failed reads is computed from the results, and needs no cluster for its test.
    Set<Promise> missed = EnumSet.complementOf(EnumSet.of(Promise.FEW_FAILED_READS));
    for (Violation violation :
        Stream.concat(load.takeViolations().stream(), leftovers.plantAndFind().stream()).toList()) {
      if (missed.remove(violation.promise())) {
        print("found the planted defect " + violation);
      }
    }
    print(
        missed.isEmpty()
            ? "every check has found its planted defect"
            : "these checks have missed their planted defect: " + missed);
    return missed.isEmpty();
  }

  private void printErrors(List<ObservedCall> calls) {
    calls.stream()
        .filter(ObservedCall::hasFailed)
        .map(ObservedCall::description)
        .distinct()
        .limit(5)
        .forEach(error -> print("  " + error));
  }

  /** Prints a line with the time of day, by which it can be found in the logs of the daemons. */
  private void print(String line) {
    System.out.printf("%tT  %s%n", System.currentTimeMillis(), line);
  }
}
