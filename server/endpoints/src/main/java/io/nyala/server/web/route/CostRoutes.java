package io.nyala.server.web.route;

import io.nyala.server.access.MonitoringAccess;
import io.nyala.server.cost.LedgerAmount;
import io.nyala.server.cost.LedgerKey;
import io.nyala.server.cost.LedgerKey.Category;
import io.nyala.server.ledger.CostLedger;
import io.nyala.server.ledger.CostTable;
import io.nyala.server.web.WebRequest;
import io.nyala.server.web.WebRoutes;
import io.nyala.spi.cost.Cost;
import java.time.LocalDate;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Serves the sums of the cost ledger for the web page "Costs". Administrators see all rows. Other
 * users see only their own costs. These users do not see the costs of their statements on tables
 * with row filters, masks or hidden columns, because such a cost could reveal how much data is
 * hidden.
 */
public record CostRoutes(CostLedger ledger, MonitoringAccess access) {
  private static final int DEFAULT_DAYS = 7;
  private static final int MAX_DAYS = 3660;

  /** The page lists at most this many pools and this many users, sorted by descending CPU time. */
  private static final int MAX_LISTED_POOLS_OR_USERS = 100;

  /** The sum of the ledger rows of one pool, user, day or category. */
  public record CostSum(String name, long statements, Cost cost) {}

  /**
   * The costs that the page shows, summed by category, by resource pool, by user and by day. The
   * overhead of coordinators and executors is included only in {@code categories}.
   */
  public record CostSummary(
      List<CostSum> categories, List<CostSum> pools, List<CostSum> users, List<CostSum> days) {}

  public void addTo(WebRoutes routes) {
    routes.addGet("/api/ui/costs", this::summarize);
  }

  private CostSummary summarize(WebRequest request) {
    access.requireUnrestricted(request.identity(), CostTable.NAME, CostTable.COLUMNS);
    long days = request.longParameter("days", DEFAULT_DAYS, 1, MAX_DAYS);
    LocalDate firstDay = ledger.today().minusDays(days - 1);
    Map<LedgerKey, LedgerAmount> rows = ledger.rowsSince(firstDay);
    if (!request.isAdministrator()) {
      rows.keySet().removeIf(key -> !CostTable.isVisibleTo(request.user(), key));
    }
    List<CostSum> categories = sumBy(rows, key -> key.category().label());
    rows.keySet().removeIf(key -> key.category() != Category.USER);
    return new CostSummary(
        categories,
        mostExpensive(sumBy(rows, key -> key.account().pool())),
        mostExpensive(sumBy(rows, key -> key.account().user())),
        sumBy(rows, key -> key.day().toString()));
  }

  /**
   * Groups the rows by the name that {@code nameOf} gives them, and sums each group. The sums are
   * sorted by descending name. If the names are days, the latest day therefore comes first.
   */
  private static List<CostSum> sumBy(
      Map<LedgerKey, LedgerAmount> rows, Function<LedgerKey, String> nameOf) {
    Map<String, LedgerAmount> sums = new TreeMap<>(Comparator.reverseOrder());
    rows.forEach((key, amount) -> sums.merge(nameOf.apply(key), amount, LedgerAmount::plus));
    return sums.entrySet().stream()
        .map(
            sum ->
                new CostSum(
                    sum.getKey(),
                    sum.getValue().statements(),
                    sum.getValue().cost().max(Cost.ZERO)))
        .toList();
  }

  private static List<CostSum> mostExpensive(List<CostSum> sums) {
    return sums.stream()
        .sorted(Comparator.comparingLong((CostSum sum) -> sum.cost().cpuNanos()).reversed())
        .limit(MAX_LISTED_POOLS_OR_USERS)
        .toList();
  }
}
