package io.nyala.it.model.rights;

import io.nyala.it.model.BrokenPromise;
import io.nyala.it.model.rights.RightsOracle.Permit;
import io.nyala.it.model.rights.SqlChannel.Received;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Remembers reads, and finds them in the part of the audit that a tenant's administrator sees. */
final class OwnersAudit {
  /** The manual promises the records after about this time. */
  private static final Duration DELAY = Duration.ofSeconds(10);

  private final RightsHistory history;
  private final LocalDate firstDay = LocalDate.now(ZoneOffset.UTC);
  private final Map<String, Set<String>> readsByTenant = new TreeMap<>();
  private final Map<String, Integer> foreignViewReads = new TreeMap<>();

  OwnersAudit(RightsHistory history) {
    this.history = history;
  }

  /**
   * Expects a record of the named relation, and of each one that a view reads in another tenant.
   */
  void expect(RightsHistory.Reading reading, String queryId) {
    boolean isAudited = true;
    for (String name : history.model.chain(reading.name())) {
      String tenant = RightsModel.databaseOf(name);
      if (isAudited && history.model.tenants.containsKey(tenant)) {
        readsByTenant
            .computeIfAbsent(tenant, key -> new TreeSet<>())
            .add(
                queryId + " " + history.site.expand(reading.user() + " " + name.replace('.', '/')));
        foreignViewReads.merge(tenant, name.equals(reading.name()) ? 0 : 1, Integer::sum);
      }
      isAudited = history.oracle.crossesTenants(name);
    }
  }

  /** A later tenant of the same name does not see the records. */
  void forget(String tenant) {
    readsByTenant.remove(tenant);
    foreignViewReads.remove(tenant);
  }

  /**
   * Checks the tenant that others' views have read most often. Each query scans the day's audit.
   */
  void requireReads() throws Exception {
    if (foreignViewReads.isEmpty()) {
      return;
    }
    String tenant =
        Collections.max(foreignViewReads.entrySet(), Map.Entry.comparingByValue()).getKey();
    String owner = history.model.administratorsOf(tenant + ".").get(0);
    Set<String> missing = readsByTenant.get(tenant);
    Instant deadline = Instant.now().plus(SqlChannel.TIMEOUT);
    history.site.send(owner, "RESET");
    while (!missing.isEmpty()) {
      if (Instant.now().isAfter(deadline)) {
        throw new BrokenPromise("audit", owner + " does not find " + missing);
      }
      Thread.sleep(DELAY.toMillis());
      Received records =
          history.site.send(
              owner,
              "SELECT DISTINCT queryid, requser, substring_index(resource, '/', 2) FROM sys.audit WHERE day >= '%s' AND result = 1 AND access = 'SELECT'"
                  .formatted(firstDay));
      Permit.YES.judge("audit", records);
      records.rows().lines().map(String::strip).forEach(missing::remove);
    }
  }
}
