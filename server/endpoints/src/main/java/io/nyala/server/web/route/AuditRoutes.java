package io.nyala.server.web.route;

import io.nyala.server.access.MonitoringAccess;
import io.nyala.server.system.TenantRowRules;
import io.nyala.server.web.WebException;
import io.nyala.server.web.WebRequest;
import io.nyala.server.web.WebRoutes;
import io.nyala.spi.tenant.Tenant;
import io.nyala.spi.tenant.TenantRole;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Serves the newest audit records of a tenant. They come from a query of {@code sys.audit} that
 * runs as the requesting user, so all policies on that table apply.
 */
public record AuditRoutes(MonitoringAccess access, WebStatements statements, InstantSource clock) {
  private static final int MAX_RECORDS = 200;
  private static final int MAX_DAYS = 3_660;

  private record AuditAnswer(List<Map<String, @Nullable Object>> records, boolean hasMore) {}

  public void addTo(WebRoutes routes) {
    // POST, because another site could trigger this expensive work with GET.
    routes.addPost("/api/ui/audit", this::newestRecords);
  }

  private AuditAnswer newestRecords(WebRequest request) {
    Tenant tenant = requireTenant(request);
    long days = request.longParameter("days", 1, 1, MAX_DAYS);
    String sql =
        """
        SELECT cast(evttime AS string) AS `time`, requser AS `user`, `access` AS `access`,
          substr(`resource`, 1, 300) AS `resource`, `result` AS `result`, reason AS reason,
          queryid AS queryid, substr(reqdata, 1, 300) AS `statement`
        FROM sys.audit WHERE `day` >= DATE '%s' AND `result` <= %d AND %s
        ORDER BY `time` DESC LIMIT %d"""
            .formatted(
                LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC).minusDays(days - 1),
                request.queryParameter("denied").isPresent() ? 0 : 1,
                TenantRowRules.auditCondition(tenant),
                MAX_RECORDS + 1);
    List<Map<String, @Nullable Object>> records = statements.run(request.identity(), sql);
    return new AuditAnswer(
        records.stream().limit(MAX_RECORDS).toList(), records.size() > MAX_RECORDS);
  }

  private Tenant requireTenant(WebRequest request) {
    String name =
        request
            .queryParameter("tenant")
            .orElseThrow(() -> WebException.badRequest("The parameter tenant is missing."));
    List<Tenant> visible =
        request.isAdministrator()
            ? access.tenants().all()
            : access.tenants().withMember(request.identity(), TenantRole.ADMINISTRATORS);
    return visible.stream()
        .filter(tenant -> tenant.name().equals(name))
        .findFirst()
        .orElseThrow(() -> WebException.notFound("You administer no tenant of this name."));
  }
}
