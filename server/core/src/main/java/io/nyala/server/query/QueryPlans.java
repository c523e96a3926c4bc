package io.nyala.server.query;

import io.nyala.planner.analyzer.Analysis;
import io.nyala.planner.analyzer.OutputColumn;
import io.nyala.planner.authorization.GrantedAccess;
import io.nyala.planner.context.PlannerContext;
import io.nyala.planner.logical.ScanMeasurement;
import io.nyala.planner.measure.ScanProbe;
import io.nyala.planner.physical.OptimizerContext;
import io.nyala.planner.physical.OptimizerSettings;
import io.nyala.planner.physical.PhysicalPlanner;
import io.nyala.planner.physical.PlanDraft;
import io.nyala.planner.physical.PlanTemplate;
import io.nyala.planner.physical.WriteRequest;
import io.nyala.planner.plan.PlannedQuery;
import io.nyala.planner.plan.PlannedScan;
import io.nyala.planner.stats.MeasuredSize;
import io.nyala.server.access.RemoteTableAccess;
import io.nyala.server.query.correction.CorrectedRun.Runners;
import io.nyala.server.query.correction.LessonCache;
import io.nyala.server.query.correction.QueryPlanning;
import io.nyala.server.query.execution.QueryRunner;
import io.nyala.server.query.execution.QueryRunner.RunOptions;
import io.nyala.server.query.execution.RedactedErrors;
import io.nyala.server.query.execution.RunSupervisor;
import io.nyala.server.query.execution.SharedAdmission;
import io.nyala.server.query.measure.ProbeResults;
import io.nyala.server.query.measure.ProbeRunner;
import io.nyala.server.query.measure.TableMeasurer;
import io.nyala.server.query.pruning.PreliminaryQueries;
import io.nyala.server.query.pruning.RemoteBounds;
import io.nyala.server.query.pruning.RuntimePruning;
import io.nyala.server.query.reuse.KeptAggregates;
import io.nyala.server.query.reuse.ResultReuse;
import io.nyala.server.query.reuse.ReuseScope;
import io.nyala.server.query.reuse.ReusingRunner;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.statement.SessionSetting;
import io.nyala.server.statement.SessionSettings;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.StatementScope;
import io.nyala.spi.catalog.PartitionId;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.cost.CostMeter;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.source.RemoteWork;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.source.Split;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.workload.PoolShare;
import io.nyala.storage.metastore.cache.MetastoreCatalog;
import io.nyala.storage.metastore.model.StorageFormats;
import io.nyala.storage.plain.PinnedPlainTables;
import io.nyala.storage.snapshot.PrunableScan;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.snapshot.ScanRequest;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import io.nyala.storage.split.SplitPlanner;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Turns analysed statements into physical plans, and determines the splits that each scan reads.
 * Thread-safe.
 */
final class QueryPlans {

  private final RemoteTableAccess remoteAccess;
  private final AccessControl accessControl;
  private final QueryRunner runner;
  private final MetastoreCatalog metastore;
  private final LessonCache lessons = new LessonCache();
  private final ProbeResults probeResults = new ProbeResults();

  private volatile Optional<ResultReuse> reuse = Optional.empty();

  QueryPlans(
      RemoteTableAccess remoteAccess,
      AccessControl accessControl,
      QueryRunner runner,
      MetastoreCatalog metastore) {
    this.metastore = metastore;

    this.remoteAccess = remoteAccess;
    this.accessControl = accessControl;
    this.runner = runner;
  }

  /**
   * What each table scan will read. Both maps are keyed by plan node id.
   *
   * @param scans for each scan, the numbers of partitions, files and bytes to read; shown in the
   *     client's operation log
   */
  record ReadPlan(
      Map<Integer, List<Split>> splits, Map<Integer, SplitPlanner.PlannedSplits> scans) {}

  void reuseResults(ResultReuse kept) {
    reuse = Optional.of(kept);
  }

  /** Returns the kept rows that a statement may use; empty if reuse is off. */
  Optional<ReuseScope> reuseScope(StatementContext statement) {
    return reuse.flatMap(kept -> kept.scopeOf(statement));
  }

  /** Prepares the planning of a query that will run, and whose plan may be corrected. */
  QueryPlanning queryPlanning(
      Supplier<Analysis> analysis, PlannerContext context, StatementContext statement) {
    boolean reuses = isReuseOn(statement.session().settings());
    return planning(
        analysis,
        (query, settings, sizes) ->
            planQuery(query, context, settings.forReuse(reuses), sizes, Optional.empty()),
        statement);
  }

  /** Returns the first plan of a query, from a template if one fits. */
  PlanDraft firstDraft(
      QueryPlanning planning,
      List<PlanTemplate> templates,
      PlannerContext context,
      StatementContext statement) {
    Analysis analysis = planning.analysis().get();
    new AffectedQueries(analysis, statement, metastore, runner::siteHive).requireSettingsFollowed();
    return planQuery(
        analysis,
        context,
        planning.settings().forReuse(isReuseOn(statement.session().settings())),
        planning.lessons().read().sizes(),
        Optional.of(templates));
  }

  private boolean isReuseOn(SessionSettings settings) {
    return reuse.filter(kept -> kept.isOn(settings)).isPresent();
  }

  QueryPlanning planning(
      Supplier<Analysis> analysis, QueryPlanning.PlanMaker planner, StatementContext statement) {
    return new QueryPlanning(
        analysis,
        (query, settings, sizes) -> {
          new AffectedQueries(query, statement, metastore, runner::siteHive)
              .requireSettingsFollowed();
          return planner.plan(query, settings, sizes);
        },
        optimizerSettings(statement.session().settings(), statement.pool()),
        lessons.slotOf(statement),
        new SharedAdmission());
  }

  OptimizerSettings optimizerSettings(SessionSettings settings, PoolShare pool) {
    return PlanningSettings.forOptimizer(settings, runner.executorCount(pool));
  }

  /** Plans a query without measuring its tables; see {@link #measure}. */
  PlanDraft planQuery(Analysis analysis, PlannerContext context, SessionSettings settings) {
    return planQuery(
        analysis,
        context,
        optimizerSettings(settings, context.constants().pool()).forReuse(isReuseOn(settings)),
        List.of(),
        Optional.empty());
  }

  private PlanDraft planQuery(
      Analysis analysis,
      PlannerContext context,
      OptimizerSettings settings,
      List<MeasuredSize> sizes,
      Optional<List<PlanTemplate>> templates) {
    List<String> labels = analysis.outputColumns().stream().map(OutputColumn::label).toList();
    try {
      OptimizerContext inputs =
          optimizerContext(
              analysis, context, settings, context.maxMaterializedViewStaleness(), sizes);
      return templates.isPresent()
          ? PhysicalPlanner.draft(analysis.root(), labels, templates.get(), inputs)
          : PhysicalPlanner.draft(analysis.root(), labels, Optional.empty(), inputs);
    } catch (NyalaException e) {
      throw RedactedErrors.redactPlanningError(
          analysis.grantedAccess(), context.constants().queryId(), e);
    }
  }

  PlanDraft planWrite(
      Analysis analysis,
      WriteSpec write,
      long bytesPerWriter,
      PlannerContext context,
      SessionSettings settings,
      CancellationToken cancellation) {
    // EXPLAIN shows the plan without broadcasts that a write to another server gets when it runs.
    OptimizerSettings usual = optimizerSettings(settings, context.constants().pool());
    return planWrite(
        analysis,
        write,
        bytesPerWriter,
        context,
        write.details() instanceof RemoteWork ? usual.withoutBroadcasts() : usual,
        List.of(),
        cancellation);
  }

  PlanDraft planWrite(
      Analysis analysis,
      WriteSpec write,
      long bytesPerWriter,
      PlannerContext context,
      OptimizerSettings settings,
      List<MeasuredSize> sizes,
      CancellationToken cancellation) {

    // A write that creates no files belongs to ANALYZE TABLE, which must read the table itself, not
    // a materialized view.
    OptimizerContext contextWithViews =
        write.statistics().writesNoFiles()
            ? new OptimizerContext(context.catalog(), context.constants(), settings)
            : optimizerContext(analysis, context, settings, Duration.ZERO, sizes);
    try {
      return cancellation.runInterruptibly(() ->
          PhysicalPlanner.draft(
              analysis.root(),
              List.of(),
              Optional.of(
                  new WriteRequest(
                      write,
                      bytesPerWriter,
                      analysis.writesInOrder(),
                      analysis.sortColumnsOfDestination())),
              contextWithViews));
    } catch (NyalaException e) {
      throw RedactedErrors.redactPlanningError(
          analysis.grantedAccess(), context.constants().queryId(), e);
    }
  }

  /**
   * Returns the plan of a draft after its joined tables were measured. Blocks on HDFS, the pool and
   * the executors, so a compilation must not call it.
   *
   * @param planning keeps the place in the pool for the statement's own run
   */
  PlannedQuery measure(
      PlanDraft draft,
      QueryPlanning planning,
      StatementScope scope,
      CancellationToken cancellation) {
    QueryRunner prober =
        reuseScope(scope.context())
            .filter(kept -> ReusingRunner.accepts(draft.planned()))
            .<QueryRunner>map(kept -> new ReusingRunner(kept, runner))
            .orElse(runner);
    return measure(
        draft, planning.analysis().get(), scope, planning.admission(), prober, cancellation);
  }

  /** Measures the tables for EXPLAIN. Returns empty if the pool is full or has no executor. */
  Optional<PlannedQuery> measureWithoutWaiting(
      PlanDraft draft, Analysis analysis, StatementScope scope, CancellationToken cancellation) {
    try (SharedAdmission admission = SharedAdmission.withoutWaiting()) {
      return Optional.of(measure(draft, analysis, scope, admission, runner, cancellation));
    } catch (NyalaException e) {
      if (e.code() != ErrorCode.QUEUE_FULL && e.code() != ErrorCode.NO_EXECUTORS) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private PlannedQuery measure(
      PlanDraft draft,
      Analysis analysis,
      StatementScope scope,
      SharedAdmission admission,
      QueryRunner prober,
      CancellationToken cancellation) {
    if (!draft.dependsOnTableSizes()) {
      return draft.planned();
    }
    GrantedAccess access = analysis.grantedAccess();
    QuerySnapshot snapshot = scope.snapshot();
    SessionSettings settings = scope.context().session().settings();
    RunOptions options =
        runOptions(settings)
            .withHiddenNodes(ReadSummary.hiddenPlanNodeIds(draft.planned(), access))
            .withSupervisor(RunSupervisor.holding(admission))
            .withAggregateReuse(
                reuseScope(scope.context())
                    .filter(kept -> ReusingRunner.accepts(draft.planned()))
                    .map(kept -> new KeptAggregates(kept, List.of())));
    String user = List.of(snapshot.user(), new TreeMap<>(settings.explicitSettings())).toString();
    CostMeter meter = CostMeter.current();
    Function<List<ScanProbe>, List<ScanMeasurement>> measurer =
        probes -> {
          try (PreliminaryQueries queries =
              new PreliminaryQueries(prober, options, scope.listener(), cancellation)) {
            queries.selectPoolFor(draft.planned().plan());
            ProbeRunner probeRunner =
                new ProbeRunner(
                    queries,
                    queries.mayBeRefusedLater() ? new ProbeResults() : probeResults,
                    user,
                    (planned, partitions) ->
                        planSplits(planned, snapshot, Pruning.NONE, partitions, Set.of()).splits(),
                    planned -> ReadSummary.hiddenPlanNodeIds(planned, access));
            return new TableMeasurer(
                    probeRunner, snapshot, access, runner.executorCount(scope.context().pool()))
                .measure(probes);
          }
        };
    try {
      return cancellation.runInterruptibly(
          () -> draft.measure(probes -> meter.call(() -> measurer.apply(probes))));
    } catch (NyalaException e) {
      throw RedactedErrors.redactPlanningError(
          access, draft.planned().plan().constants().queryId(), e);
    }
  }

  private OptimizerContext optimizerContext(
      Analysis analysis,
      PlannerContext context,
      OptimizerSettings settings,
      Duration maxViewStaleness,
      List<MeasuredSize> sizes) {
    return new OptimizerContext(
        context.catalog(),
        context.constants(),
        settings,
        analysis.candidateMaterializedViews(),
        maxViewStaleness,
        remoteAccess.queryTranslator(accessControl, context.constants().queryId()),
        context.userFunctions(),
        sizes,
        analysis.grantedAccess()::hasRestrictionsOn,
        analysis.callNotes(),
        accessControl::signDecision);
  }

  /** Determines the splits of a write, as the method for queries does. */
  ReadPlan planSplits(
      PlannedQuery planned,
      InsertRunner.WriteSource source,
      Set<Integer> hiddenNodes,
      Runners runners,
      CancellationToken cancellation) {
    RunOptions options = runOptions(source.settings()).withHiddenNodes(hiddenNodes);
    return planSplits(
        planned, source.snapshot(), options, runners, source.listener(), cancellation);
  }

  /**
   * Prunes partitions by joins and subqueries, lists the remaining files of all scans, and divides
   * them into splits. Blocks on HDFS and on the executors.
   *
   * @param options the options of the plan's run. If they hide any plan node from the user, errors
   *     about files are redacted
   */
  ReadPlan planSplits(
      PlannedQuery planned,
      QuerySnapshot snapshot,
      RunOptions options,
      Runners runners,
      ExecutionListener listener,
      CancellationToken cancellation) {
    Set<Integer> hiddenNodes = options.hiddenNodes();
    try {
      return cancellation.runInterruptibly(() -> {
        Map<Integer, PrunableScan> prunable =
            options.prunesAtRunTime() ? prunableScans(planned, snapshot) : Map.of();
        Map<Integer, List<Expression>> remoteBounds;
        try (PreliminaryQueries queries =
            new PreliminaryQueries(
                runners.preliminary(),
                options.withSupervisor(runners.admission()),
                listener,
                cancellation)) {
          RuntimePruning.prune(planned.plan(), prunable, queries);
          remoteBounds =
              RemoteBounds.find(planned.plan(), prunable, remoteScanIds(planned), queries);
        }
        Pruning pruning = new Pruning(prunable, remoteBounds);
        ReadPlan readPlan =
            snapshot.withSharedCommitListing(
                () -> planSplits(planned, snapshot, pruning, partition -> true, hiddenNodes));
        planned.scans().stream()
            .filter(scan -> !hiddenNodes.contains(scan.nodeId()))
            .flatMap(scan -> snapshot.remoteScanState().takeWarning(scan.table().name()).stream())
            .forEach(listener::warn);
        return readPlan;
      });
    } catch (NyalaException e) {
      throw RedactedErrors.redactFileError(hiddenNodes, planned.plan().constants().queryId(), e);
    }
  }

  /**
   * Determines the splits of all scans, restricted to the partitions that a filter accepts.
   *
   * @param partitionFilter selects the partitions to read
   */
  ReadPlan planSplits(
      PlannedQuery planned,
      QuerySnapshot snapshot,
      Predicate<PartitionId> partitionFilter,
      CancellationToken cancellation) {
    return cancellation.runInterruptibly(
        () -> planSplits(planned, snapshot, Pruning.NONE, partitionFilter, Set.of()));
  }

  /** What preliminary queries have found for the scans of files and of databases, by node id. */
  private record Pruning(
      Map<Integer, PrunableScan> scans, Map<Integer, List<Expression>> remoteBounds) {
    static final Pruning NONE = new Pruning(Map.of(), Map.of());
  }

  private static Set<Integer> remoteScanIds(PlannedQuery planned) {
    return planned.scans().stream()
        .filter(scan -> scan.remoteSelect().isPresent())
        .map(PlannedScan::nodeId)
        .collect(Collectors.toSet());
  }

  /** Returns the scans whose files the snapshot pins, by node id. */
  private Map<Integer, PrunableScan> prunableScans(PlannedQuery planned, QuerySnapshot snapshot) {
    Map<Integer, PrunableScan> scans = new HashMap<>();
    for (PlannedScan scan : planned.scans()) {
      if (scan.remoteSelect().isEmpty()) {
        snapshot
            .pinnedKindOf(scan.table())
            .prunableScan(requestOf(planned, scan, partition -> true))
            .ifPresent(prunable -> scans.put(scan.nodeId(), prunable));
      }
    }
    return scans;
  }

  private ReadPlan planSplits(
      PlannedQuery planned,
      QuerySnapshot snapshot,
      Pruning pruning,
      Predicate<PartitionId> partitionFilter,
      Set<Integer> hiddenNodes) {
    Map<Integer, List<Split>> splits = new HashMap<>();
    Map<Integer, SplitPlanner.PlannedSplits> scans = new HashMap<>();
    for (PlannedScan scan : planned.scans()) {
      if (scans.containsKey(scan.nodeId())) {
        continue; // the tables of a join that is pushed to a remote database share one node
      }
      try {
        SplitPlanner.PlannedSplits plan =
            pruning.scans().containsKey(scan.nodeId())
                ? pruning.scans().get(scan.nodeId()).planSplits()
                : planScan(planned, scan, snapshot, pruning, partitionFilter);
        splits.put(scan.nodeId(), plan.splits());
        scans.put(scan.nodeId(), plan);
      } catch (NyalaException e) {
        throw hiddenNodes.contains(scan.nodeId()) && !scan.table().has(TableCapability.FILES)
            ? RedactedErrors.redactRemoteTableError(planned.plan().constants().queryId(), e)
            : e;
      }
    }
    return new ReadPlan(splits, scans);
  }

  private SplitPlanner.PlannedSplits planScan(
      PlannedQuery planned,
      PlannedScan scan,
      QuerySnapshot snapshot,
      Pruning pruning,
      Predicate<PartitionId> partitionFilter) {
    if (scan.remoteSelect().isPresent()) {
      // A SELECT that is pushed to the remote database needs no check here: its tables were
      // authorized when the planner translated it for this run.
      List<Expression> bounds = pruning.remoteBounds().getOrDefault(scan.nodeId(), List.of());
      return SplitPlanner.PlannedSplits.withoutFiles(
          scan.remoteSelect().get().planSplits(bounds, snapshot.remoteScanState()));
    }
    remoteAccess.authorizeIfRemote(
        accessControl, planned.plan().constants().queryId(), scan.table(), AccessAction.READ);
    return snapshot
        .pinnedKindOf(scan.table())
        .planSplits(requestOf(planned, scan, partitionFilter));
  }

  private static ScanRequest requestOf(
      PlannedQuery planned, PlannedScan scan, Predicate<PartitionId> partitionFilter) {
    return new ScanRequest(
        scan.nodeId(),
        scan.table(),
        findScanSpec(planned, scan.nodeId()),
        scan.partitions().stream().filter(partitionFilter).toList(),
        scan.buckets(),
        scan.partitionConditions(),
        planned.plan().constants(),
        scan.statistics().bytes());
  }

  private static ScanSpec findScanSpec(PlannedQuery planned, int nodeId) {
    Deque<PlanNode> nodes = new ArrayDeque<>();
    planned.plan().fragments().forEach(fragment -> nodes.add(fragment.root()));
    while (true) {
      PlanNode node = nodes.remove();
      if (node.id() == nodeId && node instanceof PlanNode.TableScan scan) {
        return scan.scanSpec();
      }
      nodes.addAll(node.inputs());
    }
  }

  RunOptions runOptions(SessionSettings settings) {
    return new RunOptions(
        settings.intValue(SessionSetting.BATCH_SIZE),
        settings.booleanValue(SessionSetting.COMPILED_EXPRESSIONS),
        settings.booleanValue(SessionSetting.FORCED_SPILL),
        (long) settings.intValue(SessionSetting.MEMORY_LIMIT) << 20,
        settings.intValue(SessionSetting.MAX_EXECUTORS),
        Set.of(),
        Optional.empty(),
        !PlanningSettings.forOptimizer(settings, 1).isDisabled(RuntimePruning.OPTIMIZATION_NAME),
        Optional.empty(),
        RunSupervisor.NONE);
  }

  static ResultSchema resultSchema(Analysis analysis, ZoneId zone) {
    return new ResultSchema(
        analysis.outputColumns().stream()
            .map(column -> new ResultSchema.ResultColumn(column.label(), column.type(), ""))
            .toList(),
        zone);
  }

  /** Returns the specifications of all scans that read the given snapshot of a table. */
  static List<ScanSpec> scanSpecsOf(PlannedQuery planned, TableSnapshot table) {
    return planned.scans().stream()
        .filter(scan ->
            scan.table().name().equals(table.name())
                && scan.table().snapshotId() == table.snapshotId())
        .map(scan -> findScanSpec(planned, scan.nodeId()))
        .toList();
  }

  /**
   * Makes the checks that precede the run of a plan, but lists no file. Partitions that policies
   * hide from the user are not examined.
   */
  void rehearse(PlannedQuery planned, GrantedAccess access, StatementScope scope) {
    planned.warnings().forEach(scope.listener()::warn);
    Set<Integer> hiddenNodes = ReadSummary.hiddenPlanNodeIds(planned, access);
    for (PlannedScan scan : planned.scans()) {
      TableSnapshot table = scan.table();
      if (hiddenNodes.contains(scan.nodeId()) || scan.remoteSelect().isPresent()) {
        continue;
      }

      if (table.has(TableCapability.HIVE_PARTITIONS)) {
        scope.snapshot().partitions(table, scan.partitions()).stream()
            .map(PartitionSnapshot::storage)
            .distinct()
            .map(storage ->
                table.has(TableCapability.METASTORE_TRANSACTIONS)
                    ? StorageFormats.withRealFileKind(storage)
                    : storage)
            .forEach(storage -> {
              PinnedPlainTables.requireReadable(table, storage);
              HdfsBatchSourceFactory.requireTypesSupported(
                  findScanSpec(planned, scan.nodeId()), storage);
            });
      }
    }
  }
}
