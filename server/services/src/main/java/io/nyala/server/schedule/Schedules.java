package io.nyala.server.schedule;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.Uninterruptibles;
import io.nyala.server.schedule.ScheduleStatus.LatestRun;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.tenant.TenantShares;
import io.nyala.spi.tenant.Tenants;
import io.nyala.storage.metastore.store.ScheduledQueryStore;
import io.nyala.storage.metastore.store.ScheduledQueryStore.StoredSchedule;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The scheduled queries of a cluster. Each query is stored twice: in the metastore, which decides
 * when a run is due, and in the ZooKeeper entry {@code definitions/<name>}, which only coordinators
 * can write. A query that exists only in the metastore is called unconfirmed. A run starts only if
 * both copies agree.
 *
 * <p>The two writes of a change are not atomic. After a crash between them, the runs fail with an
 * error until the next ALTER writes both copies again. This class checks no privileges. All names
 * are {@linkplain ScheduleNames full names}. Thread-safe.
 */
public final class Schedules {
  private static final String DEFINITIONS_DIRECTORY = "definitions";
  private static final String REPAIR_CLAIMS_DIRECTORY = "repairs";

  /** The time within which a coordinator lists a run that it has taken from the metastore. */
  private static final Duration RUN_START_WAIT = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(Schedules.class);

  private final ScheduledQueryStore metastore;
  private final ScheduleEntries entries;
  private final ScheduleConfig config;
  private final RunHistory history;
  private final Tenants tenants;
  private final Clock clock;
  private final Cache<ScheduleState, StoredSchedule> recentCopies =
      CacheBuilder.newBuilder().maximumSize(10_000).expireAfterWrite(Duration.ofMinutes(5)).build();

  private record ScheduleState(ScheduleDefinition definition, Optional<LatestRun> latestRun) {}

  public Schedules(
      ScheduledQueryStore metastore,
      ScheduleEntries entries,
      ScheduleConfig config,
      Tenants tenants,
      Clock clock) {
    this.tenants = tenants;
    this.metastore = metastore;
    this.entries = entries;
    this.config = config;
    this.history = new RunHistory(entries, config.historySize());
    this.clock = clock;
  }

  Tenants tenants() {
    return tenants;
  }

  /** Returns the full name that a query gets if a user creates it while in a database. */
  String newName(UserIdentity author, String database, String shortName) {
    return tenants.all().isEmpty()
        ? shortName
        : ScheduleNames.fullName(tenants.nameOfSession(author, database), shortName);
  }

  /** Returns the queries in ZooKeeper whose short or full name is the given one. */
  List<ScheduleDefinition> findAllNamed(String name) {
    return scheduleNames().stream()
        .filter(each -> each.equals(name) || ScheduleNames.shortNameOf(each).equals(name))
        .flatMap(each -> findInZooKeeper(each).stream())
        .toList();
  }

  ScheduledQueryStore metastore() {
    return metastore;
  }

  /**
   * Returns the metastore's copy of a query, for display. The metastore cannot list queries, so a
   * copy is reused until its query is changed, runs or is due, but for five minutes at most.
   */
  Optional<StoredSchedule> recentCopy(ScheduleDefinition query, Optional<LatestRun> latestRun) {
    ScheduleState state = new ScheduleState(query, latestRun);
    StoredSchedule cached = recentCopies.getIfPresent(state);
    if (cached != null && cached.nextRun().filter(clock.instant()::isBefore).isPresent()) {
      return Optional.of(cached);
    }
    Optional<StoredSchedule> copy = metastore.find(query.name());
    copy.ifPresent(found -> recentCopies.put(state, found));
    return copy;
  }

  RunHistory history() {
    return history;
  }

  ScheduleConfig config() {
    return config;
  }

  Clock clock() {
    return clock;
  }

  /** Returns the names of the queries in ZooKeeper, sorted. */
  List<String> scheduleNames() {
    return entries.childNames(DEFINITIONS_DIRECTORY).stream().sorted().toList();
  }

  List<ScheduleDefinition> allDefinitions() {
    return scheduleNames().stream().flatMap(name -> findInZooKeeper(name).stream()).toList();
  }

  Optional<ScheduleDefinition> findInZooKeeper(String name) {
    return ScheduleNames.isFullName(name)
        ? entries
            .get(entryName(name))
            .flatMap(ScheduleEntryFormat::read)
            .map(fields -> ScheduleDefinition.decode(name, fields))
        : Optional.empty();
  }

  /** Returns the metastore's copy of a query as an unconfirmed query. */
  Optional<ScheduleDefinition> findInMetastore(String name) {
    return ScheduleNames.isFullName(name)
        ? metastore.find(name).map(stored -> ScheduleDefinition.unconfirmed(clock.millis(), stored))
        : Optional.empty();
  }

  /**
   * Copies a query that exists only in the metastore to ZooKeeper, so that users can see the query
   * and its failed runs. The copy is flagged as unconfirmed, and never runs.
   */
  void recordUnconfirmed(String name) {
    Optional<ScheduleDefinition> found = findInMetastore(name);
    List<String> names = scheduleNames();
    if (found.isPresent() && !names.contains(name) && names.size() < config.maxSchedules()) {
      writeToZooKeeper(found.get());
    }
  }

  /**
   * Returns an unused id for a new scheduled query. Throws if the query does not fit into the
   * tenant's share of the limit, or if {@link #requireRoomAtUser} does.
   */
  long newId(String name, String user) {
    List<ScheduleDefinition> existing = allDefinitions();
    TenantShares shares = new TenantShares(config.maxSchedules());
    existing.forEach(each -> shares.add(ScheduleNames.tenantOf(each.name()), 1));
    if (!shares.hasRoom(tenants, ScheduleNames.tenantOf(name), 1)) {
      throw limitError(
          tenants.all().isEmpty() ? "The cluster has reached" : "You have used up your share of",
          config.maxSchedules(),
          ScheduleConfig.MAX_TOTAL.name());
    }
    requireRoomAtUser(name, user, existing);
    long highestId = existing.stream().mapToLong(ScheduleDefinition::id).max().orElse(0);
    return Math.max(clock.millis(), highestId + 1);
  }

  /** Checks that one more query may run as a user, and that its short name is new for that user. */
  void requireRoomAtUser(String name, String user, List<ScheduleDefinition> existing) {
    List<String> owned =
        existing.stream()
            .filter(each -> each.user().equals(user))
            .map(ScheduleDefinition::shortName)
            .toList();
    if (owned.contains(ScheduleNames.shortNameOf(name))) {
      throw alreadyExistsError(name);
    }
    if (owned.size() >= config.maxSchedulesPerUser()) {
      throw limitError(
          "User " + user + " has reached",
          config.maxSchedulesPerUser(),
          ScheduleConfig.MAX_PER_USER.name());
    }
  }

  private static NyalaException limitError(String cause, int limit, String key) {
    return new NyalaException(
        ErrorCode.QUEUE_FULL,
        "%s the limit of %d scheduled queries (%s). Drop one, or raise the limit"
            .formatted(cause, limit, key));
  }

  private static NyalaException alreadyExistsError(String name) {
    return HiveErrors.ddlTaskError(
        ErrorCode.DDL_FAILED,
        "Scheduled query "
            + ScheduleNames.shortNameOf(name)
            + " already exists. Choose another name, or use ALTER");
  }

  void create(ScheduleDefinition definition) {
    String name = definition.name();
    if (findInZooKeeper(name).isPresent()
        || !metastore.create(definition.toMetastoreCopy(Optional.empty()))) {
      throw alreadyExistsError(name);
    }
    history.removeEndedRuns(name);
    history.forgetCommits(name);
    writeToZooKeeper(definition);
  }

  /**
   * Replaces a query.
   *
   * @param nextRun the time of the next run; if empty, the next run is at the next time that
   *     matches the cron expression
   */
  void replace(ScheduleDefinition definition, Optional<Instant> nextRun) {
    if (!metastore.replace(definition.toMetastoreCopy(nextRun))) {
      throw HiveErrors.ddlTaskError(
          ErrorCode.DDL_FAILED,
          "Scheduled query "
              + definition.shortName()
              + " is missing from the metastore. Drop it and create it again");
    }
    writeToZooKeeper(definition);
  }

  /**
   * Replaces a query, and keeps a run that is due. Any change overwrites the metastore's next time.
   * Sending the old time along would repeat a run that starts during the change, so that time is
   * restored only after no run has appeared.
   */
  void replaceKeepingDueRun(ScheduleDefinition definition) {
    String name = definition.name();
    long latestRun = latestRunId(name);
    Optional<Instant> next =
        metastore.find(name).filter(StoredSchedule::enabled).flatMap(StoredSchedule::nextRun);
    replace(definition, Optional.empty());
    if (definition.enabled() && next.filter(clock.instant()::isAfter).isPresent()) {
      Uninterruptibles.sleepUninterruptibly(RUN_START_WAIT);
      if (latestRunId(name) == latestRun) {
        findInZooKeeper(name).ifPresent(current -> setNextRun(current, next.get()));
      }
    }
  }

  private long latestRunId(String name) {
    // The active runs are read first, so that a run that ends meanwhile is found.
    List<RunRecord> runs = new ArrayList<>(history.activeRuns());
    runs.addAll(history.latestEndedRuns(name));
    return runs.stream()
        .filter(run -> run.name().equals(name))
        .mapToLong(RunRecord::executionId)
        .max()
        .orElse(0);
  }

  /** Sets the next run to the start of summer time, if the metastore has skipped a run there. */
  void makeUpSkippedRun(String name, Instant now, Instant next) {
    Optional<ScheduleDefinition> definition = findInZooKeeper(name);
    Optional<Instant> skipped;
    try {
      skipped = definition.flatMap(query -> CronCheck.findSkippedRun(query.cron(), now, next));
    } catch (IllegalArgumentException | IndexOutOfBoundsException | DateTimeException e) {
      return; // Another client of the metastore has stored an invalid expression.
    }
    // The search takes a moment, in which the query may have been changed.
    if (skipped.isPresent() && findInZooKeeper(name).equals(definition)) {
      setNextRun(definition.get(), skipped.get());
    }
  }

  private void setNextRun(ScheduleDefinition definition, Instant nextRun) {
    var _ = metastore.replace(definition.toMetastoreCopy(Optional.of(nextRun)));
  }

  /** Drops a query and its history. Returns false if there was no such query. */
  boolean drop(String name) {
    boolean wasInZooKeeper = findInZooKeeper(name).isPresent();
    // Remove the copy in ZooKeeper first. If a crash follows, the remaining copy in the metastore
    // cannot run on its own.
    entries.remove(entryName(name));
    boolean wasInMetastore = metastore.drop(name);
    history.removeEndedRuns(name);
    history.forgetCommits(name);
    entries.remove(REPAIR_CLAIMS_DIRECTORY + "/" + name);
    return wasInZooKeeper || wasInMetastore;
  }

  /**
   * Records that a coordinator intends to repair a blocked query, replacing any earlier claim. See
   * {@link BlockedScheduleRepair}.
   */
  void claimRepair(String name, String coordinator) {
    entries.put(REPAIR_CLAIMS_DIRECTORY + "/" + name, coordinator);
  }

  boolean hasRepairClaim(String name, String coordinator) {
    return entries.get(REPAIR_CLAIMS_DIRECTORY + "/" + name).equals(Optional.of(coordinator));
  }

  /**
   * Drops a query in the metastore and creates it again. This discards a run that no coordinator
   * executes and that blocks later runs; see {@link BlockedScheduleRepair}.
   */
  void recreateInMetastore(String name, Instant nextRun) {
    Optional<ScheduleDefinition> definition = findInZooKeeper(name);
    if (definition.isPresent() && metastore.drop(name)) {
      LOG.warn(
          "Scheduled query {} is blocked by a run that no coordinator is executing; creating the"
              + " query again in the metastore",
          name);
      StoredSchedule stored = definition.get().toMetastoreCopy(Optional.of(nextRun));
      // The metastore ignores the given time when it creates a query. Create the query disabled,
      // and enable it together with the overdue time. Otherwise a later run could start before the
      // overdue run.
      boolean unused =
          metastore.create(definition.get().withEnabled(false).toMetastoreCopy(Optional.empty()))
              && metastore.replace(stored);
    }
    entries.remove(REPAIR_CLAIMS_DIRECTORY + "/" + name);
  }

  private void writeToZooKeeper(ScheduleDefinition definition) {
    entries.put(entryName(definition.name()), definition.encode());
  }

  private static String entryName(String name) {
    return DEFINITIONS_DIRECTORY + "/" + name;
  }
}
