package io.nyala.server.web.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.server.access.MonitoringAccess;
import io.nyala.server.cost.LedgerAmount;
import io.nyala.server.cost.LedgerKey;
import io.nyala.server.cost.LedgerKey.Category;
import io.nyala.server.ledger.CostLedger;
import io.nyala.server.ledger.CostTable;
import io.nyala.server.web.FileDownload;
import io.nyala.server.web.WebException;
import io.nyala.server.web.WebRequest;
import io.nyala.server.web.WebRoutes;
import io.nyala.server.web.sql.CsvText;
import io.nyala.spi.cost.Cost;
import io.nyala.spi.tenant.Tenant;
import java.nio.ByteBuffer;
import java.time.LocalDate;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Serves the sums of the cost ledger for the web page "Costs". Administrators see all rows. Other
 * users see only their own costs. These users do not see the costs of their statements on tables
 * with row filters, masks or hidden columns, because such a cost could reveal how much data is
 * hidden. The administrators of a tenant also see the rows of that tenant.
 */
public record CostRoutes(CostLedger ledger, MonitoringAccess access) {
  private static final int DEFAULT_DAYS = 7;
  private static final int MAX_DAYS = 3660;
  private static final String CSV_HEAD =
      "month,category,pool,user_name,statements,cpu_seconds,memory_gib_hours,read_bytes,"
          + "written_bytes,namenode_calls,metastore_calls,budget_wait_seconds,average_stored_bytes\r\n";

  /** The page lists at most this many pools and this many users, sorted by descending CPU time. */
  private static final int MAX_LISTED_POOLS_OR_USERS = 100;

  /**
   * The sum of the ledger rows of one pool, user, day, month or category.
   *
   * @param storedBytes the average over the days for which a size is known; empty without such days
   */
  public record CostSum(String name, long statements, Cost cost, OptionalLong storedBytes) {}

  /**
   * The costs that the page shows. The overhead of coordinators and executors is included only in
   * {@code categories}.
   *
   * @param keptMonths the months that the ledger can hold, latest first
   */
  public record CostSummary(
      List<CostSum> categories,
      List<CostSum> pools,
      List<CostSum> users,
      List<CostSum> days,
      List<CostSum> months,
      List<String> keptMonths,
      boolean showsOtherUsers) {}

  public void addTo(WebRoutes routes) {
    routes.addGet("/api/ui/costs", this::summarize);
    routes.addGet("/api/ui/costs.csv", this::download);
  }

  private List<Tenant> tenantsOf(WebRequest request) {
    return access.overseenTenants(request.identity(), CostTable.NAME, CostTable.COLUMNS);
  }

  /**
   * Returns the visible rows that the parameters {@code pool} and {@code month} or {@code days}
   * select.
   */
  private Map<LedgerKey, LedgerAmount> selectRows(WebRequest request) {
    access.requireUnrestricted(request.identity(), CostTable.NAME, CostTable.COLUMNS);
    long days = request.longParameter("days", DEFAULT_DAYS, 1, MAX_DAYS);
    Optional<YearMonth> month = request.queryParameter("month").map(CostRoutes::parseMonth);
    String pool = request.queryParameter("pool").orElse("").strip();
    Predicate<LedgerKey> isVisible =
        request.isAdministrator()
            ? key -> true
            : CostTable.rowsOf(request.user(), tenantsOf(request));
    return ledger.rows(
        month.map(chosen -> chosen.atDay(1)).orElse(ledger.today().minusDays(days - 1)),
        month.map(YearMonth::atEndOfMonth).orElse(LocalDate.MAX),
        isVisible.and(key -> pool.isEmpty() || pool.equals(key.account().pool())));
  }

  private static YearMonth parseMonth(String text) {
    if (!text.matches("[0-9]{4}-(0[1-9]|1[0-2])")) {
      throw WebException.badRequest("The parameter month must have the form 2026-03.");
    }
    return YearMonth.parse(text);
  }

  private CostSummary summarize(WebRequest request) {
    Map<LedgerKey, LedgerAmount> rows = selectRows(request);
    Set<Category> ofPools = Set.of(Category.USER, Category.STORAGE);
    return new CostSummary(
        sumBy(
            rows,
            EnumSet.complementOf(EnumSet.of(Category.STORAGE)),
            key -> key.category().label()),
        mostExpensive(sumBy(rows, ofPools, key -> key.account().pool())),
        mostExpensive(sumBy(rows, Set.of(Category.USER), key -> key.account().user())),
        sumBy(rows, ofPools, key -> key.day().toString()),
        sumBy(rows, ofPools, key -> YearMonth.from(key.day()).toString()),
        Stream.iterate(
                YearMonth.from(ledger.today()),
                month -> !month.atEndOfMonth().isBefore(ledger.firstKeptDay()),
                month -> month.minusMonths(1))
            .map(YearMonth::toString)
            .toList(),
        request.isAdministrator() || !tenantsOf(request).isEmpty());
  }

  /** Returns a CSV file with one line for each month, category, pool and user. */
  private FileDownload download(WebRequest request) {
    StringBuilder csv = new StringBuilder(CSV_HEAD);
    Function<LedgerKey, String> keyFields =
        key ->
            String.join(
                ",",
                YearMonth.from(key.day()).toString(),
                key.category().label(),
                csvText(key.account().pool()),
                csvText(key.account().user()));
    for (CostSum sum : sumBy(selectRows(request), EnumSet.allOf(Category.class), keyFields)) {
      Cost cost = sum.cost();
      csv.append(
          String.format(
              Locale.ROOT,
              "%s,%d,%.3f,%.6f,%d,%d,%d,%d,%.3f,%s\r\n",
              sum.name(),
              sum.statements(),
              cost.cpuSeconds(),
              cost.memoryGibHours(),
              cost.readBytes(),
              cost.writtenBytes(),
              cost.nameNodeCalls(),
              cost.metastoreCalls(),
              cost.budgetWaitSeconds(),
              sum.storedBytes().isPresent() ? Long.toString(sum.storedBytes().getAsLong()) : ""));
    }
    String name = request.queryParameter("month").map(month -> "costs-" + month).orElse("costs");
    return new FileDownload(
        name + ".csv", "text/csv;charset=utf-8", ByteBuffer.wrap(csv.toString().getBytes(UTF_8)));
  }

  private static String csvText(String text) {
    return text.isEmpty() ? "" : CsvText.fieldOf(text);
  }

  /**
   * Groups the rows of some categories by the name that {@code nameOf} gives them, and sums each
   * group. The sums are sorted by descending name. If the names are days, the latest day therefore
   * comes first.
   */
  private static List<CostSum> sumBy(
      Map<LedgerKey, LedgerAmount> rows,
      Set<Category> categories,
      Function<LedgerKey, String> nameOf) {
    Map<String, LedgerAmount> sums = new TreeMap<>(Comparator.reverseOrder());
    Map<String, Set<LocalDate>> measuredDays = new HashMap<>();
    rows.forEach(
        (key, amount) -> {
          if (categories.contains(key.category())) {
            String name = nameOf.apply(key);
            sums.merge(name, amount, LedgerAmount::plus);
            if (key.category() == Category.STORAGE) {
              measuredDays.computeIfAbsent(name, unused -> new HashSet<>()).add(key.day());
            }
          }
        });
    List<CostSum> result = new ArrayList<>();
    sums.forEach(
        (name, sum) -> {
          int days = measuredDays.getOrDefault(name, Set.of()).size();
          result.add(
              new CostSum(
                  name,
                  sum.statements(),
                  sum.cost().max(Cost.ZERO),
                  days == 0 ? OptionalLong.empty() : OptionalLong.of(sum.storedBytes() / days)));
        });
    return result;
  }

  private static List<CostSum> mostExpensive(List<CostSum> sums) {
    return sums.stream()
        .sorted(Comparator.comparingLong((CostSum sum) -> sum.cost().cpuNanos()).reversed())
        .limit(MAX_LISTED_POOLS_OR_USERS)
        .toList();
  }
}
