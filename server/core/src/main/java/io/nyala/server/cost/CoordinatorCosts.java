package io.nyala.server.cost;

import io.nyala.engine.cost.CostReport;
import io.nyala.server.cost.LedgerKey.Category;
import io.nyala.server.workload.StatementWorkload;
import io.nyala.spi.cost.Cost;
import io.nyala.spi.cost.CostAccount;
import io.nyala.spi.cost.CostMeter;
import io.nyala.spi.cost.IoCounters;
import io.nyala.spi.cost.NameNodeBudget;
import io.nyala.spi.cost.NameNodeBudgetGate;
import io.nyala.spi.cost.NameNodeBudgets;
import io.nyala.spi.cost.OverheadMeter;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.tenant.StatementReach;
import io.nyala.spi.tenant.Tenants;
import io.nyala.spi.workload.PoolShare;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates the cost meters of a coordinator's statements and client calls, and adds their charges to
 * the {@link DailyTotals} as they arise. Also enforces this coordinator's share of each NameNode
 * budget. Such a budget limits how many calls per second a resource pool may make to the HDFS
 * NameNode. Thread-safe.
 */
public final class CoordinatorCosts {
  private final IoCounters ioCounters;
  private final OverheadMeter overheadMeter;
  private final NameNodeBudgets budgets;
  private final DailyTotals totals;
  private final IntSupplier coordinatorCount;
  private final Tenants tenants;
  private final List<BiConsumer<CostAccount, Cost>> listeners = new CopyOnWriteArrayList<>();

  /**
   * @param coordinatorCount returns the number of coordinators, which share each NameNode budget
   */
  public CoordinatorCosts(
      IoCounters ioCounters,
      IntSupplier coordinatorCount,
      Tenants tenants,
      InstantSource clock,
      NameNodeBudgets.Timer timer) {
    this.ioCounters = ioCounters;
    this.overheadMeter = new OverheadMeter(ioCounters);
    this.budgets = new NameNodeBudgets(timer);
    this.totals = new DailyTotals(clock);
    this.coordinatorCount = coordinatorCount;
    this.tenants = tenants;
  }

  public Tenants tenants() {
    return tenants;
  }

  public DailyTotals totals() {
    return totals;
  }

  /**
   * Adds a listener that is called whenever a cost is charged to a user. The listener must not
   * block.
   */
  public void addListener(BiConsumer<CostAccount, Cost> listener) {
    listeners.add(listener);
  }

  /** Starts to measure a statement or a metadata call. */
  public StatementCost startMeasuringStatement(
      String user, StatementWorkload workload, CancellationToken cancellation) {
    return new StatementCost(user, workload, cancellation);
  }

  /** Starts to measure one call of a client, such as a fetch. */
  public ClientCallCost startMeasuringClientCall() {
    return new ClientCallCost();
  }

  /**
   * Charges the overhead that this coordinator has incurred since this method was last called.
   * Overhead is resource use that belongs to no user.
   */
  public void chargeOwnOverhead() {
    chargeOverhead(Category.COORDINATOR_OVERHEAD, overheadMeter.takeOverheadSinceLastCall());
  }

  /**
   * Charges the two parts of an executor's report: the executor's overhead, and late costs. Late
   * costs are costs of users' queries that the executor has not reported with any query status.
   */
  public void chargeExecutorReport(CostReport report) {
    chargeOverhead(Category.EXECUTOR_OVERHEAD, report.overhead());
    report.lateCosts().forEach(this::charge);
  }

  private void chargeOverhead(Category category, Cost cost) {
    totals.add(category, LedgerKey.NO_ACCOUNT, new LedgerAmount(0, cost));
  }

  private void charge(CostAccount account, Cost cost) {
    totals.add(Category.USER, account, new LedgerAmount(0, cost));
    listeners.forEach(listener -> listener.accept(account, cost));
  }

  /** The cost of one statement or metadata call, on this coordinator and on the executors. */
  public final class StatementCost {
    private final String user;
    private final StatementWorkload workload;
    private final CostMeter meter;

    /**
     * The resource pool settings from which {@link #applyNameNodeBudget} last computed the NameNode
     * budget.
     */
    private volatile PoolShare appliedShare = PoolShare.NONE;

    private StatementCost(String user, StatementWorkload workload, CancellationToken cancellation) {
      this.user = user;
      this.workload = workload;
      this.meter =
          new CostMeter(
              ioCounters,
              budgets.gateFor(this::applyNameNodeBudget, cancellation),
              this::addLocalCost,
              this::add);
    }

    /**
     * Sets the budget of the statement's pool, and returns the pool's name. The pool can change,
     * because a statement may move to another pool once it has been planned.
     */
    private String applyNameNodeBudget() {
      PoolShare share = workload.poolShare();
      if (!share.equals(appliedShare)) {
        appliedShare = share;
        NameNodeBudget budget = NameNodeBudget.ofRate(share.nameNodeCallsPerSecond());
        budgets.setBudget(
            share.name(),
            budget.isLimited() ? budget.shareOfOneProcess(coordinatorCount.getAsInt()) : budget);
      }
      return share.name();
    }

    public CostMeter meter() {
      return meter;
    }

    private CostAccount account() {
      return new CostAccount(
          workload.poolName(), user, meter.isHiddenFromUser(), meter.reach().chargedTenantId());
    }

    private void addLocalCost(Cost cost) {
      overheadMeter.subtract(cost);
      add(cost);
    }

    private void add(Cost cost) {
      if (cost.budgetWaitNanos() > 0) {
        // A statement that waits for its pool's NameNode budget must not count towards the limit
        // on running statements.
        workload.releaseThreadSlot();
      }
      charge(account(), cost);
    }

    /**
     * Adds one to the number of ended statements in the ledger. Costs that arise later are still
     * charged.
     */
    public void recordStatementEnd() {
      totals.add(Category.USER, account(), new LedgerAmount(1, Cost.ZERO));
    }
  }

  /**
   * The cost of decoding and answering one call of a client. The calling user is known only after
   * the session or operation handle in the request has been checked. A call without a valid handle
   * counts as overhead.
   */
  public final class ClientCallCost {
    private final CostMeter meter =
        new CostMeter(ioCounters, NameNodeBudgetGate.UNLIMITED, this::add, cost -> {});
    private volatile @Nullable Supplier<CostAccount> account;

    private ClientCallCost() {}

    public CostMeter meter() {
      return meter;
    }

    /**
     * Sets the pool and the user to which the call is charged. The user may see this cost. The cost
     * reveals no hidden data, because a call handles only rows that the user may see.
     *
     * @param pool returns the pool's name. The supplier is evaluated when the client call ends. A
     *     later call of this method replaces the supplier
     */
    public void chargeTo(Supplier<String> pool, String user) {
      chargeTo(pool, user, () -> StatementReach.start(tenants, pool));
    }

    /** Charges a call about a statement, whose reach decides whether a tenant sees the cost. */
    public void chargeTo(Supplier<String> pool, String user, Supplier<StatementReach> reach) {
      account = () -> new CostAccount(pool.get(), user, false, reach.get().chargedTenantId());
    }

    private void add(Cost cost) {
      Supplier<CostAccount> payer = account;
      if (payer != null) {
        overheadMeter.subtract(cost);
        charge(payer.get(), cost);
      }
    }
  }
}
